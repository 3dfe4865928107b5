// Hot path (per unit) in a cluster that keeps a history. The primary writes the time into its stream, before the first write of each
// millisecond. So all copies of a shard have the same times, however late they got the writes. It also notes each jump of its
// clock, which nobody could tell from a pause between writes afterwards. docs/internals/rewind.md has the format.

import { TIME_NOTE_HEAD } from '@slotmesh/command-table/internal';
import { SlotSet } from '@slotmesh/crc16-slots';
import type { Arguments } from '@slotmesh/resp';
import {
  CLOCK_JUMP_MS_MIN,
  formatNoteSlots,
  NOTE_MARKS,
  timeOfMark,
} from '@slotmesh/slot-migration/internal';
import { latin1Of } from '../../bytes/bytes.ts';
import { CommandBuffer } from '../../bytes/command-buffer.ts';
import type { Ports } from '../../ports/ports.ts';

interface StreamTimeServer {
  readonly ports: Ports;
  readonly settings: { readonly keepsHistory: boolean };
  readonly availability: { readonly isReplica: boolean };
}

export class StreamTime {
  readonly #server: StreamTimeServer;
  readonly #note = new CommandBuffer();
  /** The time of the last note, and the slots of the last one that had them. Empty before the first. */
  #timeMs = 0;
  #slotsText = '';
  /** The time of the first note since which the clock has not jumped. Two snapshots that agree on it have no jump between them. */
  #steadySinceMs: number | null = null;
  /** The wall clock minus the monotonic one, when this process has compared them last. */
  #offsetMs = 0;
  /** The same for the clock that has given the last note. A note that has come late makes it too low, never too high. */
  #noteOffsetMs: number | null = null;
  /** The slots of the last note if this process has written it, and no write has lacked a note since. */
  #ownSlots: SlotSet | null = null;

  constructor(server: StreamTimeServer) {
    this.#server = server;
  }

  /** For a snapshot, so that the copy knows the time of its last write. Empty if that is unknown. */
  get text(): string {
    if (this.#slotsText === '') return '';
    return `${this.#timeMs} ${this.#slotsText} ${NOTE_MARKS.steadySince}${this.#steadySinceMs}`;
  }

  /** Takes the text of a snapshot. */
  set(text: string): void {
    this.#steadySinceMs = null;
    this.#noteOffsetMs = null;
    this.#slotsText = '';
    this.#ownSlots = null;
    if (text !== '') this.#take(text.split(' '));
  }

  /** Takes a note of the primary or of a file. */
  read(note: Arguments): void {
    this.#take(latin1Of(note, 1).split(' ').slice(1));
  }

  #take([time, slots = this.#slotsText, mark, nextMark]: readonly string[]): void {
    this.#advance(Number(time), timeOfMark(nextMark ?? mark, NOTE_MARKS.jumpedFrom) !== null);
    const monotonicMs = this.#monotonicMs();
    this.#noteOffsetMs = monotonicMs === null ? null : this.#timeMs - monotonicMs;
    this.#steadySinceMs = timeOfMark(mark, NOTE_MARKS.steadySince) ?? this.#steadySinceMs;
    this.#slotsText = slots;
    this.#ownSlots = null;
  }

  #advance(timeMs: number, hasJumped: boolean): void {
    if (hasJumped || timeMs < this.#timeMs || this.#steadySinceMs === null)
      this.#steadySinceMs = timeMs;
    this.#timeMs = timeMs;
  }

  #monotonicMs(): number | null {
    const { clock } = this.#server.ports;
    return clock.offsetMs === undefined ? null : clock.wallMs() - clock.offsetMs();
  }

  /** The clock of a former primary has gone on after its last note. This is the least by which it is ahead. 0 for drift. */
  #leadMs(): number {
    if (this.#ownSlots !== null || this.#noteOffsetMs === null) return 0;
    const leadMs = Math.floor(this.#noteOffsetMs - (this.#server.ports.clock.offsetMs?.() ?? 0));
    return leadMs >= CLOCK_JUMP_MS_MIN ? leadMs : 0;
  }

  /** How far the wall clock has jumped since the last comparison. 0 for drift. */
  #jumpMs(): number {
    const offsetMs = this.#server.ports.clock.offsetMs?.() ?? 0;
    const jumpMs = Math.round(offsetMs - this.#offsetMs);
    if (this.#ownSlots !== null && Math.abs(jumpMs) >= CLOCK_JUMP_MS_MIN) return jumpMs;
    this.#offsetMs = offsetMs;
    return 0;
  }

  /** The note that has to precede a write now, or null. It is valid until the next call. */
  due(): Arguments | null {
    const { ports, settings, availability } = this.#server;
    if (!settings.keepsHistory || availability.isReplica || ports.cluster === null) {
      this.#ownSlots = null;
      return null;
    }
    const nowMs = Math.floor(ports.clock.wallMs());
    const own = this.#ownSlots;
    if (nowMs === this.#timeMs && own !== null) return null;
    const slots = this.#wholeSlots();
    const jumpMs = this.#jumpMs();
    const leadMs = this.#leadMs();
    this.#offsetMs += jumpMs;
    this.#noteOffsetMs = this.#offsetMs;
    this.#advance(nowMs, jumpMs !== 0 || leadMs !== 0);
    this.#ownSlots = slots;
    if (own !== null && jumpMs === 0 && (own === slots || own.equals(slots)))
      return this.#echo(String(nowMs));
    this.#slotsText = formatNoteSlots(slots);
    const words = `${nowMs} ${this.#slotsText}`;
    if (jumpMs !== 0) return this.#echo(`${words} ${NOTE_MARKS.jumpedFrom}${nowMs - jumpMs}`);
    if (own !== null) return this.#echo(words);
    const former = leadMs === 0 ? '' : ` ${NOTE_MARKS.jumpedFrom}${nowMs + leadMs}`;
    return this.#echo(`${words} ${NOTE_MARKS.newPrimary}${former}`);
  }

  /** A shard without writes has to note a change of its slots, and a jump of its clock, too. One that has never had a write stays blank. */
  dueWhileIdle(): Arguments | null {
    const { ports, settings, availability } = this.#server;
    if (!settings.keepsHistory || availability.isReplica || this.#slotsText === '') return null;
    const slots = this.#wholeSlots();
    const hasJumped = this.#jumpMs() !== 0 || this.#leadMs() !== 0;
    const isNoted = slots === this.#ownSlots || formatNoteSlots(slots) === this.#slotsText;
    if (slots.count === 0 || (isNoted && !hasJumped)) return null;
    return ports.cluster?.serves(slots.first, true) ? this.due() : null;
  }

  /** The keys of a slot that moves key by key are at two shards. */
  #wholeSlots(): SlotSet {
    const topology = this.#server.ports.cluster?.topology;
    if (topology === undefined) return SlotSet.EMPTY;
    const slots = topology.slotsOf(topology.self);
    const { migratingSlots } = topology;
    return migratingSlots.size === 0
      ? slots
      : slots.difference(SlotSet.from(migratingSlots.keys()));
  }

  #echo(words: string): Arguments {
    return this.#note.begin('ECHO').word(`${TIME_NOTE_HEAD} ${words}`);
  }
}
