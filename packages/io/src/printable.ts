// Keys, values and error replies may hold any characters. A terminal would execute the control characters among them.

/** Control characters other than a tab or a line end, and the marks that reverse the direction of text. */
const CONTROLS = /(?!\t|\r?\n)[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu;

/**
 * Replaces control characters by escapes such as `\x1b` and `\u009b`. Tabs and line ends stay. The output of `JSON.stringify`
 * keeps its meaning.
 */
export function printable(text: string): string {
  return text.replace(CONTROLS, (character) => {
    const code = character.charCodeAt(0);
    const hex = code.toString(16);
    return code < 0x20 ? `\\x${hex.padStart(2, '0')}` : `\\u${hex.padStart(4, '0')}`;
  });
}
