/**
 * A report marks the searches of which it shows only a figure. Such a search ends sooner, and leaves its plan
 * unbalanced. The mark is no public option: the plan echoes it, so `readPlan` refuses that plan.
 */

export interface ForFigure {
  forFigure?: true | undefined;
}

export function forFigure<Request extends { options: object }>(request: Request): Request {
  return { ...request, options: { ...request.options, forFigure: true } };
}

export function isForFigure({ options }: { options?: unknown }): boolean {
  return (options as ForFigure | undefined)?.forFigure === true;
}
