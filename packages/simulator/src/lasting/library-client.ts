// An application that keeps writing to one slot. It learns about nodes only as its library would.

import { type Reply, ReplyError } from '@slotmesh/resp';
import { type Commands, type Line, redirectionIn } from '../applications/line.ts';
import { type Connect, clientMachine } from '../applications/proxy.ts';
import type { Traffic } from '../durable-writes/traffic.ts';
import { textOf } from '../judge/replies.ts';
import type { Dice } from '../random.ts';
import type { Story } from '../story.ts';
import { isSamePlace } from '../tables.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { Place } from '../world/contract.ts';
import type { Library, Trouble } from './libraries.ts';

const PAUSE_MS = 150;
/** How long a client waits for a connection or for the slots. */
export const ASK_MS = 1000;

export interface LibraryClientParts {
  readonly world: ClusterWorld;
  readonly traffic: Traffic;
  readonly library: Library;
  readonly slot: number;
  readonly seeds: readonly Place[];
  /** Where it sends its first command. */
  readonly first: Place;
  /** It closes a connection after this time without a reply, as the manual advises. */
  readonly replyMs: number;
}

export class LibraryClient {
  readonly name: string;
  /** Since when all its commands have been served; null if the last one was not. */
  servedSinceMs: number | null = null;
  /** When the last command was served. */
  servedMs = 0;
  /** For the report. */
  lastTrouble = 'no reply yet';
  readonly #parts: LibraryClientParts;
  readonly #dice: Dice;
  readonly #connect: Connect;
  #owner: Place | null;
  #known: readonly Place[];
  #link: { readonly place: Place; readonly line: Line } | null = null;
  #isStopped = false;

  constructor(parts: LibraryClientParts) {
    this.#parts = parts;
    this.name = parts.library.name;
    this.#dice = parts.world.dice(`library/${this.name}`);
    this.#connect = clientMachine(parts.world);
    this.#owner = parts.first;
    this.#known = parts.seeds;
  }

  stop(): void {
    this.#isStopped = true;
    this.#link?.line.leave();
  }

  *run(): Story {
    const { world, library, seeds } = this.#parts;
    const dice = this.#dice;
    let last: Trouble | null = null;
    let sinceMs = 0;
    while (!this.#isStopped) {
      const startMs = world.nowMs;
      const at = this.#owner ?? dice.pick(this.#known);
      const trouble = yield* this.#write(at);
      if (trouble !== last) [last, sinceMs] = [trouble, startMs];
      if (trouble === null) {
        this.servedMs = world.nowMs;
        this.servedSinceMs ??= world.nowMs;
      } else {
        this.servedSinceMs = null;
        const forMs = world.nowMs - sinceMs;
        yield* this.#discover(
          library.asks({ trouble, forMs, at, seeds, dice, known: this.#known }),
        );
      }
      yield PAUSE_MS;
    }
    this.stop();
  }

  *#write(place: Place): Story<Trouble | null> {
    const { traffic, library, slot, replyMs } = this.#parts;
    this.lastTrouble = `${place.host} is unreachable`;
    const line = yield* this.#lineTo(place);
    if (line === null || this.#isStopped) return 'unreachable';
    this.lastTrouble = `${place.host} does not answer`;
    const { isServed, reply } = yield* this.#within<{ isServed: boolean; reply?: Reply }>(
      line,
      replyMs,
      (done) => {
        traffic.write(slot, line, place, (isServed, reply) =>
          done(reply === undefined ? { isServed } : { isServed, reply }),
        );
      },
    );
    if (isServed) return null;
    if (reply === undefined) return 'closed';
    this.lastTrouble = `${place.host} answers ${textOf(reply)}`;
    const redirection = redirectionIn([reply]);
    if (redirection !== null && library.followsMoved) this.#owner = redirection.place;
    if (redirection !== null) return 'moved';
    return reply instanceof ReplyError && reply.message.startsWith('CLUSTERDOWN')
      ? 'down'
      : 'refused';
  }

  *#lineTo(place: Place): Story<Line | null> {
    const link = this.#link;
    if (link?.line.isOpen && isSamePlace(link.place, place)) return link.line;
    link?.line.leave();
    const line = this.#connect(place);
    this.#link = { place, line };
    const reply = (yield* this.#ask(line, this.#parts.library.handshake))?.[0];
    if (reply === undefined || reply instanceof ReplyError) line.leave();
    return line.isOpen ? line : null;
  }

  *#discover(places: readonly Place[]): Story {
    const { library, slot, world } = this.#parts;
    for (const place of places) {
      if (this.#isStopped) return;
      const line = this.#connect(place);
      const reply = (yield* this.#ask(line, [...library.handshake, ['CLUSTER', 'SLOTS']]))?.at(-1);
      line.leave();
      if (!Array.isArray(reply) || reply.length === 0) continue;
      const ranges = (reply as SlotRange[]).map(([start, end, ...nodes]) => {
        return {
          has: start <= slot && slot <= end,
          places: nodes.map(([host, port]) => ({ host: host || place.host, port })),
        };
      });
      const owner = ranges.find(({ has }) => has)?.places[0] ?? null;
      if (owner === null && library.needsOwner) continue;
      const all = ranges.flatMap((range) => range.places);
      this.#known = all.filter((one, i) => all.findIndex((other) => isSamePlace(one, other)) === i);
      if (owner?.host !== this.#owner?.host)
        world.note('client', `${this.name} learns of ${owner?.host} from ${place.host}`);
      this.#owner = owner;
      return;
    }
  }

  #ask(line: Line, commands: Commands): Story<readonly Reply[] | null> {
    return this.#within(line, ASK_MS, (done) => line.send(commands, done));
  }

  /** Waits for what `send` reports. After the time limit it closes the line, which ends the wait. */
  *#within<T>(line: Line, limitMs: number, send: (done: (result: T) => void) => void): Story<T> {
    const results: T[] = [];
    this.#parts.world.after(limitMs, () => results.length === 0 && line.leave());
    yield (resume) => {
      send((result) => {
        results.push(result);
        resume();
      });
    };
    return results[0];
  }
}

/** A row of CLUSTER SLOTS: the primary, then its replicas. */
type SlotRange = [start: number, end: number, ...nodes: [host: string, port: number][]];
