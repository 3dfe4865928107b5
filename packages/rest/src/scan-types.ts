// Upstash's SCAN has the option WITHTYPE, which puts its type after each key.

import { typeOptionAt, wordsOf } from './command-rules.ts';
import type { Link, Steps } from './link.ts';
import { ARRAY, ERROR, RespValues } from './resp-values.ts';

/** The arguments of a SCAN without that option; null if it has none. */
export function withoutTypeOption(commands: RespValues, at: number): Uint8Array[] | null {
  const words = wordsOf(commands, at);
  const index = typeOptionAt(words);
  if (index < 0 || words.length < commands.countAt(at)) return null;
  return commands
    .elementsAt(at)
    .toSpliced(index, 1)
    .map((word) => commands.contentAt(word));
}

/** Takes the offset of SCAN's reply, and returns that of the reply with types. */
export function* addTypes(link: Link, scan: number): Steps<number> {
  const { replies } = link;
  if (replies.bytes[scan] === ERROR) return scan;
  const [cursor, list] = replies.elementsAt(scan);
  const keys = replies.elementsAt(list);
  const questions = new RespValues();
  for (const key of keys) questions.addCommand(['TYPE', replies.contentAt(key)]);
  const types = yield* link.exchange(questions.view(), keys.length);
  const error = types.find((type) => replies.bytes[type] === ERROR);
  if (error !== undefined) return error;
  const start = replies.length;
  replies.addHeader(ARRAY, 2);
  replies.addBulk(replies.contentAt(cursor));
  replies.addHeader(ARRAY, 2 * keys.length);
  for (const [i, key] of keys.entries()) {
    replies.addBulk(replies.contentAt(key));
    replies.addBulk(replies.contentAt(types[i]));
  }
  return start;
}
