/** Plans as releases up to 0.16 stored their approvals, in SQL that both databases take. */
const BEST = { status: 'optimal', cost: { saved: '1.50' } };
const AWKWARD = 'It\'s "fine" \\u0000 \\\0\0 ,"approvedBy":"policy"} é\n';
const POLICY = 'Approved by policy.';

const quoted = (text: string | null): string => (text === null ? 'NULL' : `'${text.replaceAll("'", "''")}'`);

const PLANS: [
  state: string,
  reason: string | null,
  noted: object,
  audited: string[],
  approver: string | null,
  approvalReason: string | null,
][] = [
  ['proposed', null, {}, [], null, null],
  ['approved', null, {}, ['key'], 'person', null],
  ['approved', POLICY, {}, ['policy'], 'policy', POLICY],
  ['approved', 'Again.', { approvedBy: 'policy', approvalReason: POLICY }, [], 'person', 'Again.'],
  ['applied', 'Done.', { approvedBy: 'person', approvalReason: AWKWARD }, [], 'person', AWKWARD],
  ['claimed', 'Slot 1.', { approvedBy: 'person' }, ['policy'], 'person', null],
  ['claimed', 'Slot 1.', {}, ['policy'], 'policy', null],
  ['claimed', 'Slot 1.', {}, ['policy', 'key'], null, null],
];

export const EARLIER_PLANS = [
  "INSERT INTO deployments (tenant, id, name, created_at, snapshot) VALUES ('t', 'd', 'shop', 0, 's')",
  ...PLANS.flatMap(([state, reason, noted, audited], i) => [
    `INSERT INTO deployment_plans (tenant, id, deployment, created_at, state, changed_at, reason, snapshot, job, summary, claim)
      VALUES ('t', 'p${i}', 'd', 0, '${state}', 0, ${quoted(reason)}, 's', 'j', ${quoted(JSON.stringify({ ...BEST, ...noted }))},
        ${state === 'claimed' || 'approvedBy' in noted ? i : 'NULL'})`,
    ...audited.map(
      (actor) =>
        `INSERT INTO audit_entries VALUES ('${actor}${i}', 't', 1, '${actor}', 'approvePlan', 'p${i}')`,
    ),
  ]),
].join(';\n');

export const READ_PLANS = 'SELECT summary, approved_by, approval_reason FROM deployment_plans ORDER BY id';

export const EXPECTED_PLANS = PLANS.map(([, , , , approver, reason]) => ({
  summary: JSON.stringify(BEST),
  approved_by: approver,
  approval_reason: reason,
}));
