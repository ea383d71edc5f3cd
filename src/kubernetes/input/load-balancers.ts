/** What a Service, and its AWS target groups, say about its load balancer. */
import { type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';

/** Service annotations that say whether an AWS load balancer sends to pods or to nodes. */
export const BALANCER_TYPE = 'service.beta.kubernetes.io/aws-load-balancer-type';
export const TARGET_TYPES = [
  'service.beta.kubernetes.io/aws-load-balancer-nlb-target-type',
  'alb.ingress.kubernetes.io/target-type',
];

/** Exists only in memory: the node selector of each of a Service's target groups with instance targets, one a line. */
const TARGET_SELECTORS = 'restow.dev/target-groups';

/** Whether nothing has given a Service of type LoadBalancer an address. A dump without its status says nothing. */
export function isUnassigned(service: unknown): boolean {
  const status = recordAt(service, 'status');
  return 'loadBalancer' in status && recordsIn(recordAt(status, 'loadBalancer')['ingress']).length === 0;
}

/** What `withTargetTypes` has noted. An empty text selects every node. */
export function targetSelectorsOf(service: unknown): string[] {
  const lines = recordAt(service, 'metadata', 'annotations')[TARGET_SELECTORS];
  return typeof lines === 'string' ? lines.split('\n') : [];
}

/** Whether the Service's load balancer sends to pods, and bypasses the ports of nodes. */
export function hasPodTargets(service: unknown): boolean {
  const annotations = recordAt(service, 'metadata', 'annotations');
  // The load balancers of EKS Auto Mode have IP targets by default.
  const byDefault = recordAt(service, 'spec')['loadBalancerClass'] === 'eks.amazonaws.com/nlb' ? 'ip' : '';
  const [target = byDefault] = TARGET_TYPES.flatMap((key) => annotations[key] ?? []);
  return target === 'ip' || annotations[BALANCER_TYPE] === 'nlb-ip';
}

/** Gives each Service the targets of its AWS target groups. An Ingress may ask for those without annotating it. */
export function withTargetTypes<Service extends object>(
  services: readonly Service[],
  bindings: readonly JsonRecord[],
): Service[] {
  const keyOf = (object: unknown, name: unknown): string =>
    JSON.stringify([recordAt(object, 'metadata')['namespace'], name]);
  const bound = Map.groupBy(bindings, (binding) =>
    keyOf(binding, recordAt(binding, 'spec', 'serviceRef')['name']),
  );
  return services.map((service) => {
    const metadata = recordAt(service, 'metadata');
    const specs = (bound.get(keyOf(service, metadata['name'])) ?? []).map((each) => recordAt(each, 'spec'));
    if (specs.length === 0) return service;
    const selectors = specs.flatMap(({ targetType, nodeSelector }) =>
      targetType === 'instance' ? selectorText(nodeSelector) : [],
    );
    const annotations = {
      ...recordAt(metadata, 'annotations'),
      ...(specs.some(({ targetType }) => targetType === 'ip') && { [TARGET_TYPES[0]]: 'ip' }),
      ...(selectors.length > 0 && { [TARGET_SELECTORS]: [...new Set(selectors)].sort().join('\n') }),
    };
    return { ...service, metadata: { ...metadata, annotations } };
  });
}

/** A label selector as `kubectl -l` takes it. */
export function selectorText(selector: unknown): string {
  const labels = Object.entries(recordAt(selector, 'matchLabels')).map(
    ([key, value]) => `${key} in (${value})`,
  );
  const expressions = recordsIn(recordAt(selector)['matchExpressions']).map(({ key, operator, values }) => {
    if (operator === 'Exists' || operator === 'DoesNotExist')
      return `${operator === 'Exists' ? '' : '!'}${key}`;
    return `${key} ${String(operator).toLowerCase()} (${values})`;
  });
  return [...labels, ...expressions].join();
}
