/** Text that Slack and Mattermost both show as it is. Slack reads its own markup, and Mattermost reads Markdown. */

/** Slack reads `<…>` even in a code span, and Mattermost decodes no entities there. A zero-width space ends a mention. */
const LOOK_ALIKES: Readonly<Record<string, string>> = {
  '`': "'",
  '<': '‹',
  '>': '›',
  '&': '＆',
  '@': '@\u200b',
};

/**
 * A code span, for any text that may hold a name. Outside one, Mattermost notifies people of their first names and
 * keywords, even without `@`.
 */
export function quoted(text: string): string {
  const line = text.replace(/[\s\p{Cc}]+/gu, ' ').trim() || ' ';
  return `\`${line.replace(/[`<>&@]/g, (character) => LOOK_ALIKES[character])}\``;
}
