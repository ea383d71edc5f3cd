/** Names and phrases as parts of a sentence. */

export function sentence(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
}

/** As many names as fit in the given characters. @param unnamed how many more there are */
export function someOf(names: readonly string[], characters = 120, unnamed = 0): string {
  let length = 0;
  const shown = names.filter((name, i) => {
    length += name.length + 2;
    return i === 0 || length <= characters;
  });
  const rest = names.length - shown.length + unnamed;
  return shown.join(', ') + (rest > 0 ? ` and ${rest} more` : '');
}

/** Views print a headline as it is, so a name in one keeps only the characters that Kubernetes allows. */
export function plain(name: string): string {
  return name.replaceAll(/[^a-z\d ./-]/gi, '?');
}
