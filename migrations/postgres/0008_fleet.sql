-- The schema of SQLite's migrations up to 0008. Each later migration has a file of the same name in this folder.

-- SQLite's functions, as far as the store uses them (src/store/dialect.ts).
CREATE FUNCTION instr(text, text) RETURNS int IMMUTABLE RETURN strpos($1, $2);
CREATE FUNCTION randomblob(bigint) RETURNS bytea RETURN uuid_send(gen_random_uuid());
CREATE FUNCTION hex(bytea) RETURNS text IMMUTABLE RETURN encode($1, 'hex');
CREATE FUNCTION "json"(text) RETURNS jsonb RETURN $1::jsonb;
CREATE FUNCTION json_each(text) RETURNS TABLE (value text) LANGUAGE sql IMMUTABLE ROWS 10
  AS 'SELECT json_array_elements_text($1::json)';
CREATE FUNCTION json_extract(text, text) RETURNS text IMMUTABLE RETURN (
  SELECT CASE found::text WHEN 'true' THEN '1' WHEN 'false' THEN '0' ELSE found #>> '{}' END
  FROM (SELECT $1::json #> string_to_array(rtrim(substr($2, 3), ']'), '.') AS found) AS one);
CREATE FUNCTION "json_object"(text, text, text, anyelement) RETURNS text LANGUAGE sql STABLE
  AS $$ SELECT format('{%s:%s,%s:%s}', to_json($1), to_json($2), to_json($3), coalesce(to_json($4), 'null')) $$;
CREATE FUNCTION json_patch(text, text) RETURNS text IMMUTABLE RETURN json_strip_nulls($2::json)::text;
CREATE FUNCTION json_set(text, text, text) RETURNS text STABLE RETURN (
  SELECT '{' || string_agg(format('%s:%s', to_json(key), CASE WHEN key = substr($2, 3) THEN to_json($3) ELSE value END), ',') || '}'
  FROM pg_catalog.json_each($1::json));

-- The rate limits that replicas share. They need not survive a crash.
CREATE UNLOGGED TABLE restow_limits (caller text PRIMARY KEY, state jsonb NOT NULL, used_at timestamptz NOT NULL);

-- One row. A copied data folder brings its own default.
CREATE TABLE restow_defaults (retention text NOT NULL);
INSERT INTO restow_defaults VALUES ('compact');

CREATE TABLE api_keys (
  id text COLLATE "C" NOT NULL,
  tenant text COLLATE "C" NOT NULL,
  name text COLLATE "C" NOT NULL,
  secret_hash text COLLATE "C" NOT NULL,
  scopes text COLLATE "C" NOT NULL,
  created_at bigint NOT NULL,
  expires_at bigint,
  revoked_at bigint,
  former_secrets text COLLATE "C" NOT NULL DEFAULT '[]',
  deployments text COLLATE "C",
  actor text COLLATE "C",
  PRIMARY KEY (id)
);
CREATE INDEX api_keys_expiry ON api_keys (revoked_at, expires_at);
CREATE INDEX api_keys_tenant ON api_keys (tenant, created_at);

CREATE TABLE asked_bodies (
  tenant text COLLATE "C" NOT NULL,
  body_digest text COLLATE "C" NOT NULL,
  solver_version text COLLATE "C" NOT NULL,
  question_digest text COLLATE "C" NOT NULL,
  PRIMARY KEY (tenant, body_digest, solver_version)
);
CREATE INDEX asked_bodies_question ON asked_bodies (tenant, question_digest);

CREATE TABLE audit_entries (
  id text COLLATE "C" NOT NULL,
  tenant text COLLATE "C" NOT NULL,
  created_at bigint NOT NULL,
  actor text COLLATE "C" NOT NULL,
  action text COLLATE "C" NOT NULL,
  subject text COLLATE "C" NOT NULL,
  PRIMARY KEY (id)
);
CREATE INDEX audit_entries_expiry ON audit_entries (created_at);
CREATE INDEX audit_entries_tenant ON audit_entries (tenant, created_at);

CREATE TABLE deployment_decisions (
  tenant text COLLATE "C" NOT NULL,
  id text COLLATE "C" NOT NULL,
  deployment text COLLATE "C" NOT NULL,
  created_at bigint NOT NULL,
  missed text COLLATE "C" NOT NULL,
  plan text COLLATE "C" NOT NULL,
  PRIMARY KEY (tenant, id)
);
CREATE INDEX deployment_decisions_listed ON deployment_decisions (tenant, deployment, created_at);
CREATE INDEX deployment_decisions_plan ON deployment_decisions (tenant, plan);

CREATE TABLE deployment_plans (
  tenant text COLLATE "C" NOT NULL,
  id text COLLATE "C" NOT NULL,
  deployment text COLLATE "C" NOT NULL,
  created_at bigint NOT NULL,
  state text COLLATE "C" NOT NULL,
  changed_at bigint NOT NULL,
  version bigint NOT NULL DEFAULT 0,
  reason text COLLATE "C",
  snapshot text COLLATE "C" NOT NULL,
  approved_for text COLLATE "C",
  job text COLLATE "C" NOT NULL,
  summary text COLLATE "C",
  claim bigint,
  claimant text COLLATE "C",
  claimed_until bigint,
  cached_plan text COLLATE "C",
  pruned bigint NOT NULL DEFAULT 0,
  allows_recreate bigint NOT NULL DEFAULT 1,
  PRIMARY KEY (tenant, id)
);
CREATE INDEX deployment_plans_cached ON deployment_plans (cached_plan);
CREATE INDEX deployment_plans_claim ON deployment_plans (tenant, deployment, claim) WHERE claim IS NOT NULL;
CREATE INDEX deployment_plans_executed ON deployment_plans (tenant, deployment, changed_at) WHERE claim IS NOT NULL;
CREATE INDEX deployment_plans_expiry ON deployment_plans (state, pruned, changed_at);
CREATE INDEX deployment_plans_job ON deployment_plans (tenant, job);
CREATE INDEX deployment_plans_listed ON deployment_plans (tenant, deployment, created_at);
CREATE INDEX deployment_plans_snapshot ON deployment_plans (tenant, snapshot, pruned);
CREATE INDEX deployment_plans_state ON deployment_plans (tenant, deployment, state, created_at);

CREATE TABLE deployment_snapshots (
  tenant text COLLATE "C" NOT NULL,
  id text COLLATE "C" NOT NULL,
  deployment text COLLATE "C" NOT NULL,
  created_at bigint NOT NULL,
  confirmed_at bigint NOT NULL,
  stale_at bigint,
  digest text COLLATE "C" NOT NULL,
  nodes bigint NOT NULL,
  workloads bigint NOT NULL,
  replicas bigint NOT NULL,
  held bigint NOT NULL DEFAULT 0,
  bill text COLLATE "C",
  cluster_id text COLLATE "C",
  PRIMARY KEY (tenant, id)
);
CREATE INDEX deployment_snapshots_digest ON deployment_snapshots (tenant, deployment, digest);
CREATE INDEX deployment_snapshots_expiry ON deployment_snapshots (confirmed_at) WHERE held = 0;
CREATE INDEX deployment_snapshots_listed ON deployment_snapshots (tenant, deployment, created_at);

CREATE TABLE deployment_targets (
  tenant text COLLATE "C" NOT NULL,
  deployment text COLLATE "C" NOT NULL,
  targets text COLLATE "C" NOT NULL,
  watch text COLLATE "C" NOT NULL,
  version bigint NOT NULL DEFAULT 0,
  PRIMARY KEY (tenant, deployment)
);

CREATE TABLE deployment_texts (
  tenant text COLLATE "C" NOT NULL,
  deployment text COLLATE "C" NOT NULL,
  key text COLLATE "C" NOT NULL,
  "position" bigint NOT NULL,
  "json" text COLLATE "C" NOT NULL,
  plain_length bigint,
  PRIMARY KEY (tenant, deployment, key, "position")
);

CREATE TABLE deployments (
  tenant text COLLATE "C" NOT NULL,
  id text COLLATE "C" NOT NULL,
  name text COLLATE "C" NOT NULL,
  created_at bigint NOT NULL,
  snapshot text COLLATE "C" NOT NULL,
  options text COLLATE "C",
  claims bigint NOT NULL DEFAULT 0,
  approval_policy text COLLATE "C",
  bills text COLLATE "C",
  cluster_id text COLLATE "C",
  reported_saving text COLLATE "C",
  PRIMARY KEY (tenant, id)
);
CREATE INDEX deployments_listed ON deployments (tenant, created_at);
CREATE UNIQUE INDEX deployments_name ON deployments (tenant, name);

CREATE TABLE event_deliveries (
  tenant text COLLATE "C" NOT NULL,
  subscription text COLLATE "C" NOT NULL,
  event text COLLATE "C" NOT NULL,
  created_at bigint NOT NULL,
  state text COLLATE "C" NOT NULL,
  attempts bigint NOT NULL,
  due_at bigint,
  attempted_at bigint,
  result text COLLATE "C",
  PRIMARY KEY (tenant, subscription, event)
);
CREATE INDEX event_deliveries_due ON event_deliveries (due_at) WHERE due_at IS NOT NULL;
CREATE INDEX event_deliveries_event ON event_deliveries (tenant, event);
CREATE INDEX event_deliveries_listed ON event_deliveries (tenant, subscription, created_at);
CREATE INDEX event_deliveries_next ON event_deliveries (tenant, subscription, due_at) WHERE due_at IS NOT NULL;

CREATE TABLE events (
  tenant text COLLATE "C" NOT NULL,
  id text COLLATE "C" NOT NULL,
  created_at bigint NOT NULL,
  type text COLLATE "C" NOT NULL,
  data text COLLATE "C" NOT NULL,
  PRIMARY KEY (tenant, id)
);
CREATE INDEX events_expiry ON events (created_at);
CREATE INDEX events_listed ON events (tenant, created_at);

CREATE TABLE extender_endpoints (
  tenant text COLLATE "C" NOT NULL,
  id text COLLATE "C" NOT NULL,
  address_hash text COLLATE "C" NOT NULL,
  deployment text COLLATE "C" NOT NULL,
  created_at bigint NOT NULL,
  PRIMARY KEY (tenant, id)
);
CREATE UNIQUE INDEX extender_endpoints_address ON extender_endpoints (address_hash);
CREATE INDEX extender_endpoints_listed ON extender_endpoints (tenant, created_at);

CREATE TABLE extender_places (
  tenant text COLLATE "C" NOT NULL,
  plan text COLLATE "C" NOT NULL,
  workload text COLLATE "C" NOT NULL,
  "position" bigint NOT NULL,
  node text COLLATE "C" NOT NULL,
  pod text COLLATE "C",
  PRIMARY KEY (tenant, plan, workload, "position")
);
CREATE UNIQUE INDEX extender_places_pod ON extender_places (tenant, plan, pod) WHERE pod IS NOT NULL;

CREATE TABLE idempotency_keys (
  tenant text COLLATE "C" NOT NULL,
  operation text COLLATE "C" NOT NULL,
  key_digest text COLLATE "C" NOT NULL,
  body_digest text COLLATE "C" NOT NULL,
  resource text COLLATE "C" NOT NULL,
  holder text COLLATE "C" NOT NULL,
  lease_until bigint NOT NULL,
  status bigint,
  created_at bigint NOT NULL,
  PRIMARY KEY (tenant, operation, key_digest)
);
CREATE INDEX idempotency_keys_expiry ON idempotency_keys (created_at);

CREATE TABLE job_counts (
  tenant text COLLATE "C" NOT NULL,
  state text COLLATE "C" NOT NULL,
  jobs bigint NOT NULL
);
CREATE INDEX job_counts_state ON job_counts (tenant, state);

CREATE TABLE job_events (
  tenant text COLLATE "C" NOT NULL,
  job text COLLATE "C" NOT NULL,
  step bigint NOT NULL,
  progress text COLLATE "C" NOT NULL,
  PRIMARY KEY (tenant, job, step)
);

CREATE TABLE job_states (
  tenant text COLLATE "C" NOT NULL,
  job text COLLATE "C" NOT NULL,
  "position" bigint NOT NULL,
  bytes bytea NOT NULL,
  PRIMARY KEY (tenant, job, "position")
);

CREATE TABLE job_texts (
  tenant text COLLATE "C" NOT NULL,
  job text COLLATE "C" NOT NULL,
  kind text COLLATE "C" NOT NULL,
  "position" bigint NOT NULL,
  "json" text COLLATE "C" NOT NULL,
  plain_length bigint,
  PRIMARY KEY (tenant, job, kind, "position")
);

CREATE TABLE job_tickets (
  hash text COLLATE "C" NOT NULL,
  tenant text COLLATE "C" NOT NULL,
  job text COLLATE "C" NOT NULL,
  expires_at bigint NOT NULL,
  PRIMARY KEY (hash)
);
CREATE INDEX job_tickets_expiry ON job_tickets (expires_at);
CREATE INDEX job_tickets_job ON job_tickets (tenant, job);

CREATE TABLE jobs (
  tenant text COLLATE "C" NOT NULL,
  id text COLLATE "C" NOT NULL,
  state text COLLATE "C" NOT NULL,
  step bigint NOT NULL,
  attempts bigint NOT NULL,
  lease_until bigint NOT NULL,
  wake_at bigint,
  sent bigint NOT NULL,
  careful_until bigint NOT NULL,
  solver_version text COLLATE "C" NOT NULL,
  progress text COLLATE "C" NOT NULL,
  reason text COLLATE "C",
  plan_id text COLLATE "C",
  deployment text COLLATE "C",
  retry_of text COLLATE "C",
  created_at bigint NOT NULL,
  started_at bigint,
  ended_at bigint,
  snapshot_digest text COLLATE "C",
  name text COLLATE "C",
  labels text COLLATE "C",
  time_limit_ms bigint,
  owner text COLLATE "C",
  PRIMARY KEY (tenant, id)
);
CREATE INDEX jobs_deployment ON jobs (tenant, deployment, created_at);
CREATE INDEX jobs_deployment_state ON jobs (tenant, deployment, state, created_at);
CREATE INDEX jobs_due ON jobs (wake_at) WHERE wake_at IS NOT NULL;
CREATE INDEX jobs_expiry ON jobs (ended_at);
CREATE INDEX jobs_listed ON jobs (tenant, created_at);
CREATE INDEX jobs_plan ON jobs (plan_id);
CREATE INDEX jobs_state ON jobs (tenant, state, created_at);

CREATE TABLE plan_chunks (
  tenant text COLLATE "C" NOT NULL,
  question_digest text COLLATE "C" NOT NULL,
  "position" bigint NOT NULL,
  "json" text COLLATE "C" NOT NULL,
  plain_length bigint,
  PRIMARY KEY (tenant, question_digest, "position")
);

CREATE TABLE plans (
  id text COLLATE "C" NOT NULL,
  tenant text COLLATE "C" NOT NULL,
  question_digest text COLLATE "C" NOT NULL,
  created_at bigint NOT NULL,
  held bigint NOT NULL DEFAULT 0,
  PRIMARY KEY (id)
);
CREATE INDEX plans_expiry ON plans (created_at) WHERE held = 0;
CREATE UNIQUE INDEX plans_question ON plans (tenant, question_digest);

CREATE TABLE released_texts (
  tenant text COLLATE "C" NOT NULL,
  deployment text COLLATE "C" NOT NULL,
  key text COLLATE "C" NOT NULL
);

CREATE TABLE subscriptions (
  tenant text COLLATE "C" NOT NULL,
  id text COLLATE "C" NOT NULL,
  created_at bigint NOT NULL,
  url text COLLATE "C" NOT NULL,
  types text COLLATE "C" NOT NULL,
  secret text COLLATE "C" NOT NULL,
  disabled_at bigint,
  former_secrets text COLLATE "C" NOT NULL DEFAULT '[]',
  deployments text COLLATE "C",
  PRIMARY KEY (tenant, id)
);
CREATE INDEX subscriptions_listed ON subscriptions (tenant, created_at);

CREATE TABLE webhook_deliveries (
  tenant text COLLATE "C" NOT NULL,
  id text COLLATE "C" NOT NULL,
  endpoint text COLLATE "C" NOT NULL,
  created_at bigint NOT NULL,
  alert text COLLATE "C" NOT NULL,
  outcome text COLLATE "C" NOT NULL,
  job text COLLATE "C",
  duplicate_of text COLLATE "C",
  redelivery_of text COLLATE "C",
  turn bigint,
  PRIMARY KEY (tenant, id)
);
CREATE INDEX webhook_deliveries_expiry ON webhook_deliveries (created_at);
CREATE INDEX webhook_deliveries_listed ON webhook_deliveries (tenant, endpoint, created_at);
CREATE UNIQUE INDEX webhook_deliveries_turn ON webhook_deliveries (tenant, endpoint, turn);

CREATE TABLE webhook_endpoints (
  tenant text COLLATE "C" NOT NULL,
  id text COLLATE "C" NOT NULL,
  address_hash text COLLATE "C" NOT NULL,
  secret_hash text COLLATE "C" NOT NULL,
  source text COLLATE "C" NOT NULL,
  deployment text COLLATE "C" NOT NULL,
  topic text COLLATE "C",
  audience text COLLATE "C",
  email text COLLATE "C",
  threshold bigint NOT NULL,
  cool_down_seconds bigint NOT NULL,
  max_snapshot_age_seconds bigint NOT NULL,
  created_at bigint NOT NULL,
  former_secrets text COLLATE "C" NOT NULL DEFAULT '[]',
  PRIMARY KEY (tenant, id)
);
CREATE UNIQUE INDEX webhook_endpoints_address ON webhook_endpoints (address_hash);

CREATE TABLE webhook_incidents (
  tenant text COLLATE "C" NOT NULL,
  endpoint text COLLATE "C" NOT NULL,
  identity text COLLATE "C" NOT NULL,
  delivery text COLLATE "C" NOT NULL,
  created_at bigint NOT NULL,
  PRIMARY KEY (tenant, endpoint, identity)
);
CREATE INDEX webhook_incidents_delivery ON webhook_incidents (tenant, delivery);

-- Deferrable, so that a data folder can be copied in any order of tables.
ALTER TABLE asked_bodies ADD FOREIGN KEY (tenant, question_digest)
  REFERENCES plans (tenant, question_digest) ON DELETE CASCADE DEFERRABLE;
ALTER TABLE deployment_decisions ADD FOREIGN KEY (tenant, plan)
  REFERENCES deployment_plans (tenant, id) ON DELETE CASCADE DEFERRABLE;
ALTER TABLE deployment_plans ADD FOREIGN KEY (tenant, deployment)
  REFERENCES deployments (tenant, id) ON DELETE CASCADE DEFERRABLE;
ALTER TABLE deployment_snapshots ADD FOREIGN KEY (tenant, deployment)
  REFERENCES deployments (tenant, id) ON DELETE CASCADE DEFERRABLE;
ALTER TABLE deployment_targets ADD FOREIGN KEY (tenant, deployment)
  REFERENCES deployments (tenant, id) ON DELETE CASCADE DEFERRABLE;
ALTER TABLE deployment_texts ADD FOREIGN KEY (tenant, deployment)
  REFERENCES deployments (tenant, id) ON DELETE CASCADE DEFERRABLE;
ALTER TABLE event_deliveries ADD FOREIGN KEY (tenant, event)
  REFERENCES events (tenant, id) ON DELETE CASCADE DEFERRABLE;
ALTER TABLE event_deliveries ADD FOREIGN KEY (tenant, subscription)
  REFERENCES subscriptions (tenant, id) ON DELETE CASCADE DEFERRABLE;
ALTER TABLE extender_places ADD FOREIGN KEY (tenant, plan)
  REFERENCES deployment_plans (tenant, id) ON DELETE CASCADE DEFERRABLE;
ALTER TABLE job_events ADD FOREIGN KEY (tenant, job)
  REFERENCES jobs (tenant, id) ON DELETE CASCADE DEFERRABLE;
ALTER TABLE job_states ADD FOREIGN KEY (tenant, job)
  REFERENCES jobs (tenant, id) ON DELETE CASCADE DEFERRABLE;
ALTER TABLE job_texts ADD FOREIGN KEY (tenant, job)
  REFERENCES jobs (tenant, id) ON DELETE CASCADE DEFERRABLE;
ALTER TABLE job_tickets ADD FOREIGN KEY (tenant, job)
  REFERENCES jobs (tenant, id) ON DELETE CASCADE DEFERRABLE;
ALTER TABLE plan_chunks ADD FOREIGN KEY (tenant, question_digest)
  REFERENCES plans (tenant, question_digest) ON DELETE CASCADE DEFERRABLE;
ALTER TABLE released_texts ADD FOREIGN KEY (tenant, deployment)
  REFERENCES deployments (tenant, id) ON DELETE CASCADE DEFERRABLE;
ALTER TABLE webhook_deliveries ADD FOREIGN KEY (tenant, endpoint)
  REFERENCES webhook_endpoints (tenant, id) ON DELETE CASCADE DEFERRABLE;
ALTER TABLE webhook_incidents ADD FOREIGN KEY (tenant, delivery)
  REFERENCES webhook_deliveries (tenant, id) ON DELETE CASCADE DEFERRABLE;

CREATE FUNCTION deployment_plan_deleted() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO released_texts SELECT tenant, id, OLD.id FROM deployments WHERE tenant = OLD.tenant AND id = OLD.deployment;
  UPDATE deployment_snapshots SET held = 0 WHERE tenant = OLD.tenant AND id = OLD.snapshot AND held = 1;
  UPDATE plans SET held = 0 WHERE id = OLD.cached_plan AND held = 1;
  DELETE FROM jobs WHERE tenant = OLD.tenant AND id = OLD.job AND snapshot_digest IS NOT NULL;
  RETURN NULL;
END $$;
CREATE TRIGGER deployment_plan_deleted AFTER DELETE ON deployment_plans
  FOR EACH ROW EXECUTE FUNCTION deployment_plan_deleted();

CREATE FUNCTION deployment_plan_pruned() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO released_texts SELECT tenant, id, OLD.id FROM deployments WHERE tenant = OLD.tenant AND id = OLD.deployment;
  UPDATE deployment_snapshots SET held = 0 WHERE tenant = OLD.tenant AND id = OLD.snapshot AND held = 1;
  UPDATE plans SET held = 0 WHERE id = OLD.cached_plan AND held = 1;
  DELETE FROM jobs WHERE tenant = OLD.tenant AND id = OLD.job AND snapshot_digest IS NOT NULL;
  DELETE FROM extender_places WHERE tenant = OLD.tenant AND plan = OLD.id;
  RETURN NULL;
END $$;
CREATE TRIGGER deployment_plan_pruned AFTER UPDATE OF pruned ON deployment_plans
  FOR EACH ROW WHEN (NEW.pruned > OLD.pruned) EXECUTE FUNCTION deployment_plan_pruned();

CREATE FUNCTION snapshot_deleted() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO released_texts SELECT tenant, id, OLD.digest FROM deployments WHERE tenant = OLD.tenant AND id = OLD.deployment;
  RETURN NULL;
END $$;
CREATE TRIGGER snapshot_deleted AFTER DELETE ON deployment_snapshots
  FOR EACH ROW EXECUTE FUNCTION snapshot_deleted();

CREATE FUNCTION options_replaced() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO released_texts VALUES (OLD.tenant, OLD.id, OLD.options);
  RETURN NULL;
END $$;
CREATE TRIGGER options_replaced AFTER UPDATE OF options ON deployments
  FOR EACH ROW WHEN (OLD.options <> NEW.options) EXECUTE FUNCTION options_replaced();

CREATE FUNCTION snapshot_replaced() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  UPDATE deployment_snapshots SET held = 0 WHERE tenant = OLD.tenant AND id = OLD.snapshot AND held = 1;
  RETURN NULL;
END $$;
CREATE TRIGGER snapshot_replaced AFTER UPDATE OF snapshot ON deployments
  FOR EACH ROW EXECUTE FUNCTION snapshot_replaced();

CREATE FUNCTION job_changed() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  UPDATE job_counts SET jobs = jobs - 1 WHERE tenant = OLD.tenant AND state = OLD.state;
  DELETE FROM job_counts WHERE tenant = OLD.tenant AND state = OLD.state AND jobs = 0;
  INSERT INTO job_counts SELECT NEW.tenant, NEW.state, 0
    WHERE NOT EXISTS (SELECT 1 FROM job_counts WHERE tenant = NEW.tenant AND state = NEW.state);
  UPDATE job_counts SET jobs = jobs + 1 WHERE tenant = NEW.tenant AND state = NEW.state;
  RETURN NULL;
END $$;
CREATE TRIGGER job_changed AFTER UPDATE OF state ON jobs
  FOR EACH ROW WHEN (OLD.state <> NEW.state) EXECUTE FUNCTION job_changed();

CREATE FUNCTION job_created() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO job_counts SELECT NEW.tenant, NEW.state, 0
    WHERE NOT EXISTS (SELECT 1 FROM job_counts WHERE tenant = NEW.tenant AND state = NEW.state);
  UPDATE job_counts SET jobs = jobs + 1 WHERE tenant = NEW.tenant AND state = NEW.state;
  RETURN NULL;
END $$;
CREATE TRIGGER job_created AFTER INSERT ON jobs
  FOR EACH ROW EXECUTE FUNCTION job_created();

CREATE FUNCTION job_deleted() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  UPDATE job_counts SET jobs = jobs - 1 WHERE tenant = OLD.tenant AND state = OLD.state;
  DELETE FROM job_counts WHERE tenant = OLD.tenant AND state = OLD.state AND jobs = 0;
  UPDATE plans SET held = 0 WHERE id = OLD.plan_id AND held = 1;
  RETURN NULL;
END $$;
CREATE TRIGGER job_deleted AFTER DELETE ON jobs
  FOR EACH ROW EXECUTE FUNCTION job_deleted();
