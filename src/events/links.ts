/** Paths of a deployment's plan and of its report and scores. They are relative, because a server may have several addresses. */
export function planLinks(
  deployment: string,
  plan: string,
): Record<'planUrl' | 'reportUrl' | 'scoresUrl', string> {
  const planUrl = `/v1/deployments/${encodeURIComponent(deployment)}/plans/${plan}`;
  return { planUrl, reportUrl: `${planUrl}/report`, scoresUrl: `${planUrl}/scores` };
}
