// A client during an incident. It appends numbers to one key through the proxy, so that key shows which writes a copy has.

import type { Line } from '../applications/line.ts';
import { keepAlive, PROXY } from '../applications/proxy.ts';
import { MarkedKey } from '../custody/marks.ts';
import { firstFault, type Verdict } from '../invariants/invariant.ts';
import { textOf } from '../judge/replies.ts';
import { type Story, Timers } from '../story.ts';
import { APPLICATION_PREFIX, tagOf } from '../world/keys.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import type { Outages } from './one-server/outages.ts';
import type { Scene } from './scene.ts';

export class Writer {
  readonly key: MarkedKey;
  /** The last reply that was no success. An incident resets it. */
  error: string | null = null;
  readonly #scene: Scene;
  readonly #outages: Outages;
  readonly #timers: Timers;
  readonly #acknowledged: number[] = [];
  #line: Line | null = null;
  #openCount = 0;
  #lastMark = 0;
  #servedMark = 0;

  constructor(scene: Scene, name: string, outages: Outages) {
    this.#scene = scene;
    this.#outages = outages;
    this.key = new MarkedKey(`${APPLICATION_PREFIX}${name}{${tagOf(scene.slots[0])}}`);
    this.#timers = new Timers(scene.world);
    this.#timers.repeat(
      () => scene.pauseMs,
      () => (this.#openCount === 0 ? this.write() : keepAlive(scene.world)),
    );
  }

  /** The read shows whether a full store serves. */
  write(): void {
    const scene = this.#scene;
    const { name } = this.key;
    const mark = ++this.#lastMark;
    const sentMs = scene.world.nowMs;
    if (!this.#line?.isOpen) this.#line = scene.connect(PROXY);
    this.#openCount++;
    this.#line.send(
      [
        ['APPEND', name, `${mark},`],
        ['STRLEN', name],
      ],
      (replies) => {
        this.#openCount--;
        this.#outages.judge(this.key.slot, sentMs, () => `APPEND ${name} ${mark},`, replies);
        if (typeof replies?.[0] === 'number') this.#acknowledged.push(mark);
        if (replies?.every((reply) => scene.isServed(reply))) this.#servedMark = mark;
        else this.error = replies?.map(textOf).join(' ') ?? 'a closed connection';
      },
    );
  }

  /** Waits until a later write is served. */
  *served(): Story {
    const mark = this.#lastMark;
    yield this.#scene.eventually('S7', () =>
      this.#servedMark > mark ? null : `the writer gets ${this.error ?? 'no reply'}`,
    );
  }

  *stop(): Story {
    this.#timers.stop();
    yield this.#scene.eventually('N3', () =>
      this.#openCount === 0 ? null : 'the writer gets no reply',
    );
    this.#line?.leave();
  }

  /** S6. */
  lossAt({ server, index }: SimulatedNode): Verdict {
    const marks = this.key.marksAt(server);
    return firstFault(
      this.#acknowledged,
      (mark) => !marks.has(mark) && `${index} lacks write ${mark} of ${this.key.name}`,
    );
  }
}
