/** Paths of a deployment's plan and of its page, report and scores. They are relative, because a server may have several addresses. */
export function planLinks(
  deployment: string,
  plan: string,
): Record<'planUrl' | 'pageUrl' | 'reportUrl' | 'scoresUrl', string> {
  const path = `/deployments/${encodeURIComponent(deployment)}/plans/${plan}`;
  const planUrl = `/v1${path}`;
  return { planUrl, pageUrl: `/#${path}`, reportUrl: `${planUrl}/report`, scoresUrl: `${planUrl}/scores` };
}
