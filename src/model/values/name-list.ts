/** The items of a list that has no spaces within them. PowerShell turns the commas of an unquoted list into spaces. */
export function nameList(text: string): string[] {
  return text.trim().split(/\s*,\s*|\s+/);
}
