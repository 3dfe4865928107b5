// Hot path: per packet. Writes the short frames of one direction of a link.

import type { SlotRange } from '@slotmesh/crc16-slots';
import { encodeFrame, type Frame, newFrame } from '../encode.ts';
import { hostField, idField } from '../fields.ts';
import {
  BITMAP_BYTES,
  HEADER_BYTES,
  HOST_BYTES,
  ID_BYTES,
  MessageType,
  PREFIX_BYTES,
} from '../layout.ts';
import { busMessageBytes } from '../length.ts';
import {
  type BusHeader,
  type BusMessage,
  MessageFlag,
  type PingExtension,
  type PingMessage,
} from '../message.ts';
import { writeU16, writeU64 } from '../numbers.ts';
import {
  AS_BITMAP,
  COUNT_BYTES,
  HEADER_PARTS,
  hasShortForm,
  OFFSET_BYTES,
  PARTS_OFFSET,
  Part,
  RANGE_BYTES,
  RANGES_MAX,
  ROLE_BYTES,
  SENDER_BYTES,
  SHORT_MARK,
  STATE_BYTES,
} from './layout.ts';

/** A message that {@link mayBeShort}. */
export type ShortMessage = BusMessage & { readonly header: BusHeader };

/** Whether a message has a short frame, and its sender wants to use such frames. */
export function mayBeShort(message: BusMessage): message is ShortMessage {
  const { kind, header } = message;
  if (header === null || (header.messageFlags & MessageFlag.shortFrames) === 0) return false;
  return kind !== 'unknown' && hasShortForm(MessageType[kind]);
}

const NO_EXTENSIONS: readonly PingExtension[] = [];
const NO_RANGES: readonly SlotRange[] = [];

/** All frames that it returns have to be sent, in their order. */
export class ShortEncoder {
  #header: BusHeader | null = null;
  #extensions: readonly PingExtension[] = NO_EXTENSIONS;

  /** @throws BusEncodeError, and then the message counts as not sent */
  encode(message: ShortMessage): Uint8Array {
    const parts = this.#changedParts(message);
    const { header } = message;
    const ranges = parts & Part.slots ? header.slots.ranges() : NO_RANGES;
    const bytes = encodeFrame(
      withoutKnownExtensions(message, parts),
      (type, _, bodyBytes, count) => {
        const frame = newFrame(SHORT_MARK | type, headerBytes(parts, ranges) + bodyBytes);
        writeParts(frame, parts, header, ranges, count);
        return frame;
      },
    );
    this.#remember(message);
    return bytes;
  }

  /** In place of {@link encode}, where messages travel as objects: returns the length of the frame. */
  measure(message: ShortMessage): number {
    const parts = this.#changedParts(message);
    const ranges = parts & Part.slots ? message.header.slots.ranges() : NO_RANGES;
    this.#remember(message);
    const bodyBytes = busMessageBytes(withoutKnownExtensions(message, parts)) - HEADER_BYTES;
    return headerBytes(parts, ranges) + bodyBytes;
  }

  #changedParts(message: ShortMessage): number {
    const parts = changedHeaderParts(this.#header, message.header);
    const isKnown = !isPing(message) || areEqual(this.#extensions, message.extensions);
    return isKnown ? parts : parts | Part.extensions;
  }

  #remember(message: ShortMessage): void {
    this.#header = message.header;
    if (isPing(message)) this.#extensions = message.extensions;
  }
}

function isPing(message: BusMessage): message is PingMessage {
  return message.kind === 'ping' || message.kind === 'pong' || message.kind === 'meet';
}

function withoutKnownExtensions(message: BusMessage, parts: number): BusMessage {
  if (!isPing(message) || parts & Part.extensions) return message;
  const { kind, header, gossip } = message;
  return { kind, header, gossip, extensions: NO_EXTENSIONS };
}

function changedHeaderParts(a: BusHeader | null, b: BusHeader): number {
  if (a === b) return 0;
  if (a === null) return HEADER_PARTS;
  let parts = a.offset === b.offset ? 0 : Part.offset;
  if (
    a.currentEpoch !== b.currentEpoch ||
    a.flags !== b.flags ||
    a.messageFlags !== b.messageFlags ||
    a.clusterState !== b.clusterState
  ) {
    parts |= Part.state;
  }
  if (a.configEpoch !== b.configEpoch || a.replicaOf !== b.replicaOf) parts |= Part.role;
  if (a.slots !== b.slots && !a.slots.equals(b.slots)) parts |= Part.slots;
  if (
    a.sender !== b.sender ||
    a.host !== b.host ||
    a.port !== b.port ||
    a.altPort !== b.altPort ||
    a.busPort !== b.busPort
  ) {
    parts |= Part.sender;
  }
  return parts;
}

/** Bytes count as equal only if they are the same object. A needless repetition does no harm. */
function areEqual(a: readonly PingExtension[], b: readonly PingExtension[]): boolean {
  if (a === b) return true;
  return (
    a.length === b.length &&
    a.every((extension, i) => {
      const [one, other]: Record<string, unknown>[] = [extension, b[i]];
      return [...Object.keys(one), ...Object.keys(other)].every((key) => one[key] === other[key]);
    })
  );
}

function headerBytes(parts: number, ranges: readonly SlotRange[]): number {
  let bytes = PREFIX_BYTES;
  if (parts & Part.offset) bytes += OFFSET_BYTES;
  if (parts & Part.state) bytes += STATE_BYTES;
  if (parts & Part.role) bytes += ROLE_BYTES;
  if (parts & Part.slots)
    bytes += COUNT_BYTES + Math.min(ranges.length * RANGE_BYTES, BITMAP_BYTES);
  if (parts & Part.sender) bytes += SENDER_BYTES;
  if (parts & Part.extensions) bytes += COUNT_BYTES;
  return bytes;
}

function writeParts(
  frame: Frame,
  parts: number,
  header: BusHeader,
  ranges: readonly SlotRange[],
  extensionCount: number,
): void {
  const { bytes, view } = frame;
  view.setUint16(PARTS_OFFSET, parts);
  let at = PREFIX_BYTES;
  if (parts & Part.offset) {
    writeU64(view, at, header.offset, 'offset');
    at += OFFSET_BYTES;
  }
  if (parts & Part.state) {
    writeU64(view, at, header.currentEpoch, 'currentEpoch');
    writeU16(view, at + 8, header.flags, 'flags');
    writeU16(view, at + 10, header.messageFlags, 'messageFlags');
    bytes[at + 12] = header.clusterState === 'ok' ? 0 : 1;
    at += STATE_BYTES;
  }
  if (parts & Part.role) {
    writeU64(view, at, header.configEpoch, 'configEpoch');
    if (header.replicaOf !== null) idField.write(view, at + 8, header.replicaOf);
    at += ROLE_BYTES;
  }
  if (parts & Part.slots) at = writeSlots(frame, at, header, ranges);
  if (parts & Part.sender) {
    idField.write(view, at, header.sender);
    if (header.host !== '') hostField.write(view, at + ID_BYTES, header.host);
    const ports = at + ID_BYTES + HOST_BYTES;
    writeU16(view, ports, header.port, 'port');
    writeU16(view, ports + 2, header.altPort, 'altPort');
    writeU16(view, ports + 4, header.busPort, 'busPort');
    at += SENDER_BYTES;
  }
  if (parts & Part.extensions) view.setUint16(at, extensionCount);
}

/** Returns the offset behind them. */
function writeSlots(
  { bytes, view }: Frame,
  offset: number,
  { slots }: BusHeader,
  ranges: readonly SlotRange[],
): number {
  let at = offset + COUNT_BYTES;
  if (ranges.length > RANGES_MAX) {
    view.setUint16(offset, AS_BITMAP);
    bytes.set(slots.bitmap, at);
    return at + BITMAP_BYTES;
  }
  view.setUint16(offset, ranges.length);
  for (const { start, end } of ranges) {
    view.setUint16(at, start);
    view.setUint16(at + 2, end);
    at += RANGE_BYTES;
  }
  return at;
}
