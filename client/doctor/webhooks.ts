import type { Finding } from './finding.ts';

/** The writes of a run that a webhook could refuse: operation, API group and resource. */
const WRITES = [
  ['CREATE', '', 'pods'],
  ['UPDATE', '', 'pods'],
  ['CREATE', '', 'pods/eviction'],
  ['UPDATE', 'apps', 'deployments'],
  ['UPDATE', '', 'nodes'],
] as const;

/** The fields of a validating or mutating webhook that matter here. */
export interface Webhook {
  readonly name: string;
  readonly failurePolicy?: 'Fail' | 'Ignore';
  readonly rules?: readonly {
    readonly operations: readonly string[];
    readonly apiGroups: readonly string[];
    readonly resources: readonly string[];
  }[];
  readonly clientConfig: { readonly service?: { readonly namespace: string; readonly name: string } };
  readonly namespaceSelector?: object;
}

export interface ConfiguredWebhook {
  /** `ValidatingWebhookConfiguration policies`. */
  readonly configuration: string;
  readonly webhook: Webhook;
  /** Whether its service has an endpoint that is ready; undefined where it is called by a URL. */
  readonly isServed: boolean | undefined;
  /** Whether it applies to any namespace with movable pods. */
  readonly isConcerned: boolean;
}

/** Webhooks that are down, and make the API server refuse the writes that they intercept. */
export function deadWebhooks(webhooks: readonly ConfiguredWebhook[]): Finding[] {
  return webhooks.flatMap(({ configuration, webhook, isServed, isConcerned }): Finding[] => {
    const { name, failurePolicy = 'Fail', rules = [], clientConfig } = webhook;
    const refused = WRITES.filter(
      (write) => (isConcerned || write[2] === 'nodes') && rules.some((rule) => covers(rule, write)),
    );
    if (failurePolicy !== 'Fail' || isServed !== false || refused.length === 0) return [];
    const what = refused.map(([operation, , resource]) => `${operation} ${resource}`).join(', ');
    return [
      {
        severity: 'error',
        code: 'dead-webhook',
        objects: [configuration],
        reason: `Webhook ${name} has no ready endpoints, and its failurePolicy is Fail: the API server rejects ${what}`,
        remedy: `Restore Service ${clientConfig.service?.namespace}/${clientConfig.service?.name}, or set failurePolicy to Ignore`,
      },
    ];
  });
}

/** As the API server matches rules: apiserver/pkg/admission/plugin/webhook/predicates/rules/rules.go. */
function covers(
  { operations, apiGroups, resources }: NonNullable<Webhook['rules']>[number],
  [operation, group, resource]: (typeof WRITES)[number],
): boolean {
  const isIn = (list: readonly string[], value: string) => list.includes('*') || list.includes(value);
  const [name, subresource = ''] = resource.split('/');
  const isNamed = resources.some((each) => {
    const [own, sub = ''] = each.split('/');
    return isIn([own], name) && isIn([sub], subresource);
  });
  return isNamed && isIn(operations, operation) && isIn(apiGroups, group);
}
