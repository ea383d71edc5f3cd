/**
 * Whether `If-None-Match` or `If-Match` names a tag (RFC 9110 §13.1). The comparison is weak for both: a proxy that compresses the
 * answer weakens its tag, and ours are digests of what is meant, which no spelling changes.
 */
export function matches(condition: string | undefined, tag: string): boolean {
  if (condition === undefined) return false;
  return condition.split(',').some((each) => each.trim() === '*' || each.trim().replace(/^W\//, '') === tag);
}

/**
 * Whether the conditions of a request hold for what exists and has no tag: then none can be the one that the sender has seen, and
 * nothing may be written (RFC 9110 §13.1.1).
 */
export function holdWithoutTag(headers: Headers): boolean {
  return (headers.get('If-Match') ?? '*').trim() === '*' && headers.get('If-None-Match')?.trim() !== '*';
}
