/**
 * `decodeBusMessage(bytes)` decodes a single message. A header of `null` (PUBLISH and MODULE only) is the light header.
 *
 * ## What to expect
 *
 * - **Any input is safe.** Any bytes give a message or a `BusDecodeError`, in time linear in their number. `closesLink` tells whether the
 *   framing is lost (bad signature, a length below the header or above the maximum) or just this packet is dropped: the decoder
 *   then continues after it.
 * - **Round trips are exact.** A message encodes to the bytes it came from, except for bytes that receivers ignore, which are written as zero:
 *   reserved bytes, what follows the NUL of a host or a padded extension, unused counts (gossip of a FAIL,
 *   extensions without their flag). Unknown extensions and types keep all their bytes.
 * - **Stricter than the servers.** Refused are: extensions shorter than 8 bytes, not a multiple of 8, past the end, or not of
 *   the length their content needs; gossip that does not fit; texts without NUL; hosts and addresses with white space or
 *   control characters (they would forge lines of CLUSTER NODES); ids other than 40 of `a-z0-9`, in a header as in a gossip
 *   entry; 64-bit numbers above 2^53 - 1. One such field drops its whole packet.
 * - **Node names and zones** are free text, as in the servers. They end at their first NUL, and bytes that are not UTF-8 are
 *   read as U+FFFD.
 * - **Extension 4** is a client's IPv4 address to Valkey and a secret to Redis 8. The decoder decides by its shape: 40 bytes are the
 *   secret unless they read exactly like a padded text.
 * - **Short frames.** A slotmesh node sends them to a peer whose headers have `MessageFlag.shortFrames`. They leave out what the link has
 *   carried before, so only a `BusDecoder` reads them. It returns the whole message. A damaged one closes the link.
 * - **Ownership.** Messages own their memory; a chunk may be overwritten once `next()` has returned undefined. Headers of one
 *   stream share the `SlotSet` for as long as its bits do not change, so an unchanged claim is the same object.
 *
 * @packageDocumentation
 */

export { readBusMessages } from './async/read-bus-messages.ts';
export { decodeBusMessage } from './decode.ts';
export { BusDecoder } from './decoder.ts';
export { encodeBusMessage } from './encode.ts';
export {
  BusDecodeError,
  type BusDecodeErrorCode,
  BusEncodeError,
  type BusEncodeErrorCode,
} from './errors.ts';
export { flagNames } from './flag-names.ts';
export { MessageType } from './layout.ts';
export { busMessageBytes } from './length.ts';
export { type BusLimits, DEFAULT_BUS_LIMITS } from './limits.ts';
export {
  type BareMessage,
  type BusHeader,
  type BusMessage,
  type FailMessage,
  type FailoverAuthNackMessage,
  type GossipEntry,
  MessageFlag,
  type ModuleMessage,
  NodeFlag,
  type PingExtension,
  type PingMessage,
  type PublishMessage,
  type UnknownMessage,
  type UpdateMessage,
} from './message.ts';
