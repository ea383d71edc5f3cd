/** A random ID with a type prefix, such as `job_0b1f6a2c…`. */
export function drawId(prefix: string, { newId }: { newId(): string }): string {
  return `${prefix}_${newId().replaceAll('-', '')}`;
}
