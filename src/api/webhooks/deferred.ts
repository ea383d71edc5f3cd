/** Gives a deferred alert its plan after the cool-down, because many senders do not repeat an alert. */
import type { TenantStore } from '../../store/tenant-store.ts';
import { unansweredDeliveries } from '../../store/webhook-deliveries.ts';
import type { Alert } from '../../webhooks/alert.ts';
import type { Service } from '../service.ts';
import { DUPLICATE_WINDOW_MS, deliver, foresee } from './deliver.ts';

type DeferredAlert = Awaited<ReturnType<typeof unansweredDeliveries>>[number];

/** At most one for each endpoint. */
export function deferredAlerts(db: D1Database, now: number): Promise<DeferredAlert[]> {
  return unansweredDeliveries(db, now, now - DUPLICATE_WINDOW_MS);
}

/** May start a job. The caller must then wake the dispatcher. */
export async function answerDeferredAlert(
  store: TenantStore,
  service: Service,
  { endpoint, delivery }: DeferredAlert,
): Promise<void> {
  const alert: Alert = JSON.parse(delivery.alert);
  // The incident may be over, the snapshot too old, or a job may have just begun.
  const { asked } = await foresee(store, endpoint, alert, service.now());
  if (asked) await deliver(store, endpoint, alert, service, delivery.id);
}
