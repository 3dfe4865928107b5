// The short frame, which only nodes of this project exchange. It is a message with the header and the extensions of the last short
// frame of its link and direction, except for the parts that it repeats. So an idle node's PING has 16 bytes.
//
// | bytes | content |
// |---|---|
// | 0 to 9 | signature, length and version, as in every frame |
// | 10, 11 | the {@link Part}s that follow |
// | 12, 13 | {@link SHORT_MARK} and the type of the message |
// | 14, 15 | the number of gossip entries |
// | then | the parts in the order of their bits, the usual body, and the extensions if they are among the parts |

import { BITMAP_BYTES, HOST_BYTES, ID_BYTES, LIGHT_BIT, MessageType } from '../layout.ts';

/** The upper byte of the type field: the bit of the light header, and "s". */
export const SHORT_MARK: number = LIGHT_BIT | 0x7300;
export const TYPE_MASK = 0xff;
export const PARTS_OFFSET = 10;

export const Part = {
  /** The replication offset. */
  offset: 1,
  /** Current epoch, node flags, message flags, and the cluster's state. */
  state: 2,
  /** Config epoch, and the primary's id or 40 zeros. */
  role: 4,
  /** A count and that many ranges, each a first and a last slot. After the count {@link AS_BITMAP} comes the bitmap instead. */
  slots: 8,
  /** Node id, host, port, second port and bus port. */
  sender: 16,
  /** The number of extensions. Only in PING, PONG and MEET. */
  extensions: 32,
} as const;

/** The first short frame of a link has all of these. */
export const HEADER_PARTS: number = Part.offset | Part.state | Part.role | Part.slots | Part.sender;

export const OFFSET_BYTES = 8;
export const STATE_BYTES: number = 8 + 2 + 2 + 1;
export const ROLE_BYTES: number = 8 + ID_BYTES;
export const SENDER_BYTES: number = ID_BYTES + HOST_BYTES + 3 * 2;
export const COUNT_BYTES = 2;
export const RANGE_BYTES = 4;
export const RANGES_MAX: number = BITMAP_BYTES / RANGE_BYTES;
export const AS_BITMAP = 0xffff;

export function isShortType(typeField: number): boolean {
  return (typeField & ~TYPE_MASK) === SHORT_MARK;
}

/** Published messages have the light header instead, so other messages may overtake them. */
export function hasShortForm(type: number): boolean {
  return (
    type <= MessageType.failoverAuthNack &&
    type !== MessageType.publish &&
    type !== MessageType.publishShard
  );
}
