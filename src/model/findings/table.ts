/** Every warning and risk. The rows are in the order of their ranks, and a report lists one rank's effects in this order. */
import type { Finding } from './finding.ts';

export const FINDINGS = {
  'broken-rule': {
    meaning: 'The plan breaks a rule.',
    concerns: 'plan',
    rank: 'refusal',
    traits: ['risk-only', 'in-summary'],
  },
  unmet: {
    meaning: 'The plan leaves a demand unmet. An unmet drain ranks first.',
    concerns: 'plan',
    rank: 'refusal',
    traits: ['risk-only', 'in-summary'],
  },

  'partial-dump': {
    meaning: 'The dump looks partial. Export the whole cluster before you remove any node.',
    concerns: 'objects',
    rank: 'scope',
    traits: ['of-dump'],
  },
  'what-if': {
    meaning: 'The plan includes the manifests of [`--add`](../guides/make-room.md#check-a-pull-request).',
    concerns: 'settings',
    rank: 'scope',
    traits: ['own-message'],
  },
  'empty-input': {
    meaning: 'A file or field is empty, and is ignored.',
    concerns: 'input',
    rank: 'scope',
    traits: ['own-message'],
  },

  'node-broken': {
    meaning:
      'These nodes are Ready but look broken, so no pod moves to them. Repair or replace them. If the sign is false, plan from the cluster again and unpin node-broken.',
    concerns: 'objects',
    rank: 'harm',
    traits: ['of-dump', 'self-contained', 'before-apply'],
  },
  'node-not-ready': {
    meaning:
      'A node is not Ready, so no pod moves to or from it. The plan may leave no room for its replicas.',
    concerns: 'plan',
    rank: 'harm',
    traits: ['of-dump'],
  },
  'lower-minimum': {
    meaning: "A node group's minimum size must be lowered first.",
    concerns: 'plan',
    rank: 'harm',
    traits: ['risk-only'],
  },
  'takes-room': { meaning: 'The plan takes the room of pending pods.', concerns: 'plan', rank: 'harm' },
  'unknown-direction': {
    meaning:
      'The direction of calls without [`replyShare`](bill.md#traffic) could take over a fifth of the saving. The message has the worst case.',
    concerns: 'plan',
    rank: 'harm',
    traits: ['own-code'],
  },
  'empty-dir': {
    meaning: 'Its pods may move, which loses the data in their emptyDir volumes.',
    concerns: 'objects',
    rank: 'harm',
    traits: ['of-dump', 'self-contained'],
  },
  downtime: { meaning: 'Pods restart.', concerns: 'plan', rank: 'harm', traits: ['risk-only'] },
  arm: { meaning: 'Pods move to Arm nodes.', concerns: 'plan', rank: 'harm', traits: ['risk-only'] },
  spot: { meaning: 'Pods move to spot nodes.', concerns: 'plan', rank: 'harm', traits: ['risk-only'] },

  'unknown-resource': {
    meaning: 'No node offers a requested resource, or the name of a resource looks misspelt.',
    concerns: 'input',
    rank: 'mistake',
    traits: ['own-message'],
  },
  'unknown-topology-key': {
    meaning: 'A required affinity or spread has a topology key that no node and no pool has.',
    concerns: 'input',
    rank: 'mistake',
    traits: ['own-message'],
  },
  'tiny-request': {
    meaning: 'A workload requests only a few bytes. A suffix such as `Mi` may be missing.',
    concerns: 'input',
    rank: 'mistake',
    traits: ['own-message'],
  },
  'implausible-amount': {
    meaning: 'An amount is [a likely mistake](snapshot.md#likely-mistakes).',
    concerns: 'input',
    rank: 'mistake',
    traits: ['own-message'],
  },
  'no-replicas': {
    meaning: 'No workload has a replica, so every node counts as empty.',
    concerns: 'input',
    rank: 'mistake',
  },

  'ends-in-one-cloud': {
    meaning: 'All replicas of a workload end in one cloud.',
    concerns: 'plan',
    rank: 'effect',
    traits: ['risk-only', 'of-outage'],
  },
  'ends-in-one-region': {
    meaning: 'All replicas of a workload end in one region.',
    concerns: 'plan',
    rank: 'effect',
    traits: ['risk-only', 'of-outage'],
  },
  'shorter-outage': {
    meaning: 'An outage lacks room today, and leaves more pods Pending after the plan.',
    concerns: 'plan',
    rank: 'effect',
    traits: ['risk-only', 'of-outage'],
  },
  'service-cut-off': {
    meaning: 'A drain leaves a Service [no way in](kubernetes.md#nodes-that-a-service-needs).',
    concerns: 'plan',
    rank: 'effect',
    traits: ['own-code'],
  },
  'last-daemon-pod': {
    meaning: 'A DaemonSet loses its last pod.',
    concerns: 'plan',
    rank: 'effect',
    traits: ['report-only', 'fails-requests'],
  },
  'untested-devices': {
    meaning:
      'The plan removes a node with [devices that are not counted](devices.md#devices-that-are-not-counted), so Restow cannot tell whether enough remain.',
    concerns: 'plan',
    rank: 'effect',
    traits: ['report-only'],
  },
  'last-pool-node': {
    meaning: 'A node group loses its last node.',
    concerns: 'plan',
    rank: 'effect',
    traits: ['report-only'],
  },
  'last-region-node': {
    meaning: 'A region loses its last worker.',
    concerns: 'plan',
    rank: 'effect',
    traits: ['report-only', 'fails-requests'],
  },
  'fatal-node-loss': {
    meaning:
      "The cluster survives a node's loss today, and not after the plan. A [reserve](reserve.md) prevents that.",
    concerns: 'plan',
    rank: 'effect',
  },
  'fatal-zone-loss': {
    meaning:
      "The cluster has room for a zone's loss today, and not after the plan. [`zone-loss`](outages.md) prevents that.",
    concerns: 'plan',
    rank: 'effect',
    traits: ['own-code', 'fatal-outage', 'of-outage'],
  },
  'fatal-region-loss': {
    meaning: "The cluster has room for a region's loss today, and not after the plan. No zone is affected.",
    concerns: 'plan',
    rank: 'effect',
    traits: ['own-code', 'fatal-outage', 'of-outage'],
  },
  'fatal-cloud-loss': {
    meaning:
      "The cluster has room for a cloud's loss today, and not after the plan. No zone or region is affected.",
    concerns: 'plan',
    rank: 'effect',
    traits: ['own-code', 'fatal-outage', 'of-outage'],
  },
  'outage-gave-way': {
    meaning:
      'The reserve [gives up a level](outages.md#drains-and-evacuations), because its room would block an order.',
    concerns: 'settings',
    rank: 'effect',
    traits: ['own-code', 'of-outage'],
  },
  'short-outage': {
    meaning: 'An [outage](outages.md#outages-that-lack-room-today) that the reserve covers lacks room today.',
    concerns: 'plan',
    rank: 'effect',
    traits: ['own-code'],
  },
  'stays-short': {
    meaning:
      'In an [outage](outages.md#what-room-cannot-help) that the reserve covers, a workload lacks pods whatever the room.',
    concerns: 'plan',
    rank: 'effect',
    traits: ['own-code'],
  },
  'slow-in-outage': {
    meaning: 'In an [outage](outages.md) that the reserve covers, restarted pods may miss a latency limit.',
    concerns: 'plan',
    rank: 'effect',
    traits: ['own-code'],
  },
  'empty-spares': {
    meaning: 'The room for an [outage](outages.md) is on nodes that an autoscaler may remove.',
    concerns: 'plan',
    rank: 'effect',
    traits: ['own-code'],
  },
  'routing-condition': {
    meaning:
      'Local routing needs [a setting of a mesh or network plugin](routing.md#meshes-proxies-and-network-plugins) that Restow cannot see.',
    concerns: 'plan',
    rank: 'effect',
    traits: ['own-code'],
  },
  'scheduled-traffic': {
    meaning: 'The bill includes the traffic of added pods where the scheduler would place them.',
    concerns: 'plan',
    rank: 'effect',
    traits: ['report-only'],
  },
  'crosses-border': {
    meaning:
      'A drain moves a workload across [a border](kubernetes.md#workloads), because it finds no place on its own side.',
    concerns: 'plan',
    rank: 'effect',
    traits: ['fails-requests'],
  },
  'spread-gave-way': {
    meaning: 'For a drain or a repair, workloads end in one node, zone, region or cloud.',
    concerns: 'plan',
    rank: 'effect',
    traits: ['own-code', 'of-outage'],
  },
  'gathered-majority': {
    meaning: "Half or more of a database's members end on one node or in one zone.",
    concerns: 'plan',
    rank: 'effect',
  },
  'overloaded-replica': {
    meaning: 'A replica gets more than its share of the [load](routing.md#load-on-replicas).',
    concerns: 'plan',
    rank: 'effect',
    traits: ['fails-requests'],
  },
  'node-local': {
    meaning:
      'A workload answers only callers on its own nodes. The callers are unknown, so a move may cut one off.',
    concerns: 'plan',
    rank: 'effect',
    traits: ['fails-requests'],
  },
  'slow-during-moves': {
    meaning: 'Latency limits are exceeded while the moves run.',
    concerns: 'plan',
    rank: 'effect',
    traits: ['own-code'],
  },
  'slower-calls': { meaning: 'The plan makes a call slower.', concerns: 'plan', rank: 'effect' },
  'missed-latency': {
    meaning: 'A call or path still exceeds its latency limit after the plan.',
    concerns: 'plan',
    rank: 'effect',
  },
  'pending-latency': {
    meaning: 'A pending replica has no place within a latency limit.',
    concerns: 'plan',
    rank: 'effect',
  },
  'less-scale-up': {
    meaning: 'An HPA loses a third of its room to grow.',
    concerns: 'plan',
    rank: 'effect',
    traits: ['report-only', 'also-unmoved'],
  },
  'one-location': {
    meaning: 'All replicas of a workload end in one zone or location.',
    concerns: 'plan',
    rank: 'effect',
    traits: ['of-outage'],
  },
  'one-node': {
    meaning: 'All new replicas of a workload end on one node.',
    concerns: 'plan',
    rank: 'effect',
  },
  'unpatched-holds': {
    meaning:
      'A workload that needs a hold [gets no patch](../guides/hold-locations.md#required-or-preferred).',
    concerns: 'plan',
    rank: 'effect',
    traits: ['report-only', 'own-message', 'of-holds'],
  },
  'unprotected-limits': {
    meaning: 'Despite `holdLocations`, a rollout can break a limit or add traffic.',
    concerns: 'plan',
    rank: 'effect',
    traits: ['own-code'],
  },
  'held-on-one-node': {
    meaning: 'A held location has only one node, so none can take over if it fails.',
    concerns: 'plan',
    rank: 'effect',
    traits: ['own-code', 'of-holds'],
  },
  'no-failover': {
    meaning:
      'A required [hold](../guides/hold-locations.md) keeps pods from failing over to other locations.',
    concerns: 'plan',
    rank: 'effect',
    traits: ['own-code', 'of-holds'],
  },

  'no-price': {
    meaning: 'No price was found: emptying the node saves nothing, and no pod moves to it while it is empty.',
    concerns: 'input',
    rank: 'gap',
    traits: ['of-dump', 'self-contained', 'not-of-evacuation', 'in-summary'],
  },
  'added-traffic': {
    meaning: 'The plan may add traffic that has no price.',
    concerns: 'input',
    rank: 'gap',
    traits: ['risk-only', 'own-message'],
  },
  'no-latency': {
    meaning: 'A latency limit applies, but some latencies are unknown. No move may depend on them.',
    concerns: 'input',
    rank: 'gap',
  },
  'guessed-nodes': {
    meaning: 'Nodes stay until their prices are stated.',
    concerns: 'input',
    rank: 'gap',
    traits: ['risk-only'],
  },
  'regional-prices': {
    meaning: 'Estimated prices ignore the region, so pods may move to the more expensive one.',
    concerns: 'plan',
    rank: 'gap',
    traits: ['report-only'],
  },

  'less-room': {
    meaning: 'More rollouts, node losses or scale-ups lack room than today.',
    concerns: 'plan',
    rank: 'later',
    traits: ['risk-only'],
  },
  safeguard: {
    meaning:
      'The spread or a guessed traffic price may withhold a saving. The subject is the option that lifts it.',
    concerns: 'settings',
    rank: 'later',
    traits: ['wide-only', 'own-code', 'own-message'],
  },
  'rollout-undoes': {
    meaning:
      'A later rollout can [break a limit, or add traffic or latency](../guides/hold-locations.md#the-warning).',
    concerns: 'plan',
    rank: 'later',
  },
  'still-uneven': {
    meaning: 'Workloads stay unevenly spread after rebalancing.',
    concerns: 'plan',
    rank: 'later',
    traits: ['report-only'],
  },
  'not-rebalanced': {
    meaning: 'A repair leaves workloads unevenly spread.',
    concerns: 'plan',
    rank: 'later',
    traits: ['report-only'],
  },
  'hints-off': {
    meaning: 'Kubernetes will turn off the [topology hints](routing.md#topology-hints) of a Service.',
    concerns: 'plan',
    rank: 'later',
  },
  'hints-changed': {
    meaning: 'The [topology hints](routing.md#topology-hints) of a Service may change.',
    concerns: 'plan',
    rank: 'later',
  },
  'manual-removal': {
    meaning: 'No autoscaler removes some of the emptied nodes.',
    concerns: 'plan',
    rank: 'later',
    traits: ['report-only'],
  },
  'stopped-short': {
    meaning: 'The strategy stopped without a proof. `auto` may find a better plan.',
    concerns: 'search',
    rank: 'later',
  },
  'reserve-cut': {
    meaning: "The strategy's placement would break the reserve, so the plan has only some of its moves.",
    concerns: 'search',
    rank: 'later',
  },
  'unused-empty-node': {
    meaning: 'The strategy `heuristic` left a cheaper empty node unused.',
    concerns: 'search',
    rank: 'later',
  },
  gathering: {
    meaning: 'A saving on traffic rests on gathering pods.',
    concerns: 'plan',
    rank: 'later',
    traits: ['risk-only'],
  },
  'tight-packing': {
    meaning: 'Nodes are packed tightly, without knowledge of usage.',
    concerns: 'plan',
    rank: 'later',
    traits: ['risk-only'],
  },

  failover: { meaning: "A restart may hit a database's primary.", concerns: 'plan', rank: 'setback' },
  'memory-limits': {
    meaning: "The pods' memory limits far exceed a node's memory after the plan.",
    concerns: 'plan',
    rank: 'setback',
    traits: ['report-only'],
  },
  'spread-lost': {
    meaning: 'The plan gives up a soft spread or a preferred pod affinity.',
    concerns: 'plan',
    rank: 'setback',
    traits: ['report-only', 'also-unmoved'],
  },
  'node-affinity-lost': {
    meaning: 'The plan gives up a preferred node affinity.',
    concerns: 'plan',
    rank: 'setback',
    traits: ['report-only'],
  },
  'soft-taint': {
    meaning: 'Pods move to nodes with a `PreferNoSchedule` taint.',
    concerns: 'plan',
    rank: 'setback',
    traits: ['report-only'],
  },
  'uneven-zones': {
    meaning: 'A node group is left unevenly divided among its zones, so the cloud may replace nodes.',
    concerns: 'plan',
    rank: 'setback',
    traits: ['report-only'],
  },

  abridged: {
    meaning: 'The agent shortened the report.',
    concerns: 'input',
    rank: 'doubt',
    traits: ['risk-only'],
  },
  'assumed-devices': {
    meaning: 'The device of some replicas is unknown, so they count as packed tightly.',
    concerns: 'input',
    rank: 'doubt',
    traits: ['wide-only'],
  },
  'assumed-latency': {
    meaning: 'A latency is unknown, so the communication cost uses the longest known one.',
    concerns: 'input',
    rank: 'doubt',
    traits: ['wide-only'],
  },
  'assumed-templates': {
    meaning: "The patches of holds take each workload for a Deployment with the snapshot's affinity.",
    concerns: 'plan',
    rank: 'doubt',
    traits: ['wide-only', 'report-only'],
  },
  'best-effort': {
    meaning: 'A workload has no requests, so only the pod limit restricts how many replicas fit on a node.',
    concerns: 'input',
    rank: 'doubt',
    traits: ['wide-only', 'if-moved'],
  },
  'buffer-unknown': {
    meaning:
      'Its pod template is not in the dump, so a plan may take its room and the autoscaler would start a node.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['of-dump'],
  },
  caveat: {
    meaning: 'A caveat of a report from before version 0.4.',
    concerns: 'input',
    rank: 'doubt',
    traits: ['unlisted'],
  },
  conversion: {
    meaning: 'The code of a plan for a finding without a code of its own. `cause` names it.',
    concerns: 'input',
    rank: 'doubt',
    traits: ['unlisted', 'own-message'],
  },
  'empty-nodes': {
    meaning: 'The saving includes nodes that are empty already.',
    concerns: 'plan',
    rank: 'doubt',
    traits: ['wide-only', 'own-code'],
  },
  'engine-failed': {
    meaning:
      'The engine HiGHS failed, or a false bound was discarded. The plan is valid, but its gap may be wide.',
    concerns: 'search',
    rank: 'doubt',
  },
  'estimated-prices': {
    meaning: 'Prices of [nodes](prices.md#estimates) or [traffic](bill.md#estimates) are estimated.',
    concerns: 'input',
    rank: 'doubt',
    traits: ['wide-only', 'own-message', 'not-of-evacuation'],
  },
  'growth-capped': {
    meaning:
      '`maxReplicas` keeps a workload from growing as much as [`growth`](../guides/what-if.md#the-load-doubles) asks.',
    concerns: 'settings',
    rank: 'doubt',
  },
  'idle-option': {
    meaning: 'A setting cannot act on this input.',
    concerns: 'settings',
    rank: 'doubt',
    traits: ['own-code', 'own-message'],
  },
  input: {
    meaning: 'Any other remark on the input. The message says which.',
    concerns: 'input',
    rank: 'doubt',
    traits: ['own-message'],
  },
  'left-out': {
    meaning: 'Settings [do not suit the goal](settings.md#settings-and-goals), and are ignored.',
    concerns: 'settings',
    rank: 'doubt',
    traits: ['wide-only', 'not-of-evacuation'],
  },
  'majority-in-one-location': {
    meaning: "Half or more of a database's members end in one location.",
    concerns: 'plan',
    rank: 'doubt',
    traits: ['unlisted', 'own-code'],
  },
  'manual-move': {
    meaning: '`--unpin` lets pods move that `apply` cannot move. You must move them yourself.',
    concerns: 'settings',
    rank: 'doubt',
    traits: ['if-moved'],
  },
  'mesh-routing': {
    meaning: 'A service mesh routes calls by [rules that Restow does not read](routing.md#what-is-assumed).',
    concerns: 'objects',
    rank: 'doubt',
  },
  'missed-targets': {
    meaning: 'The plan answers these missed [response-time targets](../guides/response-times.md).',
    concerns: 'settings',
    rank: 'doubt',
  },
  'mixed-routing': {
    meaning: 'Several Services route differently to one pod.',
    concerns: 'objects',
    rank: 'doubt',
  },
  'no-architecture': {
    meaning:
      'The cluster has mixed platforms and this label is missing, so the pods on these nodes are pinned.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['of-dump'],
  },
  'no-bandwidth': {
    meaning: 'The bandwidth of a link is unknown, and counts as unlimited.',
    concerns: 'input',
    rank: 'doubt',
    traits: ['own-message'],
  },
  'no-plan-found': {
    meaning: 'The search found no move that pays, but could not rule out a saving.',
    concerns: 'search',
    rank: 'doubt',
    traits: ['wide-only'],
  },
  'no-resource': {
    meaning:
      'The resource is missing from status.allocatable, so pods that request it cannot move to the node.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['of-dump'],
  },
  'no-stress': {
    meaning: 'Calls lack `stress`, so a bandwidth limit, a policy or `communicationPrice` cannot use them.',
    concerns: 'input',
    rank: 'doubt',
    traits: ['own-message'],
  },
  'no-type-fits': {
    meaning: 'No type of the catalog fits a node group.',
    concerns: 'catalog',
    rank: 'doubt',
  },
  'node-setup': {
    meaning:
      'Its pods need an unsafe sysctl or a local security profile. A kubelet that lacks it refuses the replacement.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['of-dump', 'if-moved'],
  },
  'other-targets': {
    meaning: 'The plan keeps the calls of these other targets as fast as today.',
    concerns: 'settings',
    rank: 'doubt',
    traits: ['wide-only'],
  },
  'overhead-too-large': {
    meaning: 'Daemon and terminating pods request more than the node has.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['of-dump'],
  },
  'owner-cycle': {
    meaning: 'Its ownerReferences form a cycle.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['of-dump'],
  },
  'pending-elsewhere': {
    meaning: 'Pods wait for another scheduler, so no room is kept or made for them.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['of-dump'],
  },
  placeholder: {
    meaning: 'A workload is below `ignorePriorityBelow`, so its replicas are ignored.',
    concerns: 'settings',
    rank: 'doubt',
    traits: ['wide-only'],
  },
  'pool-budget': {
    meaning:
      'At the time of the dump, a scheduled budget of this NodePool allows no disruption. Apply the plan outside that window.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['of-dump', 'if-moved', 'before-apply'],
  },
  'price-ambiguous': {
    meaning: 'The prices conflict, so the price is treated as unknown.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['of-dump'],
  },
  'price-unreadable': {
    meaning: 'The price is not a non-negative plain decimal, and is ignored.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['of-dump'],
  },
  'price-unused': {
    meaning: 'This name in nodePrices matches no node.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['of-dump'],
  },
  'price-zero': {
    meaning: 'The price is 0, so these nodes count as free. If it is only unknown, leave it blank.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['of-dump'],
  },
  'rejected-by-check': {
    meaning: "The checker refused the solver's plan, so nothing moves. This is a fault in Restow.",
    concerns: 'search',
    rank: 'doubt',
  },
  'resized-by-webhook': {
    meaning:
      'A webhook sets the requests of its new pods. Replacements are assumed to be as large as its largest pod.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['of-dump', 'if-moved'],
  },
  'resizes-ignored': {
    meaning: 'Under `--unpin resized`, pods that move lose a limit that was raised in place.',
    concerns: 'settings',
    rank: 'doubt',
    traits: ['if-moved'],
  },
  'revision-selected': {
    meaning:
      'It selects one revision of a Rollout and would ignore a copy, so those pods move only with a restart.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['of-dump'],
  },
  'right-sized': {
    meaning: 'The plan assumes [lower requests](../guides/usage.md#lower-requests).',
    concerns: 'settings',
    rank: 'doubt',
  },
  'rollout-unknown': {
    meaning: 'It is not in the dump, so the reserve has room for one pod. A blue-green rollout needs more.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['of-dump', 'if-moved'],
  },
  'shared-service': {
    meaning: 'A Service with local routing selects several workloads.',
    concerns: 'objects',
    rank: 'doubt',
  },
  'skipped-file': {
    meaning: 'A malformed file in a folder or archive was skipped.',
    concerns: 'input',
    rank: 'doubt',
    traits: ['own-message'],
  },
  'slow-calls': {
    meaning: 'Calls stay slow after the plan. The message suggests a `communicationPrice`.',
    concerns: 'plan',
    rank: 'doubt',
    traits: ['wide-only', 'own-code'],
  },
  'stale-calls': {
    meaning: 'The network file names workloads without pods, whose calls are ignored.',
    concerns: 'settings',
    rank: 'doubt',
  },
  'stale-names': {
    meaning: 'The settings file has [names that no longer exist](settings.md#names-that-no-longer-exist).',
    concerns: 'settings',
    rank: 'doubt',
  },
  'tiny-discount': {
    meaning: 'A discount is so small that it is a likely mistake.',
    concerns: 'input',
    rank: 'doubt',
    traits: ['unlisted'],
  },
  'uncertain-coverage': {
    meaning: 'How much of a node a [commitment](bill.md#commitments) covers is unknown.',
    concerns: 'input',
    rank: 'doubt',
    traits: ['own-message'],
  },
  'unknown-field': {
    meaning: 'Unknown field, ignored.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['of-dump'],
  },
  'unknown-kind': {
    meaning: 'Unknown kind, ignored.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['wide-only', 'of-dump'],
  },
  'unknown-node': {
    meaning: 'The node is not in the dump, so its pods are ignored.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['of-dump'],
  },
  'unknown-toleration': {
    meaning: 'Unknown operator, so the toleration is ignored.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['of-dump'],
  },
  'unknown-traffic-cost': {
    meaning: 'The volume or price of some traffic is unknown, so the bill leaves it out.',
    concerns: 'input',
    rank: 'doubt',
    traits: ['own-message'],
  },
  'unknown-value': {
    meaning: 'Unknown value, ignored.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['of-dump'],
  },
  'unmatched-commitment': {
    meaning: 'A commitment matches no node.',
    concerns: 'input',
    rank: 'doubt',
    traits: ['own-message'],
  },
  'unmatched-rule': {
    meaning:
      'A stored [compliance rule](../guides/deployments.md#keep-data-in-its-region) matches no workload, or no node is in its locations.',
    concerns: 'input',
    rank: 'doubt',
  },
  'unoptimized-cost': {
    meaning: 'The strategy ignores commitments or traffic charges. The bill still includes them.',
    concerns: 'search',
    rank: 'doubt',
  },
  'unpriced-type': {
    meaning: 'A pending pod needs a type that has no price.',
    concerns: 'catalog',
    rank: 'doubt',
  },
  'unread-selectors': {
    meaning:
      'Restow has no permission to list these objects, which may select the nodes of a Service. A plan for a saving keeps those nodes, and a drain may cut the Service off. Run `kubectl restow install` again, or upgrade the chart.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['of-dump'],
  },
  'unused-bandwidth': {
    meaning: 'Bandwidth limits have no effect, because no call has known traffic.',
    concerns: 'input',
    rank: 'doubt',
  },
  'unused-path': {
    meaning: 'A path has a workload without replicas, so its limit has no effect.',
    concerns: 'input',
    rank: 'doubt',
  },
  'unused-traffic-price': {
    meaning: 'Traffic prices are listed for locations without nodes.',
    concerns: 'input',
    rank: 'doubt',
    traits: ['wide-only', 'own-message'],
  },
  'usage-above-requests': {
    meaning: 'More memory is recommended than requested, but the plan packs by requests.',
    concerns: 'objects',
    rank: 'doubt',
  },
  'usage-history': {
    meaning: 'The length of the history behind a recommendation is unknown.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['also-unmoved'],
  },
  'usage-oom-kills': {
    meaning: 'Nothing shows whether containers were OOM-killed, so their memory is not lowered.',
    concerns: 'objects',
    rank: 'doubt',
  },
  'usage-units': {
    meaning: 'Recommendations of less than 1Mi of memory are ignored.',
    concerns: 'objects',
    rank: 'doubt',
  },
  'usage-unmatched': {
    meaning: 'Recommendations match nothing in the cluster.',
    concerns: 'objects',
    rank: 'doubt',
  },
  'vpa-missing': {
    meaning:
      'A VPA sets the requests of its new pods, but is not in the dump, so replacements may be larger than planned.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['of-dump', 'if-moved'],
  },
  'widespread-fault': {
    meaning:
      'Nodes start pods despite this sign of a fault, or every monitored node shows it. It counts as a false alarm, so pods may move to them.',
    concerns: 'objects',
    rank: 'doubt',
    traits: ['of-dump'],
  },

  unprotected: {
    meaning: 'A moved workload lacks a probe, hook or gate. `cause` says which.',
    concerns: 'plan',
    rank: 'routine',
    traits: ['risk-only'],
  },
  'no-readiness-probe': {
    meaning: 'No readiness probe, so a new pod gets requests before it can answer.',
    concerns: 'plan',
    rank: 'routine',
    traits: ['report-only', 'fails-requests'],
  },
  'no-prestop-hook': {
    meaning: 'No preStop hook, so the old pod stops while it still gets requests.',
    concerns: 'plan',
    rank: 'routine',
    traits: ['report-only', 'fails-requests'],
  },
  'no-grace-period': {
    meaning: 'The grace period leaves the old pod no time to finish its requests.',
    concerns: 'plan',
    rank: 'routine',
    traits: ['report-only', 'fails-requests'],
  },
  'no-readiness-gate': {
    meaning: 'No readiness gate, so `apply` waits for the load balancer after each new pod.',
    concerns: 'plan',
    rank: 'routine',
    traits: ['wide-only', 'report-only'],
  },
  'local-traffic': {
    meaning:
      'With `externalTrafficPolicy: Local`, `apply` moves one pod at a time, and waits for the load balancer.',
    concerns: 'plan',
    rank: 'routine',
    traits: ['wide-only', 'report-only'],
  },

  'absent-kind': {
    meaning: 'The dump has no objects of this kind, so none are assumed to exist.',
    concerns: 'objects',
    rank: 'note',
    traits: ['of-dump'],
  },
  'all-pinned': {
    meaning: 'Every node in use hosts a pinned replica, so none can be emptied.',
    concerns: 'input',
    rank: 'note',
    traits: ['not-of-evacuation'],
  },
  'arm-images': {
    meaning: 'Arm nodes need arm64 images, which a dump does not show.',
    concerns: 'catalog',
    rank: 'note',
  },
  'arm-taint': {
    meaning: 'GKE taints Arm nodes, so workloads must tolerate that.',
    concerns: 'catalog',
    rank: 'note',
  },
  'assumed-disks': {
    meaning: 'The disk limit of a type is unknown, so a low value stands in.',
    concerns: 'catalog',
    rank: 'note',
  },
  'assumed-ephemeralStorage': {
    meaning: 'The ephemeral storage of a type is unknown, so a low value stands in.',
    concerns: 'catalog',
    rank: 'note',
  },
  'assumed-pods': {
    meaning: 'The pod limit of a type is unknown, so a low value stands in.',
    concerns: 'catalog',
    rank: 'note',
  },
  'billed-per-pod': {
    meaning:
      'It is billed by what its pods request, not as a node, so removing it saves nothing. Without a price, it takes no pods in a plan for a saving. If its pods are free, state a price of 0.',
    concerns: 'objects',
    rank: 'note',
    traits: ['of-dump'],
  },
  'bound-volume': {
    meaning: 'The node holds a local volume, so it cannot be removed.',
    concerns: 'objects',
    rank: 'note',
    traits: ['of-dump'],
  },
  'capacity-buffer': {
    meaning: 'These nodes hold its room and stay, because the autoscaler would replace them.',
    concerns: 'objects',
    rank: 'note',
    traits: ['of-dump', 'future-pods'],
  },
  catalog: {
    meaning: 'Any other remark on new nodes. The message says which.',
    concerns: 'catalog',
    rank: 'note',
    traits: ['own-message'],
  },
  'cron-job': {
    meaning: 'Its pod needs room that no running pod does, so this node holds a place for it and stays.',
    concerns: 'objects',
    rank: 'note',
    traits: ['of-dump', 'future-pods'],
  },
  'devices-unknown': {
    meaning: 'Pods claim devices through DRA, and stay because the dump lacks a kind that tells which.',
    concerns: 'objects',
    rank: 'note',
    traits: ['of-dump'],
  },
  'device-claims': {
    meaning:
      'Pods on this instance type claim devices, and Restow cannot count all claims or devices there. Whether a rollout or a lost node would find a free one is unknown. A node named here stays as a spare.',
    concerns: 'objects',
    rank: 'note',
    traits: ['of-dump', 'future-pods'],
  },
  'empty-dir-policy': {
    meaning: 'Under `emptyDirs: stay`, pods with an emptyDir on disk do not move.',
    concerns: 'settings',
    rank: 'note',
  },
  'estimate-margin': {
    meaning: 'The estimates for new nodes include [a safety factor](prices.md#new-nodes).',
    concerns: 'catalog',
    rank: 'note',
    traits: ['limits-offers'],
  },
  'estimated-offers': {
    meaning: 'The prices of new nodes are estimated.',
    concerns: 'catalog',
    rank: 'note',
  },
  facts: {
    meaning: 'Only in snapshots: it has `facts`, and is refused if a client drops them.',
    concerns: 'settings',
    rank: 'note',
  },
  'faults-ignored': {
    meaning: 'Under `--unpin node-broken`, pods may move to nodes that look broken.',
    concerns: 'settings',
    rank: 'note',
  },
  'ilp-improved': {
    meaning: 'The integer program found a better plan than [its start](strategies.md#the-start-of-ilp).',
    concerns: 'search',
    rank: 'note',
  },
  'ilp-no-gain': {
    meaning: 'The integer program neither improved nor proved its start.',
    concerns: 'search',
    rank: 'note',
  },
  'ilp-not-needed': {
    meaning: 'The start was proved optimal before the integer program ran.',
    concerns: 'search',
    rank: 'note',
  },
  'ilp-proved': {
    meaning: 'The integer program proved its start optimal.',
    concerns: 'search',
    rank: 'note',
  },
  'ilp-too-large': {
    meaning: 'The integer program was too large, so the plan is its start.',
    concerns: 'search',
    rank: 'note',
  },
  'leaving-pods': {
    meaning: 'Terminating pods still use capacity, but do not block node removal.',
    concerns: 'objects',
    rank: 'note',
    traits: ['of-dump'],
  },
  'placeholder-room': {
    meaning: 'The room for an outage also covers pods of negative priority, which would give way.',
    concerns: 'plan',
    rank: 'note',
    traits: ['report-only'],
  },
  'left-to-karpenter': {
    meaning: 'Karpenter can drain nodes that Restow cannot empty.',
    concerns: 'plan',
    rank: 'note',
    traits: ['report-only'],
  },
  'minimum-saving': {
    meaning: 'The best plan saves less than `minimumSaving`, so nothing moves.',
    concerns: 'search',
    rank: 'note',
  },
  'no-future-room': {
    meaning: 'Not all of its future pods fit today, so plans hold no room for the rest.',
    concerns: 'objects',
    rank: 'note',
    traits: ['of-dump'],
  },
  'node-replaced': {
    meaning: 'Karpenter is about to replace these nodes, so no pod moves to them.',
    concerns: 'objects',
    rank: 'note',
    traits: ['of-dump', 'before-apply'],
  },
  'node-reserved': {
    meaning: 'Its capacity is paid for whether used or not, so the node stays and is filled first.',
    concerns: 'objects',
    rank: 'note',
    traits: ['of-dump'],
  },
  'node-starting': {
    meaning: 'The node is still starting, or its pods have not arrived yet, so it stays.',
    concerns: 'objects',
    rank: 'note',
    traits: ['of-dump'],
  },
  'nominated-node': {
    meaning: 'Capacity is reserved for a pending pod that is bound for this node.',
    concerns: 'objects',
    rank: 'note',
    traits: ['of-dump'],
  },
  'only-writer': {
    meaning:
      'Its only replica writes to a shared volume, so it moves by restart. If two copies may run at once, annotate it restow.dev/movable=true.',
    concerns: 'objects',
    rank: 'note',
    traits: ['of-dump', 'also-unmoved'],
  },
  'pool-frozen': {
    meaning: 'This NodePool has a disruption budget of 0, so its nodes and their pods stay.',
    concerns: 'objects',
    rank: 'note',
    traits: ['of-dump', 'before-apply'],
  },
  'price-estimated': {
    meaning: 'No price was given, so it is estimated.',
    concerns: 'objects',
    rank: 'note',
    traits: ['of-dump', 'not-of-evacuation'],
  },
  'rollout-failed': {
    meaning:
      'Its rollout has failed, so its pods keep their nodes. Fix the new version, or run kubectl rollout undo.',
    concerns: 'objects',
    rank: 'note',
    traits: ['of-dump'],
  },
  'scaled-to-zero': {
    meaning: 'It has no replicas, but its HPA can wake it, so this node holds a place for it and stays.',
    concerns: 'objects',
    rank: 'note',
    traits: ['of-dump', 'future-pods'],
  },
  'split-workload': {
    meaning: 'Its pods differ in requests or constraints, so it is split into several workloads.',
    concerns: 'objects',
    rank: 'note',
    traits: ['of-dump'],
  },
  'spot-series': {
    meaning: "Google's spot nodes [stay in their machine series](prices.md#new-nodes).",
    concerns: 'catalog',
    rank: 'note',
    traits: ['limits-offers'],
  },
  'spot-taint': {
    meaning: 'AKS taints spot nodes, so workloads must tolerate that.',
    concerns: 'catalog',
    rank: 'note',
  },
  'system-pool': {
    meaning: 'AKS needs two nodes in each system pool, so this one stays.',
    concerns: 'objects',
    rank: 'note',
    traits: ['of-dump'],
  },
  'template-requests': {
    meaning:
      'Its template and its pods request different amounts. Replacement pods are assumed to request the largest.',
    concerns: 'objects',
    rank: 'note',
    traits: ['of-dump'],
  },
  'types-excluded': {
    meaning: 'Some types are not offered to a node group. The message says why.',
    concerns: 'catalog',
    rank: 'note',
  },
  unresolved: {
    meaning:
      "The plan [does not meet the request](../guides/api.md#check-that-the-plan-meets-your-request). `subject` names the plan's field with the details.",
    concerns: 'plan',
    rank: 'note',
  },
  unsupported: {
    meaning: '`apply` cannot move these workloads, so the plan leaves them in place.',
    concerns: 'plan',
    rank: 'note',
    traits: ['report-only', 'also-unmoved', 'own-message'],
  },
  'unused-latency': {
    meaning: 'Latencies are listed for locations without nodes.',
    concerns: 'input',
    rank: 'note',
  },
  'unused-resource': {
    meaning: 'A resource is marked `transient: false`, but no replica requests it.',
    concerns: 'input',
    rank: 'note',
  },
  usage: {
    meaning: 'Says which [measurements of usage](../guides/usage.md) the plan rests on.',
    concerns: 'objects',
    rank: 'note',
  },
  'vpa-requests': {
    meaning: 'Its VPA gives new pods more than these request, so replacements count with the target.',
    concerns: 'objects',
    rank: 'note',
    traits: ['of-dump'],
  },
  'zonal-shift': {
    meaning: 'The zone of these nodes is shifted away. They stay for its return, unless a drain names them.',
    concerns: 'objects',
    rank: 'note',
    traits: ['of-dump'],
  },
} as const satisfies Record<string, Finding>;
