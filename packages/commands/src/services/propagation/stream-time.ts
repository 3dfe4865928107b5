// Hot path (per unit) in a cluster that keeps a history. The primary writes the time into its stream, before the first write of each
// millisecond. So all copies of a shard have the same times, however late they got the writes. docs/internals/rewind.md has the format.

import { TIME_NOTE_HEAD } from '@slotmesh/command-table/internal';
import { SlotSet } from '@slotmesh/crc16-slots';
import type { Arguments } from '@slotmesh/resp';
import { formatNoteSlots } from '@slotmesh/slot-migration/internal';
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
  /** The words of the last note, and the slots of the last one that had them. Empty before the first. */
  #time = '';
  #slotsText = '';
  #timeMs = 0;
  /** The slots of the last note if this process has written it, and no write has lacked a note since. */
  #ownSlots: SlotSet | null = null;

  constructor(server: StreamTimeServer) {
    this.#server = server;
  }

  /** For a snapshot, so that the copy knows the time of its last write. Empty if that is unknown. */
  get text(): string {
    return this.#slotsText === '' ? '' : `${this.#time} ${this.#slotsText}`;
  }

  /** Takes the text of a snapshot. */
  set(text: string): void {
    [this.#time = '', this.#slotsText = ''] = text.split(' ');
    this.#ownSlots = null;
  }

  /** Takes a note of the primary or of a file. */
  read(note: Arguments): void {
    const [, time, slots = this.#slotsText] = latin1Of(note, 1).split(' ');
    this.#time = time;
    this.#slotsText = slots;
    this.#ownSlots = null;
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
    this.#timeMs = nowMs;
    this.#time = String(nowMs);
    this.#ownSlots = slots;
    if (own !== null && (own === slots || own.equals(slots))) return this.#echo(this.#time);
    this.#slotsText = formatNoteSlots(slots);
    return this.#echo(own === null ? `${this.text} new` : this.text);
  }

  /** A shard without writes has to note a change of its slots too. One that has never had a write stays blank. */
  dueWhileIdle(): Arguments | null {
    const { ports, settings, availability } = this.#server;
    if (!settings.keepsHistory || availability.isReplica || this.#slotsText === '') return null;
    const slots = this.#wholeSlots();
    if (slots === this.#ownSlots || slots.count === 0 || formatNoteSlots(slots) === this.#slotsText)
      return null;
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
