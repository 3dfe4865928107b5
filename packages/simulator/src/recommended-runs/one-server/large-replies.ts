// Writes whose replies pass the bounds of the receipts: many medium ones on one link, and popped jobs. S8 and S9 judge them.

import { type Reply, ReplyError } from '@slotmesh/resp';
import type { Commands, Line } from '../../applications/line.ts';
import { PROXIES } from '../../applications/proxy.ts';
import { countUp } from '../../collections.ts';
import type { ExemptionName } from '../../history/exemptions.ts';
import { demand } from '../../join-runs/rules.ts';
import type { Dice } from '../../random.ts';
import { play, type Story } from '../../story.ts';
import { APPLICATION_PREFIX, tagOf } from '../../world/keys.ts';
import type { Scene } from '../scene.ts';
import { logIn } from './log-in.ts';
import type { Outages } from './outages.ts';

const MIB = 1024 * 1024;
/** The reply with a longer value may have no receipt. */
const VALUE_BYTES_MAX = 16 * MIB;
const PAGE_CLIENTS = 40;
const PAGE_BYTES = 200_000;
/** These cost seconds of CPU time. */
const HUGE_CHANCE = 0.08;
const BLOCK_S = 30;

export class LargeReplies {
  readonly #scene: Scene;
  readonly #outages: Outages;
  readonly #dice: Dice;
  readonly #slot: number;
  readonly #key: string;
  readonly #lossOf: () => ExemptionName | null;
  readonly #lines: Line[] = [];

  constructor(scene: Scene, outages: Outages, name: string) {
    this.#scene = scene;
    this.#outages = outages;
    this.#dice = scene.world.dice(name);
    this.#slot = scene.slots[0];
    this.#key = `${APPLICATION_PREFIX}${name}{${tagOf(this.#slot)}}`;
    this.#lossOf = outages.watchLoss(this.#slot);
  }

  /** Calls `strike` just before the large replies arise. A full memory has no room for them. */
  *play(strike: () => void): Story {
    if (this.#scene.world.options.fill === 'memory') return;
    const dice = this.#dice;
    const limits = [VALUE_BYTES_MAX, VALUE_BYTES_MAX + 8192];
    if (dice.chance(HUGE_CHANCE)) yield* this.#popJob(dice.pick(limits), strike);
    else if (dice.chance(0.5)) yield* this.#renewPage(strike);
    else yield* this.#popJob(Math.round(dice.logarithmic(1.05, 2) * MIB), strike);
    yield* this.#ask(this.#logIn(), ['DEL', this.#key]);
    for (const line of this.#lines) line.leave(true);
  }

  /** GETEX is a write, so each of its replies needs a receipt. */
  *#renewPage(strike: () => void): Story {
    const key = this.#key;
    const lines = Array.from({ length: PAGE_CLIENTS }, () => this.#logIn());
    const length = yield* this.#ask(lines[0], ['SETRANGE', key, `${PAGE_BYTES - 1}`, 'x']);
    if (length !== PAGE_BYTES) return;
    yield* this.#all(lines.map((line) => this.#ask(line, ['PING'])));
    strike();
    const pages = yield* this.#all(
      lines.map((line) => this.#ask(line, ['GETEX', key, 'EX', '9000'])),
    );
    for (const page of pages)
      this.#expect(page === undefined || (page as string | null)?.length === PAGE_BYTES, 'GETEX');
    countUp(this.#scene.outcomes, 'bursts of medium replies');
  }

  /** A second element shows a pop that has run twice. */
  *#popJob(sizeBytes: number, strike: () => void): Story {
    const key = this.#key;
    const job = 'j'.repeat(sizeBytes);
    const isHuge = sizeBytes > VALUE_BYTES_MAX;
    const [worker, pusher] = [this.#logIn(), this.#logIn(PROXIES[1])];
    const push = this.#ask(pusher, ['RPUSH', key, job, 'next']);
    // The links get their tickets now, because a strike may hold replies back.
    yield* this.#all([worker, pusher].map((line) => this.#ask(line, ['DEL', key])));
    const isBlocked = this.#dice.chance(0.5);
    let [popped, pushed]: (Reply | undefined)[] = [];
    if (isBlocked) {
      const pop = this.#ask(worker, ['BLPOP', key, `${BLOCK_S}`], isHuge);
      [popped, pushed] = yield* this.#all([pop, afterStrike(strike, push)]);
    } else {
      pushed = yield* push;
      strike();
      popped = yield* this.#ask(worker, ['LPOP', key], isHuge);
    }
    const left = yield* this.#ask(this.#logIn(), ['LLEN', key]);
    if (pushed === undefined || left === undefined) return;
    const got = Array.isArray(popped) ? popped[1] : popped;
    const lengths =
      got === undefined ? [1, 2] : got === job ? [1] : got === null && isBlocked ? [2] : [];
    this.#expect(
      lengths.includes(left as number),
      `a pop of ${sizeBytes} bytes that leaves ${left} elements`,
    );
    countUp(this.#scene.outcomes, sizeBytes > 2 * MIB ? 'huge jobs' : 'large jobs');
  }

  #expect(isRight: boolean, what: string): void {
    if (isRight) return;
    const loss = this.#lossOf();
    demand('S9', loss === null && `${this.#key}: ${what} has a wrong reply`);
    if (loss !== null) this.#scene.world.history.tally.excuse('S9', loss);
  }

  #logIn(proxy = PROXIES[0]): Line {
    const line = logIn(this.#scene.world, this.#outages, this.#slot, { proxy });
    this.#lines.push(line);
    return line;
  }

  /** Returns undefined for an error, and for a closed connection. */
  *#ask(line: Line, words: Commands[number], isHuge = false): Story<Reply | undefined> {
    if (!line.isOpen) return undefined;
    const judge = this.#outages.awaitReplies(this.#slot, [words], isHuge);
    let reply: Reply | undefined;
    yield (resume) =>
      line.send([words], (replies) => {
        judge(replies);
        reply = replies?.[0];
        resume();
      });
    return reply instanceof ReplyError ? undefined : reply;
  }

  /** Plays the stories at the same time. */
  *#all<T>(stories: readonly Story<T>[]): Story<T[]> {
    const results: T[] = [];
    let left = stories.length;
    function* keep(i: number, resume: () => void): Story {
      results[i] = yield* stories[i];
      if (--left === 0) resume();
    }
    yield (resume) => {
      for (const i of stories.keys()) play(this.#scene.world, keep(i, resume));
    };
    return results;
  }
}

/** Leaves a pop the time to block. */
function* afterStrike<T>(strike: () => void, story: Story<T>): Story<T> {
  yield 300;
  strike();
  return yield* story;
}
