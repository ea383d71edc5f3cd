-- Triggers tell cleanup which rows lost a reference, and count jobs. See docs/design/storage.md.
CREATE TRIGGER snapshot_deleted AFTER DELETE ON deployment_snapshots
BEGIN
  INSERT INTO released_texts SELECT tenant, id, OLD.digest FROM deployments WHERE tenant = OLD.tenant AND id = OLD.deployment;
END;
--> statement-breakpoint
CREATE TRIGGER snapshot_replaced AFTER UPDATE OF snapshot ON deployments
BEGIN
  UPDATE deployment_snapshots SET held = 0 WHERE tenant = OLD.tenant AND id = OLD.snapshot AND held = 1;
END;
--> statement-breakpoint
CREATE TRIGGER options_replaced AFTER UPDATE OF options ON deployments WHEN OLD.options <> NEW.options
BEGIN
  INSERT INTO released_texts VALUES (OLD.tenant, OLD.id, OLD.options);
END;
--> statement-breakpoint
CREATE TRIGGER deployment_plan_deleted AFTER DELETE ON deployment_plans
BEGIN
  INSERT INTO released_texts SELECT tenant, id, OLD.id FROM deployments WHERE tenant = OLD.tenant AND id = OLD.deployment;
  UPDATE deployment_snapshots SET held = 0 WHERE tenant = OLD.tenant AND id = OLD.snapshot AND held = 1;
  UPDATE plans SET held = 0 WHERE id = OLD.cached_plan AND held = 1;
  DELETE FROM jobs WHERE tenant = OLD.tenant AND id = OLD.job AND snapshot_digest IS NOT NULL;
END;
--> statement-breakpoint
CREATE TRIGGER deployment_plan_pruned AFTER UPDATE OF pruned ON deployment_plans WHEN NEW.pruned > OLD.pruned
BEGIN
  INSERT INTO released_texts SELECT tenant, id, OLD.id FROM deployments WHERE tenant = OLD.tenant AND id = OLD.deployment;
  UPDATE deployment_snapshots SET held = 0 WHERE tenant = OLD.tenant AND id = OLD.snapshot AND held = 1;
  UPDATE plans SET held = 0 WHERE id = OLD.cached_plan AND held = 1;
  DELETE FROM jobs WHERE tenant = OLD.tenant AND id = OLD.job AND snapshot_digest IS NOT NULL;
  DELETE FROM extender_places WHERE tenant = OLD.tenant AND plan = OLD.id;
END;
--> statement-breakpoint
CREATE TRIGGER job_created AFTER INSERT ON jobs
BEGIN
  INSERT INTO job_counts SELECT NEW.tenant, NEW.state, 0
    WHERE NOT EXISTS (SELECT 1 FROM job_counts WHERE tenant = NEW.tenant AND state = NEW.state);
  UPDATE job_counts SET jobs = jobs + 1 WHERE tenant = NEW.tenant AND state = NEW.state;
END;
--> statement-breakpoint
CREATE TRIGGER job_changed AFTER UPDATE OF state ON jobs WHEN OLD.state <> NEW.state
BEGIN
  UPDATE job_counts SET jobs = jobs - 1 WHERE tenant = OLD.tenant AND state = OLD.state;
  DELETE FROM job_counts WHERE tenant = OLD.tenant AND state = OLD.state AND jobs = 0;
  INSERT INTO job_counts SELECT NEW.tenant, NEW.state, 0
    WHERE NOT EXISTS (SELECT 1 FROM job_counts WHERE tenant = NEW.tenant AND state = NEW.state);
  UPDATE job_counts SET jobs = jobs + 1 WHERE tenant = NEW.tenant AND state = NEW.state;
END;
--> statement-breakpoint
CREATE TRIGGER job_deleted AFTER DELETE ON jobs
BEGIN
  UPDATE job_counts SET jobs = jobs - 1 WHERE tenant = OLD.tenant AND state = OLD.state;
  DELETE FROM job_counts WHERE tenant = OLD.tenant AND state = OLD.state AND jobs = 0;
  UPDATE plans SET held = 0 WHERE id = OLD.plan_id AND held = 1;
END;
--> statement-breakpoint
INSERT INTO job_counts SELECT tenant, state, count(*) FROM jobs GROUP BY tenant, state;
--> statement-breakpoint
-- Cleanup checks each existing text once.
INSERT INTO released_texts SELECT tenant, deployment, key FROM deployment_texts WHERE position = 0;
