/** A URL without user and password, safe to print or store. Also works on a URL that does not parse. */
export function withoutCredentials(url: string): string {
  return url.replace(/^(\w+:\/\/)?.*@/s, '$1');
}
