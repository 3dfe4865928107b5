/** Cuts a text after `lengthMax` characters, and says how many are missing. */
export function shortened(text: string, lengthMax: number): string {
  if (text.length <= lengthMax) return text;
  return `${text.slice(0, lengthMax)}… (${text.length - lengthMax} more characters)`;
}

/** Appends an item, and drops the oldest one beyond the limit. */
export function keepLatest<T>(items: T[], item: T, countMax: number): void {
  if (items.push(item) > countMax) items.shift();
}
