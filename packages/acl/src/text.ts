// Text with one character per byte.

/** Changes only ASCII letters: other characters are parts of UTF-8 sequences. */
export function lowerCase(text: string): string {
  return text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
}

/** Whether the text can be one word of a line: it has no white space, no zero byte, and no character that is not a byte. */
export function isOneWord(text: string): boolean {
  return !/[\0\t-\r \u0100-\uffff]/.test(text);
}
