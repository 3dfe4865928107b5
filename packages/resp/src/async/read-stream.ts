// The decoders as async iterators, for programs that read a socket or a file.

import { isOn } from '../argument-types.ts';
import { CommandDecoder } from '../command-decoder.ts';
import type { CommandLimits } from '../limits.ts';
import { ProtocolError } from '../protocol-error.ts';
import type { Reply } from '../reply.ts';
import { ReplyDecoder, type ReplyDecoderOptions } from '../reply-decoder.ts';

/**
 * Reads the commands of a client: `for await (const [name, ...args] of readCommands(socket))`. The arguments are copies, so
 * you can keep them. They are bytes, or with `strings: true` UTF-8 text.
 * @throws ProtocolError if the stream violates the protocol or ends inside a command; with `strings`, also if an argument is not UTF-8
 */
export function readCommands(
  source: AsyncIterable<Uint8Array> | Iterable<Uint8Array> | Uint8Array,
  options: { readonly strings: true; readonly limits?: CommandLimits },
): AsyncGenerator<[string, ...string[]], void, undefined>;
export function readCommands(
  source: AsyncIterable<Uint8Array> | Iterable<Uint8Array> | Uint8Array,
  options?: { readonly strings?: false; readonly limits?: CommandLimits },
): AsyncGenerator<[Uint8Array, ...Uint8Array[]], void, undefined>;
export async function* readCommands(
  source: AsyncIterable<Uint8Array> | Iterable<Uint8Array> | Uint8Array,
  options: { readonly strings?: boolean; readonly limits?: CommandLimits } = {},
): AsyncGenerator<(string | Uint8Array)[], void, undefined> {
  const decoder = new CommandDecoder(options.limits);
  const convert = isOn('strings', options.strings)
    ? strictText()
    : (bytes: Uint8Array) => new Uint8Array(bytes);
  for await (const chunk of ArrayBuffer.isView(source) ? [source] : source) {
    decoder.push(chunk);
    while (decoder.next()) {
      const { count, buffer, starts, ends } = decoder;
      yield Array.from({ length: count }, (_, i) => convert(buffer.subarray(starts[i], ends[i])));
    }
  }
  if (decoder.buffered > 0) throw truncated('command');
}

/**
 * Reads the replies and pushes of a server: `for await (const reply of readReplies(socket))`. An error reply is a value, and
 * does not end the loop. Byte strings may be views of the source's chunks, so the source must not reuse a chunk.
 * @throws ProtocolError if the stream violates the protocol or ends inside a reply
 */
export async function* readReplies(
  source: AsyncIterable<Uint8Array> | Iterable<Uint8Array> | Uint8Array,
  options: ReplyDecoderOptions = {},
): AsyncGenerator<Reply, void, undefined> {
  const decoder = new ReplyDecoder(options);
  for await (const chunk of ArrayBuffer.isView(source) ? [source] : source) {
    decoder.push(chunk);
    for (let reply = decoder.next(); reply !== undefined; reply = decoder.next()) yield reply;
  }
  if (decoder.isInsideReply) throw truncated('reply');
}

/** Refuses invalid UTF-8, because replacing it would turn different keys into one. */
function strictText(): (bytes: Uint8Array) => string {
  const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
  return (bytes) => {
    try {
      return decoder.decode(bytes);
    } catch {
      throw new ProtocolError('INVALID_VALUE', 'Protocol error: an argument is not UTF-8');
    }
  };
}

function truncated(what: string): ProtocolError {
  return new ProtocolError('TRUNCATED', `Protocol error: the stream ends inside a ${what}`);
}
