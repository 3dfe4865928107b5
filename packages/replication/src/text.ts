// Text of commands and replies: one character for each byte, because nothing promises that a peer sends UTF-8.

import { type Arguments, latin1 } from '@slotmesh/resp';
import { latin1Bytes } from '@slotmesh/resp/internal';

/** Argument `i` as text. */
export function argumentText(args: Arguments, i: number): string {
  return latin1(args.buffer, args.starts[i], args.ends[i]);
}

/** Parses an integer as Redis does: no blanks, plus sign or leading zeros. Undefined if the text is none. */
export function parseInteger(text: string): number | undefined {
  if (!/^(0|-?[1-9]\d{0,18})$/.test(text)) return undefined;
  const exact = BigInt(text);
  if (exact !== BigInt.asIntN(64, exact)) return undefined;
  return Number(exact);
}

/** An error reply. A text that begins with a dash brings its own code; a line break would end the reply early. */
export function errorReply(text: string): Uint8Array {
  const line = text.replace(/[\r\n]/g, ' ');
  return latin1Bytes(line.startsWith('-') ? `${line}\r\n` : `-ERR ${line}\r\n`);
}
