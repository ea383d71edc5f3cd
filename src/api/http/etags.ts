/**
 * Whether `If-None-Match` or `If-Match` names a tag (RFC 9110 §13.1). Both compare weakly, because a compressing
 * proxy weakens the tag, and our tags are digests of the normal form anyway.
 */
export function matches(condition: string | undefined, tag: string): boolean {
  if (condition === undefined) return false;
  return condition.split(',').some((each) => each.trim() === '*' || each.trim().replace(/^W\//, '') === tag);
}

/**
 * Whether a request's preconditions hold for an existing resource without an ETag, which no specific tag can match
 * (RFC 9110 §13.1.1).
 */
export function holdWithoutTag(headers: Headers): boolean {
  return (headers.get('If-Match') ?? '*').trim() === '*' && headers.get('If-None-Match')?.trim() !== '*';
}
