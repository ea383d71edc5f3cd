ALTER TABLE deployment_plans ADD approved_by text COLLATE "C";
ALTER TABLE deployment_plans ADD approval_reason text COLLATE "C";
ALTER TABLE deployment_plans ADD approved_saving text COLLATE "C";
ALTER TABLE deployment_plans ADD has_begun bigint;
ALTER TABLE deployment_plans ADD compliance_version bigint NOT NULL DEFAULT 0;
ALTER TABLE deployment_plans ADD is_obsolete bigint NOT NULL DEFAULT 0;
ALTER TABLE deployments ADD accepts_any_cluster bigint NOT NULL DEFAULT 0;
ALTER TABLE deployments ADD has_refused_cluster bigint NOT NULL DEFAULT 0;
ALTER TABLE deployments ADD compliance_version bigint NOT NULL DEFAULT 0;
ALTER TABLE event_deliveries ADD detail text COLLATE "C";
ALTER TABLE subscriptions ADD chat_origin text COLLATE "C";

-- Up to 0.16, an approved plan's reason told its approver, and a claim copied both to the end of the summary.
-- PostgreSQL's JSON refuses a NUL, so the reason first gets the escape of server/postgres/d1.ts.
UPDATE deployment_plans SET
  approved_by = substring(summary FROM ',"approvedBy":"(\w+)"'),
  approval_reason = regexp_replace(
    substring(summary FROM ',"approvalReason":(".*")}$'), '(?<!\\)((?:\\\\)*)\\u0000', '\1\\uffff0', 'g')::json #>> '{}',
  summary = regexp_replace(summary, ',"approvedBy":".*', '}')
WHERE claim IS NOT NULL AND summary LIKE '%,"approvedBy":"%';
UPDATE deployment_plans SET
  approved_by = CASE WHEN reason = 'Approved by policy.' THEN 'policy' ELSE 'person' END,
  approval_reason = reason
WHERE state = 'approved';
-- For a claim of an earlier release, only the audit log tells that the policy alone has approved the plan.
UPDATE deployment_plans SET approved_by = 'policy'
WHERE state = 'claimed' AND approved_by IS NULL AND (
  SELECT count(*) = 1 AND min(actor) = 'policy' FROM audit_entries AS entry
  WHERE entry.tenant = deployment_plans.tenant AND entry.created_at >= deployment_plans.created_at
    AND entry.action = 'approvePlan' AND entry.subject = deployment_plans.id);
-- 0.16 kept a deployment's binding among its texts, where a text this short is not compressed.
UPDATE deployments SET
  accepts_any_cluster = (
    SELECT count(*) FROM deployment_texts AS chunk
    WHERE chunk.tenant = deployments.tenant AND chunk.deployment = deployments.id AND chunk.key = 'any-cluster');
UPDATE deployments SET cluster_id = coalesce(
    (SELECT latest.cluster_id FROM deployment_snapshots AS latest
      WHERE latest.tenant = deployments.tenant AND latest.id = deployments.snapshot),
    (SELECT chunk.json FROM deployment_texts AS chunk
      WHERE chunk.tenant = deployments.tenant AND chunk.deployment = deployments.id AND chunk.key = 'first-cluster'))
WHERE cluster_id IS NULL AND accepts_any_cluster = 0;
DELETE FROM deployment_texts WHERE (tenant, deployment, key) IN (
  SELECT tenant, id, 'first-cluster' FROM deployments UNION ALL SELECT tenant, id, 'any-cluster' FROM deployments);
-- 0.16 kept a chat's origin as the last word among the event types.
UPDATE subscriptions SET
  chat_origin = trim(substr(types, instr(types, ' chat=') + 6)),
  types = substr(types, 1, instr(types, ' chat='))
WHERE instr(types, ' chat=') > 0;
