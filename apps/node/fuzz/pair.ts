// Both servers side by side: plays scenes on them and compares.

import { setTimeout as delay } from 'node:timers/promises';
import { VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import type { Step } from '../../../scripts/testing/scenes/language.ts';
import { slotmeshNode } from '../../../scripts/testing/servers/server-process.ts';
import { CLIENTS } from './grow.ts';
import { differentFigure, differentReply, distances, figuresOf } from './judge.ts';
import { Side } from './side.ts';

/** How long a server may take to catch up with the other one before that is a difference. */
const PATIENCE_MS = 1000;
const POLL_MS = 10;

export class Pair {
  readonly ours: Side;
  readonly theirs: Side;
  /** By how much the figures differ already. */
  #distances: ReadonlyMap<string, number> = new Map();

  private constructor(ours: Side, theirs: Side) {
    this.ours = ours;
    this.theirs = theirs;
  }

  static async start(threads: number): Promise<Pair> {
    const own = await Side.start(slotmeshNode, ['--io-threads', String(threads)]);
    const pair = new Pair(own, await Side.start(VALKEY_9));
    const { ours, theirs } = pair;
    const id = Math.max(ours.lastId, theirs.lastId);
    await Promise.all([ours.skipIdsTo(id), theirs.skipIdsTo(id)]);
    await pair.#renew(new Array(CLIENTS).fill(false), PATIENCE_MS);
    await pair.#measure();
    return pair;
  }

  /** What differs after this scene; null: nothing. */
  async play(steps: readonly Step[], patienceMs: number = PATIENCE_MS): Promise<string | null> {
    const { ours, theirs } = this;
    const [own, other] = await Promise.all([ours.play(steps), theirs.play(steps)]);
    let difference = differentReply(own, other, steps);
    for (const giveUpAt = performance.now() + patienceMs; difference !== null; ) {
      if (performance.now() > giveUpAt) break;
      await delay(POLL_MS);
      difference = differentReply(ours.replies(), theirs.replies(), steps);
    }
    difference ??= await this.#compareFigures(own.figures, other.figures, patienceMs);
    const left = await this.#renew(
      Array.from({ length: CLIENTS }, (_, i) => isClean(steps, i)),
      patienceMs,
    );
    difference ??= left;
    if (difference !== null) await this.#measure();
    return difference;
  }

  /** A client that was told goodbye may be counted for another moment. */
  async #compareFigures(own: string, other: string, patienceMs: number): Promise<string | null> {
    const giveUpAt = performance.now() + patienceMs;
    for (let texts = [own, other]; ; texts = await this.#figures()) {
      const difference = differentFigure(figuresOf(texts[0]), figuresOf(texts[1]), this.#distances);
      if (difference === null || performance.now() > giveUpAt) return difference;
      await delay(POLL_MS);
    }
  }

  #figures(): Promise<string[]> {
    return Promise.all([this.ours.figures(), this.theirs.figures()]);
  }

  /** Makes both ready for the next scene. Clients that have left must be gone then: null if so. */
  async #renew(kept: readonly boolean[], patienceMs: number): Promise<string | null> {
    const { ours, theirs } = this;
    let [own, other] = await Promise.all([ours.renew(kept), theirs.renew(kept)]);
    for (const giveUpAt = performance.now() + patienceMs; ; await delay(POLL_MS)) {
      const failed = own.failed.map((one, i) => one || other.failed[i]);
      const figures = [figuresOf(own.figures), figuresOf(other.figures)] as const;
      const difference = differentFigure(...figures, this.#distances);
      const isReady = !failed.includes(true);
      if (isReady && (difference === null || performance.now() > giveUpAt)) return difference;
      const again = failed.map((one) => !one);
      [own, other] = await Promise.all([ours.renew(again), theirs.renew(again)]);
    }
  }

  /** What a scene has left behind on one side alone must not count against the next one. */
  async #measure(): Promise<void> {
    await Promise.all([this.ours.settle(), this.theirs.settle()]);
    const [own, other] = await this.#figures();
    this.#distances = distances(figuresOf(own), figuresOf(other));
  }

  get isRunning(): boolean {
    return this.ours.isRunning && this.theirs.isRunning;
  }

  async stop(): Promise<void> {
    await Promise.all([this.ours.stop(), this.theirs.stop()]);
  }
}

/** Whether a client has only sent whole commands, so that its connection can be used again. */
function isClean(steps: readonly Step[], client: number): boolean {
  return steps.every(
    (step) => step.client !== client || step.verb === 'send' || step.verb === 'pieces',
  );
}
