// Hot path: per packet. Reads the short frames of one direction of a link, and completes each to the message that was sent.

import { SLOT_COUNT, type SlotRange, SlotSet } from '@slotmesh/crc16-slots';
import {
  type Frame,
  NO_EXTENSIONS,
  pingKindOf,
  readBody,
  readClusterState,
  readGossip,
  readHost,
  readOptionalId,
} from '../decode.ts';
import { BusDecodeError } from '../errors.ts';
import { idField } from '../fields.ts';
import { badShortFrame, checkBodyLength } from '../frame.ts';
import {
  BITMAP_BYTES,
  GOSSIP_BYTES,
  Header,
  HOST_BYTES,
  ID_BYTES,
  MessageType,
  PREFIX_BYTES,
} from '../layout.ts';
import { type BusHeader, type BusMessage, MessageFlag, type PingExtension } from '../message.ts';
import { readU64 } from '../numbers.ts';
import { readExtensions } from '../ping-extensions.ts';
import {
  AS_BITMAP,
  COUNT_BYTES,
  HEADER_PARTS,
  OFFSET_BYTES,
  PARTS_OFFSET,
  Part,
  RANGE_BYTES,
  RANGES_MAX,
  ROLE_BYTES,
  SENDER_BYTES,
  STATE_BYTES,
  TYPE_MASK,
} from './layout.ts';

/** Has the fields in the order of a decoded header, so that all headers have one shape. */
const BLANK: BusHeader = {
  sender: '',
  currentEpoch: 0,
  configEpoch: 0,
  offset: 0,
  slots: SlotSet.EMPTY,
  replicaOf: null,
  host: '',
  port: 0,
  altPort: 0,
  busPort: 0,
  flags: 0,
  clusterState: 'fail',
  messageFlags: 0,
};

export class ShortReader {
  #header: BusHeader = BLANK;
  #extensions: readonly PingExtension[] = NO_EXTENSIONS;
  /** The next byte of the present frame. */
  #at = 0;

  /** @throws BusDecodeError that closes the link */
  read(frame: Frame): BusMessage {
    try {
      return this.#read(frame);
    } catch (error) {
      throw error instanceof BusDecodeError && !error.closesLink
        ? badShortFrame(error.message)
        : error;
    }
  }

  #read(frame: Frame): BusMessage {
    const { bytes, view, start, end } = frame;
    const type = view.getUint16(start + Header.type) & TYPE_MASK;
    const parts = view.getUint16(start + PARTS_OFFSET);
    const isPing = type <= MessageType.meet;
    if ((parts & ~(isPing ? HEADER_PARTS | Part.extensions : HEADER_PARTS)) !== 0) {
      throw badShortFrame(`a message of type ${type} cannot have the parts ${parts}`);
    }
    if (this.#header === BLANK && (parts & HEADER_PARTS) !== HEADER_PARTS) {
      throw badShortFrame('it builds on an earlier one, and there is none');
    }
    this.#at = start + PREFIX_BYTES;
    if (parts & HEADER_PARTS) this.#header = this.#readHeader(frame, parts);
    const header = this.#header;
    const extensionCount =
      parts & Part.extensions ? view.getUint16(this.#take(frame, COUNT_BYTES)) : 0;
    const body = this.#at;
    checkBodyLength(type, end - body, view.getUint16(start + Header.count));
    if (!isPing) return readBody(frame, type, header, body);
    const gossip = readGossip(frame, body);
    const gossipEnd = body + GOSSIP_BYTES * gossip.length;
    if (parts & Part.extensions) {
      this.#extensions = readExtensions(view, bytes, gossipEnd, end, extensionCount);
    } else if (gossipEnd !== end) throw badShortFrame('bytes follow its gossip entries');
    const extensions = this.#extensions;
    if (extensions.length > 0 && (header.messageFlags & MessageFlag.extensionData) === 0) {
      throw badShortFrame('it has extensions without their flag');
    }
    return { kind: pingKindOf(type), header, gossip, extensions };
  }

  #readHeader(frame: Frame, parts: number): BusHeader {
    const { bytes, view } = frame;
    const header = { ...this.#header };
    if (parts & Part.offset) {
      header.offset = readU64(view, this.#take(frame, OFFSET_BYTES), 'the replication offset');
    }
    if (parts & Part.state) {
      const at = this.#take(frame, STATE_BYTES);
      header.currentEpoch = readU64(view, at, 'the current epoch');
      header.flags = view.getUint16(at + 8);
      header.messageFlags = view.getUint16(at + 10);
      header.clusterState = readClusterState(bytes[at + 12]);
    }
    if (parts & Part.role) {
      const at = this.#take(frame, ROLE_BYTES);
      header.configEpoch = readU64(view, at, 'the config epoch');
      header.replicaOf = readOptionalId(view, bytes, at + 8);
    }
    if (parts & Part.slots) header.slots = this.#readSlots(frame);
    if (parts & Part.sender) {
      const at = this.#take(frame, SENDER_BYTES);
      const ports = at + ID_BYTES + HOST_BYTES;
      header.sender = idField.read(view, bytes, at);
      header.host = readHost(view, bytes, at + ID_BYTES);
      header.port = view.getUint16(ports);
      header.altPort = view.getUint16(ports + 2);
      header.busPort = view.getUint16(ports + 4);
    }
    return header;
  }

  #readSlots(frame: Frame): SlotSet {
    const { bytes, view } = frame;
    const count = view.getUint16(this.#take(frame, COUNT_BYTES));
    if (count === AS_BITMAP) return SlotSet.fromBitmap(bytes, this.#take(frame, BITMAP_BYTES));
    if (count > RANGES_MAX) throw badShortFrame(`it has ${count} ranges of slots`);
    const ranges: SlotRange[] = [];
    // Ranges that overlap would cost more time than their bytes.
    for (let lowest = 0; ranges.length < count; ) {
      const at = this.#take(frame, RANGE_BYTES);
      const [start, end] = [view.getUint16(at), view.getUint16(at + 2)];
      if (start < lowest || end < start || end >= SLOT_COUNT) {
        throw badShortFrame(`the range ${start}-${end} is out of order, or past the last slot`);
      }
      ranges.push({ start, end });
      lowest = end + 1;
    }
    return SlotSet.fromRanges(ranges);
  }

  /** Returns the offset of the next bytes, and moves on. */
  #take({ end }: Frame, length: number): number {
    const at = this.#at;
    if (at + length > end) throw badShortFrame('it ends within its header');
    this.#at = at + length;
    return at;
  }
}
