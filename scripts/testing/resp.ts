// Commands and replies as a server or a client decodes them, without a socket.

import * as resp from '../../packages/resp/src/index.ts';
import { textOf } from './bytes.ts';

export function argumentsOf(words: readonly resp.CommandArgument[]): resp.CommandArguments {
  const decoder = new resp.CommandDecoder();
  const args = new resp.CommandArguments();
  decoder.push(resp.encodeCommand(words));
  if (!decoder.next()) throw new Error('no command');
  decoder.moveTo(args);
  return args;
}

export function wordsOf({ buffer, starts, ends, count }: resp.Arguments): string[] {
  return Array.from({ length: count }, (_, i) => textOf(buffer, starts[i], ends[i]));
}

export function repliesIn(bytes: Uint8Array): resp.Reply[] {
  const decoder = new resp.ReplyDecoder();
  decoder.push(bytes);
  const replies: resp.Reply[] = [];
  for (let reply = decoder.next(); reply !== undefined; reply = decoder.next()) replies.push(reply);
  return replies;
}
