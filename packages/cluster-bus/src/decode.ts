// Hot path: per packet. One whole frame to a message.
//
// Bytes without a meaning are not looked at, as the servers do not either: reserved ones, what
// follows the NUL of a text, counts that do not count anything (gossip of a FAIL, extensions
// without the flag EXT_DATA). All others decide: either the message says what they say, or the
// frame is refused.

import { SlotSet } from '@slotmesh/crc16-slots';
import { checkBytes } from '@slotmesh/crc16-slots/internal';
import { BusDecodeError } from './errors.ts';
import { hostField, idField } from './fields.ts';
import { badShortFrame, judgeFrame, wrongLength } from './frame.ts';
import {
  GOSSIP_BYTES,
  Gossip,
  HEADER_BYTES,
  Header,
  ID_BYTES,
  LIGHT_BIT,
  LIGHT_HEADER_BYTES,
  MessageType,
  MODULE_ID_BYTES,
  MODULE_PREFIX_BYTES,
  NUMBERED_COUNT,
  PREFIX_BYTES,
  PUBLISH_PREFIX_BYTES,
} from './layout.ts';
import { type BusLimits, busLimitsOf, DEFAULT_BUS_LIMITS } from './limits.ts';
import {
  type BareMessage,
  type BusHeader,
  type BusMessage,
  type GossipEntry,
  MessageFlag,
  type ModuleMessage,
  type PingExtension,
  type PingMessage,
  type PublishMessage,
} from './message.ts';
import { copyBytes, readU64 } from './numbers.ts';
import { readExtensions } from './ping-extensions.ts';
import { isShortType } from './short/layout.ts';
import type { SlotMemory } from './slot-memory.ts';

/** A complete frame that {@link judgeFrame} let pass. */
export interface Frame {
  readonly bytes: Uint8Array;
  /** The same memory as `bytes`. */
  readonly view: DataView;
  readonly start: number;
  readonly end: number;
  /** The slots that earlier frames of the stream claimed; null where there is no stream. */
  readonly memory: SlotMemory | null;
  /**
   * Whether payloads may be views into `bytes`, which nobody else will write to; else they are
   * copied.
   */
  readonly owned: boolean;
}

/**
 * Decodes one message; `bytes` is all of it and nothing else. The message owns its memory: `bytes`
 * may be used again.
 * @throws BusDecodeError and nothing else, whatever the bytes
 */
export function decodeBusMessage(
  bytes: Uint8Array,
  limits: BusLimits = DEFAULT_BUS_LIMITS,
): BusMessage {
  checkBytes(bytes, 'a message');
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (bytes.length < PREFIX_BYTES) {
    throw new BusDecodeError('BUS_BAD_LENGTH', `${bytes.length} bytes are less than any message`);
  }
  // `frames.map(decodeBusMessage)` passes an index.
  const length = judgeFrame(
    view,
    0,
    typeof limits === 'number' ? DEFAULT_BUS_LIMITS : busLimitsOf(limits),
  );
  if (length !== bytes.length) {
    throw new BusDecodeError(
      'BUS_BAD_LENGTH',
      `a message of ${length} bytes, but ${bytes.length} were given`,
    );
  }
  if (isShortType(view.getUint16(Header.type))) throw badShortFrame('only a BusDecoder reads it');
  return decodeFrame({ bytes, view, start: 0, end: length, memory: null, owned: false });
}

/** @throws BusDecodeError that drops the packet, or `BUS_OUT_OF_MEMORY` */
export function decodeFrame(frame: Frame): BusMessage {
  const { view, start } = frame;
  const typeField = view.getUint16(start + Header.type);
  const type = typeField & ~LIGHT_BIT;
  const header = typeField >= LIGHT_BIT ? null : readHeader(frame);
  if (type === MessageType.publish || type === MessageType.publishShard)
    return readPublish(frame, type, header);
  // judgeFrame lets no other type have a light header.
  if (header === null) return readModule(frame, null, start + LIGHT_HEADER_BYTES);
  if (type <= MessageType.meet) return readPing(frame, type, header);
  return readBody(frame, type, header, start + HEADER_BYTES);
}

/** Any message but PING, PONG, MEET and published ones. Its body begins at `body`, and has a length that fits the type. */
export function readBody(frame: Frame, type: number, header: BusHeader, body: number): BusMessage {
  const { bytes, view } = frame;
  switch (type) {
    case MessageType.module:
      return readModule(frame, header, body);
    case MessageType.fail:
      return { kind: 'fail', header, node: idField.read(view, bytes, body) };
    case MessageType.failoverAuthRequest:
    case MessageType.failoverAuthAck:
    case MessageType.manualFailoverStart:
      return { kind: BARE_KINDS[type], header };
    case MessageType.update:
      return {
        kind: 'update',
        header,
        configEpoch: readU64(view, body, 'the config epoch of an update'),
        node: idField.read(view, bytes, body + 8),
        slots: SlotSet.fromBitmap(bytes, body + 8 + ID_BYTES),
      };
    case MessageType.failoverAuthNack:
      return {
        kind: 'failoverAuthNack',
        header,
        epoch: readU64(view, body, 'the epoch of a refused request'),
        reason: bytes[body + 8],
      };
    default:
      return { kind: 'unknown', header, type, body: take(frame, body, frame.end) };
  }
}

const BARE_KINDS: { readonly [type: number]: BareMessage['kind'] } = {
  [MessageType.failoverAuthRequest]: 'failoverAuthRequest',
  [MessageType.failoverAuthAck]: 'failoverAuthAck',
  [MessageType.manualFailoverStart]: 'manualFailoverStart',
};

function readHeader({ bytes, view, start, memory }: Frame): BusHeader {
  const clusterState = readClusterState(bytes[start + Header.state]);
  return {
    sender: idField.read(view, bytes, start + Header.sender),
    currentEpoch: readU64(view, start + Header.currentEpoch, 'the current epoch'),
    configEpoch: readU64(view, start + Header.configEpoch, 'the config epoch'),
    offset: readU64(view, start + Header.offset, 'the replication offset'),
    slots:
      memory === null
        ? SlotSet.fromBitmap(bytes, start + Header.slots)
        : memory.read(view, bytes, start + Header.slots),
    replicaOf: readOptionalId(view, bytes, start + Header.replicaOf),
    host: readHost(view, bytes, start + Header.host),
    port: view.getUint16(start + Header.port),
    altPort: view.getUint16(start + Header.altPort),
    busPort: view.getUint16(start + Header.busPort),
    flags: view.getUint16(start + Header.flags),
    clusterState,
    messageFlags:
      bytes[start + Header.messageFlags] | (bytes[start + Header.messageFlags + 1] << 8),
  };
}

export function readClusterState(state: number): BusHeader['clusterState'] {
  if (state > 1) {
    throw new BusDecodeError('BUS_BAD_STATE', `cluster state ${state} is neither ok nor fail`);
  }
  return state === 0 ? 'ok' : 'fail';
}

export function readOptionalId(view: DataView, bytes: Uint8Array, offset: number): string | null {
  return isZero(view, offset) ? null : idField.read(view, bytes, offset);
}

/** Whether the 40 bytes of an id are all zero. */
function isZero(view: DataView, offset: number): boolean {
  for (let i = 0; i < ID_BYTES; i += 4) if (view.getInt32(offset + i) !== 0) return false;
  return true;
}

/** A host; most headers have none, and that needs no look into the memory. */
export function readHost(view: DataView, bytes: Uint8Array, offset: number): string {
  return bytes[offset] === 0 ? '' : hostField.read(view, bytes, offset);
}

function readPing(frame: Frame, type: number, header: BusHeader): PingMessage {
  const { bytes, view, start, end } = frame;
  // judgeFrame made sure that the entries fit.
  const gossip = readGossip(frame, start + HEADER_BYTES);
  const gossipEnd = start + HEADER_BYTES + GOSSIP_BYTES * gossip.length;
  let extensions: readonly PingExtension[] = NO_EXTENSIONS;
  if ((header.messageFlags & MessageFlag.extensionData) !== 0) {
    const extensionCount = view.getUint16(start + Header.extensions);
    extensions = readExtensions(view, bytes, gossipEnd, end, extensionCount);
  } else if (gossipEnd !== end) {
    throw wrongLength(type, end - start - HEADER_BYTES);
  }
  return { kind: pingKindOf(type), header, gossip, extensions };
}

export function pingKindOf(type: number): PingMessage['kind'] {
  return type === MessageType.ping ? 'ping' : type === MessageType.pong ? 'pong' : 'meet';
}

export function readGossip({ bytes, view, start }: Frame, body: number): GossipEntry[] {
  const count = view.getUint16(start + Header.count);
  const gossip: GossipEntry[] = new Array(count);
  for (let i = 0; i < count; i++) gossip[i] = readGossipEntry(view, bytes, body + GOSSIP_BYTES * i);
  return gossip;
}

export const NO_EXTENSIONS: readonly PingExtension[] = Object.freeze([]);

function readGossipEntry(view: DataView, bytes: Uint8Array, offset: number): GossipEntry {
  return {
    node: idField.read(view, bytes, offset + Gossip.node),
    flags: view.getUint16(offset + Gossip.flags),
    pingSentS: view.getUint32(offset + Gossip.pingSent),
    pongReceivedS: view.getUint32(offset + Gossip.pongReceived),
    host: readHost(view, bytes, offset + Gossip.host),
    port: view.getUint16(offset + Gossip.port),
    altPort: view.getUint16(offset + Gossip.altPort),
    busPort: view.getUint16(offset + Gossip.busPort),
  };
}

function readPublish(frame: Frame, type: number, header: BusHeader | null): PublishMessage {
  const { view, start, end } = frame;
  const body = start + (header === null ? LIGHT_HEADER_BYTES : HEADER_BYTES);
  const channelStart = body + PUBLISH_PREFIX_BYTES;
  // As plain numbers: two 32-bit lengths may add up to more than 32 bits.
  const channelEnd = channelStart + view.getUint32(body);
  if (channelEnd + view.getUint32(body + 4) !== end) throw wrongLength(type, end - body);
  const message: PublishMessage = {
    kind: type === MessageType.publish ? 'publish' : 'publishShard',
    header,
    channel: take(frame, channelStart, channelEnd),
    message: take(frame, channelEnd, end),
  };
  const isNumbered = view.getUint16(start + Header.count) === NUMBERED_COUNT;
  return isNumbered ? { ...message, isNumbered } : message;
}

function readModule(frame: Frame, header: BusHeader | null, body: number): ModuleMessage {
  const { bytes, view, end } = frame;
  const payload = body + MODULE_PREFIX_BYTES;
  if (payload + view.getUint32(body + MODULE_ID_BYTES) !== end) {
    throw wrongLength(MessageType.module, end - body);
  }
  return {
    kind: 'module',
    header,
    moduleId: take(frame, body, body + MODULE_ID_BYTES),
    type: bytes[payload - 1],
    payload: take(frame, payload, end),
  };
}

function take({ bytes, owned }: Frame, start: number, end: number): Uint8Array {
  return owned ? bytes.subarray(start, end) : copyBytes(bytes, start, end);
}
