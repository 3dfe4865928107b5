// Hot path: per packet. One message to the bytes of its frame: the length is known before anything
// is written, so each frame is written once, into memory of its exact size. Reserved bytes are
// zero.
//
// A message that the wire has no form for is the caller's mistake: nothing is cut or rounded to
// make it fit.

import { checkBytes } from '@slotmesh/crc16-slots/internal';
import { BusEncodeError } from './errors.ts';
import { hostField, idField } from './fields.ts';
import {
  AUTH_NACK_BYTES,
  FAIL_BYTES,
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
  PUBLISH_PREFIX_BYTES,
  SIGNATURE,
  TYPE_MAX,
  UNKNOWN_TYPE_MIN,
  UPDATE_BYTES,
  VERSION,
} from './layout.ts';
import {
  type BusHeader,
  type BusMessage,
  type GossipEntry,
  MessageFlag,
  type ModuleMessage,
  type PingMessage,
  type PublishMessage,
  type UnknownMessage,
  type UpdateMessage,
} from './message.ts';
import { checkNumber, U8_MAX, U16_MAX, U32_MAX, writeU16, writeU32, writeU64 } from './numbers.ts';
import { prepareExtension, writeExtension } from './ping-extensions.ts';

/** A frame under construction: zeroed memory of its exact length. */
export interface Frame {
  readonly bytes: Uint8Array;
  readonly view: DataView;
}

/** Allocates a frame and writes its header. The body is its last `bodyBytes` bytes. */
type Begin = (
  type: number,
  header: BusHeader | null,
  bodyBytes: number,
  extensionCount: number,
) => Frame;

/**
 * Encodes a message; the bytes are the caller's.
 * @throws BusEncodeError
 */
export function encodeBusMessage(message: BusMessage): Uint8Array {
  return encodeFrame(message, beginStandard);
}

/** @throws BusEncodeError */
export function encodeFrame(message: BusMessage, begin: Begin): Uint8Array {
  switch (message.kind) {
    case 'ping':
    case 'pong':
    case 'meet':
      return encodePing(message, begin);
    case 'fail': {
      const { bytes, view } = begin(MessageType.fail, message.header, FAIL_BYTES, 0);
      idField.write(view, bytes.length - FAIL_BYTES, message.node);
      return bytes;
    }
    case 'publish':
    case 'publishShard':
      return encodePublish(message, begin);
    case 'failoverAuthRequest':
    case 'failoverAuthAck':
    case 'manualFailoverStart':
      return begin(MessageType[message.kind], message.header, 0, 0).bytes;
    case 'update':
      return encodeUpdate(message, begin);
    case 'module':
      return encodeModule(message, begin);
    case 'failoverAuthNack': {
      const { header, epoch, reason } = message;
      const { bytes, view } = begin(MessageType.failoverAuthNack, header, AUTH_NACK_BYTES, 0);
      const body = bytes.length - AUTH_NACK_BYTES;
      writeU64(view, body, epoch, 'epoch');
      bytes[body + 8] = checkNumber(reason, U8_MAX, 'reason');
      return bytes;
    }
    case 'unknown':
      return encodeUnknown(message, begin);
    default:
      return unknownKind(message);
  }
}

/** Writes the full header, or the light one where `header` is null. */
const beginStandard: Begin = (type, header, bodyBytes, extensionCount) => {
  if (header === null) return newFrame(type | LIGHT_BIT, LIGHT_HEADER_BYTES + bodyBytes);
  const frame = newFrame(type, HEADER_BYTES + bodyBytes);
  writeHeader(frame.bytes, frame.view, header ?? refuse('header', 'an object'));
  frame.view.setUint16(Header.extensions, extensionCount);
  return frame;
};

/** Allocates a frame, and writes the fields that all frames have. */
export function newFrame(typeField: number, length: number): Frame {
  if (length > U32_MAX) {
    throw new BusEncodeError('BUS_TOO_LONG', `a frame of ${length} bytes; the wire ends at 2^32`);
  }
  const bytes = new Uint8Array(length);
  const view = new DataView(bytes.buffer);
  view.setUint32(Header.signature, SIGNATURE);
  view.setUint32(Header.length, length);
  view.setUint16(Header.version, VERSION);
  view.setUint16(Header.type, typeField);
  return { bytes, view };
}

function writeHeader(bytes: Uint8Array, view: DataView, header: BusHeader): void {
  writeU16(view, Header.port, header.port, 'port');
  writeU64(view, Header.currentEpoch, header.currentEpoch, 'currentEpoch');
  writeU64(view, Header.configEpoch, header.configEpoch, 'configEpoch');
  writeU64(view, Header.offset, header.offset, 'offset');
  idField.write(view, Header.sender, header.sender);
  bytes.set(header.slots?.bitmap ?? refuse('header.slots', 'a SlotSet'), Header.slots);
  if (header.replicaOf !== null) idField.write(view, Header.replicaOf, header.replicaOf);
  if (header.host !== '') hostField.write(view, Header.host, header.host);
  writeU16(view, Header.altPort, header.altPort, 'altPort');
  writeU16(view, Header.busPort, header.busPort, 'busPort');
  writeU16(view, Header.flags, header.flags, 'flags');
  bytes[Header.state] = header.clusterState === 'ok' ? 0 : 1;
  const messageFlags = checkNumber(header.messageFlags, U16_MAX, 'messageFlags');
  bytes[Header.messageFlags] = messageFlags & 0xff;
  bytes[Header.messageFlags + 1] = messageFlags >> 8;
}

function encodePing({ kind, header, gossip, extensions }: PingMessage, begin: Begin): Uint8Array {
  checkCount(gossip?.length ?? refuse('gossip', 'an array'), 'gossip entries');
  checkCount(extensions?.length ?? refuse('extensions', 'an array'), 'extensions');
  if (extensions.length > 0 && (header.messageFlags & MessageFlag.extensionData) === 0) {
    throw new BusEncodeError(
      'BUS_BAD_EXTENSION',
      'extensions need MessageFlag.extensionData in messageFlags: peers drop the packet without',
    );
  }
  const prepared = extensions.map(prepareExtension);
  const extensionBytes = prepared.reduce((sum, { length }) => sum + length, 0);
  const gossipBytes = GOSSIP_BYTES * gossip.length;
  const bodyBytes = gossipBytes + extensionBytes;
  const { bytes, view } = begin(MessageType[kind], header, bodyBytes, extensions.length);
  const body = bytes.length - bodyBytes;
  view.setUint16(Header.count, gossip.length);
  for (let i = 0; i < gossip.length; i++) {
    writeGossipEntry(view, body + GOSSIP_BYTES * i, gossip[i]);
  }
  let offset = body + gossipBytes;
  for (const extension of prepared) {
    writeExtension(view, bytes, offset, extension);
    offset += extension.length;
  }
  return bytes;
}

function writeGossipEntry(view: DataView, offset: number, entry: GossipEntry): void {
  idField.write(view, offset + Gossip.node, entry.node);
  writeU32(view, offset + Gossip.pingSent, entry.pingSentS, 'pingSentS');
  writeU32(view, offset + Gossip.pongReceived, entry.pongReceivedS, 'pongReceivedS');
  if (entry.host !== '') hostField.write(view, offset + Gossip.host, entry.host);
  writeU16(view, offset + Gossip.port, entry.port, 'port');
  writeU16(view, offset + Gossip.busPort, entry.busPort, 'busPort');
  writeU16(view, offset + Gossip.flags, entry.flags, 'flags');
  writeU16(view, offset + Gossip.altPort, entry.altPort, 'altPort');
}

function encodePublish(
  { kind, header, channel, message, isNumbered }: PublishMessage,
  begin: Begin,
): Uint8Array {
  checkBytes(channel, 'a channel');
  checkBytes(message, 'a published message');
  const bodyBytes = PUBLISH_PREFIX_BYTES + channel.length + message.length;
  const { bytes, view } = begin(MessageType[kind], header, bodyBytes, 0);
  const body = bytes.length - bodyBytes;
  if (isNumbered) view.setUint16(Header.count, NUMBERED_COUNT);
  view.setUint32(body, channel.length);
  view.setUint32(body + 4, message.length);
  bytes.set(channel, body + PUBLISH_PREFIX_BYTES);
  bytes.set(message, body + PUBLISH_PREFIX_BYTES + channel.length);
  return bytes;
}

function encodeUpdate(
  { header, configEpoch, node, slots }: UpdateMessage,
  begin: Begin,
): Uint8Array {
  const { bytes, view } = begin(MessageType.update, header, UPDATE_BYTES, 0);
  const body = bytes.length - UPDATE_BYTES;
  writeU64(view, body, configEpoch, 'configEpoch');
  idField.write(view, body + 8, node);
  bytes.set(slots?.bitmap ?? refuse('slots', 'a SlotSet'), body + 8 + ID_BYTES);
  return bytes;
}

function encodeModule(
  { header, moduleId, type, payload }: ModuleMessage,
  begin: Begin,
): Uint8Array {
  checkBytes(moduleId, 'a module id');
  checkBytes(payload, 'the payload of a module');
  if (moduleId.length !== MODULE_ID_BYTES) {
    throw new BusEncodeError(
      'BUS_BAD_ID',
      `a module id of ${moduleId.length} bytes, not ${MODULE_ID_BYTES}`,
    );
  }
  const bodyBytes = MODULE_PREFIX_BYTES + payload.length;
  const { bytes, view } = begin(MessageType.module, header, bodyBytes, 0);
  const body = bytes.length - bodyBytes;
  bytes.set(moduleId, body);
  view.setUint32(body + MODULE_ID_BYTES, payload.length);
  bytes[body + MODULE_ID_BYTES + 4] = checkNumber(type, U8_MAX, 'type');
  bytes.set(payload, body + MODULE_PREFIX_BYTES);
  return bytes;
}

function encodeUnknown({ header, type, body }: UnknownMessage, begin: Begin): Uint8Array {
  if (type < UNKNOWN_TYPE_MIN) {
    throw new BusEncodeError('BUS_BAD_NUMBER', `type ${type} is known; it has a kind of its own`);
  }
  const { bytes } = begin(checkNumber(type, TYPE_MAX, 'type'), header, body.length, 0);
  bytes.set(body, HEADER_BYTES);
  return bytes;
}

function checkCount(count: number, what: string): void {
  if (count > U16_MAX) {
    throw new BusEncodeError('BUS_TOO_LONG', `${count} ${what}; a message holds ${U16_MAX}`);
  }
}

function refuse(field: string, expected: string): never {
  throw new BusEncodeError('BUS_BAD_MESSAGE', `${field} must be ${expected}`);
}

function unknownKind(message: never): never {
  const { kind } = message as BusMessage;
  throw new BusEncodeError('BUS_BAD_MESSAGE', `no message is of kind ${JSON.stringify(kind)}`);
}
