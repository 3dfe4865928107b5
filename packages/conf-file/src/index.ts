/**
 * Reading a file takes three steps: `decodeText` turns bytes into text, `statementsOf` gives its lines without comments, and
 * `argumentsOf` or `settingOf` splits one line. What a name means is up to the caller.
 *
 * - Encodings: UTF-8, and UTF-16 in both byte orders, each with or without a BOM. A comment may have any 8-bit encoding.
 * - A line ends with LF, CRLF or CR. A comment is a line that starts with `#`.
 * - What could be read in two ways is refused with a `LineError`, which names the cause and the way out.
 * - Time and memory grow linearly with the input.
 *
 * @packageDocumentation
 */

export { quoteArgument, quoteIfNeeded, splitArguments } from './arguments.ts';
export { decodeText, encodeText } from './encoding.ts';
export { CONF_FILE_BYTES_MAX, type Line, linesOf, statementsOf } from './lines.ts';
export { argumentsOf, LineError, settingOf, syntaxAdvice } from './statement.ts';
