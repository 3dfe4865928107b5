// Keeps passwords out of messages. A message quotes mistyped input, so no parser can say where its password is. These rules hide too much
// rather than too little.

/** In each, the first group precedes the password, the second is the password, and the third follows it. */
const PLACES: readonly RegExp[] = [
  // `?password=`, `--requirepass `, and their misspellings.
  /((?:(?:pas{1,3}(?:w\w*)?|pwd|auth|secret|token)["']?[=\s]|\brequire\w*["']?[=:\s]|[\s"']-a["']?\s)\s*)(.+)()/is,
  /(?<=^(?:[a-z]+:\/\/|(?![a-z]+:\/\/)))()(.*)(@)/is,
  // An unquoted & or ; in the password makes the shell cut the URL before its @.
  /(?<=:\/\/[^:[@]*)(:)(?!\d{1,5}(?:\/\d*)?$)([^@]+)()$/s,
  // HOST:PORT:PASSWORD
  /(?<=^[^:[]+)(:\d+[:;\s])([^:]+)()$/s,
];

/** A word of the command line as an error may quote it. */
export function withoutPassword(text: string): string {
  return PLACES.reduce((shown, place) => shown.replace(place, '$1***$3'), text);
}

/** Hides the passwords in the words of a command line, wherever a message quotes such a word, also as part of a path. */
export function withoutPasswordsOf(words: readonly string[], message: string): string {
  const values = words.map((word) => word.replace(/^--[\w-]+=/, ''));
  let shown = message;
  for (let value of values.filter((one) => !/^(\.{0,2}\/|\w:\\)[^:]*$/.test(one))) {
    for (const place of PLACES) {
      const [found, before, password, after] = place.exec(value) ?? [];
      if (found === undefined || password === '') continue;
      value = value.replace(place, '$1***$3');
      for (const form of [found, found.replace(/\/+/g, '/'), found.trim()]) {
        shown = shown.replaceAll(form, () => `${before}***${after}`);
      }
    }
  }
  return shown;
}
