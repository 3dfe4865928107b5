// Inline commands: lines that a person types into a terminal. The quoting rules are those of Valkey 9.1. In
// double quotes, \n \r \t \b \a \xHH are escapes, and \ before any other byte stands for that byte. In single quotes,
// only \' is an escape. Quoted and unquoted parts without white space between them are one argument.

const SPACE = 0x20;
const TAB = 0x09;
const LF = 0x0a;
const CR = 0x0d;
const DOUBLE_QUOTE = 0x22;
const SINGLE_QUOTE = 0x27;
const BACKSLASH = 0x5c;
const SMALL_X = 0x78;

const ESCAPES: ReadonlyMap<number, number> = new Map([
  [0x6e, LF], // \n
  [0x72, CR], // \r
  [0x74, TAB], // \t
  [0x62, 0x08], // \b
  [0x61, 0x07], // \a
]);

/**
 * Splits a line into arguments. Removes the quotes in place, so it overwrites the line. Returns the start and end of each
 * argument in turn, or undefined if a quote is not closed correctly.
 */
export function splitInline(line: Uint8Array): number[] | undefined {
  const ranges: number[] = [];
  let at = 0;
  for (;;) {
    while (at < line.length && isSpace(line[at])) at++;
    if (at === line.length) return ranges;
    // The output never overtakes the input, because an escape is longer than the byte that it stands for.
    let to = at;
    ranges.push(to);
    for (let open = true; open && at < line.length; ) {
      const byte = line[at];
      if (byte === DOUBLE_QUOTE || byte === SINGLE_QUOTE) {
        const close = byte === DOUBLE_QUOTE ? closeDouble(line, at + 1) : closeSingle(line, at + 1);
        if (close < 0) return undefined;
        to =
          byte === DOUBLE_QUOTE
            ? unescapeDouble(line, at + 1, close, to)
            : unescapeSingle(line, at + 1, close, to);
        at = close + 1;
      } else if (byte === SPACE || byte === TAB || byte === LF || byte === CR) {
        open = false;
      } else {
        line[to++] = byte;
        at++;
      }
    }
    ranges.push(to);
  }
}

/**
 * Whether C's `isspace` takes a byte for white space: a space, tab, LF, vertical tab, form feed or CR. Vertical tab and form feed do not end
 * an argument of an inline command.
 */
export function isSpace(byte: number): boolean {
  return byte === SPACE || (byte >= TAB && byte <= CR);
}

/** Position of the quote that closes the one before `at`, or -1. */
function closeDouble(line: Uint8Array, at: number): number {
  while (at < line.length && line[at] !== DOUBLE_QUOTE) at += line[at] === BACKSLASH ? 2 : 1;
  return at < line.length ? at : -1;
}

function closeSingle(line: Uint8Array, at: number): number {
  while (at < line.length && line[at] !== SINGLE_QUOTE) {
    at += line[at] === BACKSLASH && line[at + 1] === SINGLE_QUOTE ? 2 : 1;
  }
  return at < line.length ? at : -1;
}

/** Writes the unescaped `line[at, end)` to `to`. Returns the end of the result. */
function unescapeDouble(line: Uint8Array, at: number, end: number, to: number): number {
  while (at < end) {
    const byte = line[at];
    if (byte !== BACKSLASH) {
      line[to++] = byte;
      at++;
      continue;
    }
    const high = at + 3 < end && line[at + 1] === SMALL_X ? hexDigit(line[at + 2]) : -1;
    const low = high < 0 ? -1 : hexDigit(line[at + 3]);
    if (low >= 0) {
      line[to++] = high * 16 + low;
      at += 4;
    } else {
      const escaped = line[at + 1];
      line[to++] = ESCAPES.get(escaped) ?? escaped;
      at += 2;
    }
  }
  return to;
}

/** Like {@link unescapeDouble}, for single quotes. */
function unescapeSingle(line: Uint8Array, at: number, end: number, to: number): number {
  while (at < end) {
    if (line[at] === BACKSLASH && line[at + 1] === SINGLE_QUOTE) at++;
    line[to++] = line[at++];
  }
  return to;
}

function hexDigit(byte: number): number {
  if (byte >= 0x30 && byte <= 0x39) return byte - 0x30;
  const letter = byte | 0x20;
  return letter >= 0x61 && letter <= 0x66 ? letter - 0x57 : -1;
}
