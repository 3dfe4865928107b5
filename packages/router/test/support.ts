// What the tests of this package share.

import {
  type Arguments,
  type CommandArgument,
  CommandArguments,
  CommandDecoder,
  encodeCommand,
  type Reply,
  ReplyDecoder,
} from '@slotmesh/resp';
import { askRaw } from '../../../scripts/testing/clients/raw-client.ts';

/** The arguments of a command as a server decodes them. */
export function decoded(...args: readonly CommandArgument[]): Arguments {
  const decoder = new CommandDecoder();
  const command = new CommandArguments();
  decoder.push(encodeCommand(args));
  decoder.next();
  decoder.moveTo(command);
  return command;
}

export const bytesOf = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, 'latin1'));

/** One byte per character, so that it can be compared and printed. */
export const textOf = (bytes: Uint8Array, start = 0, end: number = bytes.length): string =>
  Buffer.from(bytes.subarray(start, end)).toString('latin1');

/** The value of a complete reply. */
export function valueIn(reply: string): Reply {
  const decoder = new ReplyDecoder();
  decoder.push(bytesOf(reply));
  return decoder.next() as Reply;
}

/** Sends a command. Returns its reply as text. */
export async function ask(port: number, ...args: readonly string[]): Promise<string> {
  return (await askRaw(port, encodeCommand(args)))[0];
}
