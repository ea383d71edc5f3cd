import type { Context, Next } from 'hono';
import { planLinks } from '../../events/links.ts';

export const PLAN_REPORT = '/v1/deployments/:name/plans/:id{dpl_\\w+}/report';

/**
 * Sends a person who opens a plan's report in a browser to the plan's page, which can sign in and has the decision.
 * It reads nothing, and so needs no key. Over plain HTTP, browsers mark a navigation only by the second header.
 */
export async function toDecision(context: Context, next: Next): Promise<Response | undefined> {
  const { req } = context;
  const destination = req.header('Sec-Fetch-Dest') ?? (req.header('Upgrade-Insecure-Requests') && 'document');
  if (destination === 'document' && req.header('Authorization') === undefined)
    return context.redirect(planLinks(req.param('name') ?? '', req.param('id') ?? '').pageUrl, 303);
  await next();
  return undefined;
}
