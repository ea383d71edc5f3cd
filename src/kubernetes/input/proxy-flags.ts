/** The flag by which ingress-nginx follows a Service's routing. */
import type { JsonRecord } from '../../input/record.ts';

const TOPOLOGY_FLAG = /^--enable-topology-aware-routing(=true)?$/;

export function isIngressNginx({ image }: JsonRecord): boolean {
  return /ingress-nginx[/-]controller|nginx-ingress-controller/.test(String(image));
}

/** Only that flag, to keep as a container's `args`. Other flags may hold secrets. */
export function routingFlags(container: JsonRecord): string[] {
  const flags = isIngressNginx(container) ? [container['command'], container['args']].flat() : [];
  return flags.map(String).filter((flag) => TOPOLOGY_FLAG.test(flag));
}
