/**
 * **Chunks.** The decoders return the same results however the stream is split, in linear time. They never read a reply again
 * from its start. A long string that is split between chunks is copied once, into a buffer that grows with the bytes that have
 * arrived, not with the announced length.
 *
 * **Validity of bytes.** `CommandDecoder`: arguments are valid until the next call of `next` or `push`. A chunk must not change
 * until `next` has returned false. `ReplyDecoder`: byte strings are views of the chunk, so do not overwrite it while they are
 * in use. Sockets of Node.js provide a new chunk each time. With `strings: true` the chunk may change when `next` has returned
 * undefined. `ReplyWriter.take`: the returned bytes stay unchanged until you call `recycle`. Long output comes in pieces, so
 * call `take` until `length` is 0.
 *
 * **Replies as values.** The type `Reply` has a table of them. `next` returns `undefined` if more bytes are needed; `null` is a
 * reply. Errors are returned as `ReplyError` values, not thrown. A client can throw them: they are instances of `Error`,
 * without a stack trace. Pushes are `Push` values. By default strings are bytes, including the keys of maps, because the fields
 * of a hash can be any bytes. Use `strings: true` if the fields are names. The attributes of a reply are in
 * `decoder.attributes` after `next` has returned it. Attributes of elements inside a reply are skipped.
 *
 * **Text with one byte per character**, which can hold any bytes: `latin1` reads it, and `writeLatin1` and `ReplyWriter.latin1`
 * write it. `useLatin1Codec` has the host convert longer texts, if it is faster at that.
 *
 * **Strings** of 13 or more characters may share up to 1 KiB of memory with other strings of the same chunk. In Node.js this
 * decoder is faster for long ASCII strings:
 *
 * ```js
 * import { isAscii } from 'node:buffer';
 *
 * const { latin1Slice, utf8Slice } = Buffer.prototype;
 * const decodeText = (bytes, start, end) =>
 *   end - start >= 1024 && isAscii(bytes.subarray(start, end))
 *     ? latin1Slice.call(bytes, start, end)
 *     : utf8Slice.call(bytes, start, end);
 * ```
 *
 * A `ProtocolError` has a stable `code`. For commands, its `message` is the text that Redis 7.0 sends after `ERR `. Each
 * character of the message stands for one byte, because it may quote the client; `writer.protocolError(error)` writes it
 * correctly. Every further call of the decoder throws the same error, so close the connection. `decoder.buffered` is the number
 * of bytes that an incomplete command occupies.
 *
 * **RESP2.** With `protocol` 2 the writer uses the forms in which Redis sends newer types to older clients: a map is a flat
 * array, sets and pushes are arrays, booleans are 1 and 0, null is `$-1`, and doubles, big numbers and verbatim texts are
 * strings. Doubles have their shortest form, as in Valkey 9.
 *
 * ## Tests against Redis
 *
 * The tests send about sixty malformed or unusual inputs to redis-server 7.0, before and after authentication, whole and byte
 * by byte, and compare its results and error texts with ours. They do the same with 200 random inline commands and their
 * quoting, the forms of every type, and about 300 doubles.
 *
 * @packageDocumentation
 */

export { readCommands, readReplies } from './async/read-stream.ts';
export { writeBytes } from './bytes.ts';
export { type Arguments, CommandArguments, CommandDecoder } from './command-decoder.ts';
export {
  argumentLength,
  arrayHeaderLength,
  type CommandArgument,
  encodeCommand,
  encodeCommands,
  encodedLength,
  writeArgument,
  writeArrayHeader,
  writeCommand,
} from './encode-command.ts';
export { encodeReply, SimpleString } from './encode-reply.ts';
export { isFinalBuffer } from './final-buffers.ts';
export { formatDouble } from './format-double.ts';
export { isSpace, splitInline } from './inline-command.ts';
export { type Latin1Codec, latin1, useLatin1Codec, writeLatin1 } from './latin1.ts';
export {
  type CommandLimits,
  DEFAULT_COMMAND_LIMITS,
  DEFAULT_REPLY_LIMITS,
  type ReplyLimits,
  UNAUTHENTICATED_COMMAND_LIMITS,
} from './limits.ts';
export { type Login, loginCommands } from './login.ts';
export { ProtocolError, type ProtocolErrorCode } from './protocol-error.ts';
export { Push, type Reply, ReplyError, VerbatimText } from './reply.ts';
export { ReplyDecoder, type ReplyDecoderOptions } from './reply-decoder.ts';
export { ReplyScanner } from './reply-scanner.ts';
export { ReplyWriter } from './reply-writer.ts';
export type { DecodeText } from './text-reader.ts';
