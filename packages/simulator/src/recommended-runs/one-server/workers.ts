// Blocked workers and logins during a long outage, and the rule S14. As at one server that is down, they are disconnected and connect again.

import type { Reply } from '@slotmesh/resp';
import type { Line } from '../../applications/line.ts';
import { keepAlive } from '../../applications/proxy.ts';
import { countUp } from '../../collections.ts';
import { firstFault } from '../../invariants/invariant.ts';
import { demand } from '../../join-runs/rules.ts';
import { play, type Story } from '../../story.ts';
import { APPLICATION_PREFIX, tagOf } from '../../world/keys.ts';
import type { Scene } from '../scene.ts';
import { logIn } from './log-in.ts';
import { type Outages, RETRY_MS } from './outages.ts';

/** The proxy gives a silent node up, and then repeats the command. Its probes and pauses add to both times. */
const WAIT_MS_MAX = 2 * (RETRY_MS + 8000);
const RECONNECT_MS = 1000;
/** Celery polls, and other workers block for good. */
const TIMEOUTS_S = [1, 0];

export class Workers {
  readonly #scene: Scene;
  readonly #outages: Outages;
  /** The queues whose workers have not got their job yet. */
  readonly #queues = new Set<string>();

  constructor(scene: Scene, outages: Outages) {
    this.#scene = scene;
    this.#outages = outages;
    for (const timeoutS of TIMEOUTS_S) {
      const queue = `${APPLICATION_PREFIX}jobs${timeoutS}{${tagOf(scene.slots[0])}}`;
      this.#queues.add(queue);
      play(scene.world, this.#work(queue, timeoutS));
    }
  }

  /** Each worker must get a job. The cluster must be at rest. */
  *finish(): Story {
    const scene = this.#scene;
    for (const queue of [...this.#queues]) {
      // A full store has no room for a job.
      const [length] = yield* scene.insist([['RPUSH', queue, 'job']]);
      if (typeof length !== 'number') this.#queues.delete(queue);
    }
    yield scene.eventually('S14', () => {
      keepAlive(scene.world);
      return firstFault(this.#queues, (queue) => `the worker of ${queue} gets no job`);
    });
  }

  *#work(queue: string, timeoutS: number): Story {
    const { world, slots, outcomes } = this.#scene;
    while (this.#queues.has(queue)) {
      const line = logIn(world, this.#outages, slots[0]);
      // The proxy answers PING as soon as the login has succeeded.
      yield* this.#ask(line, ['PING'], true);
      while (line.isOpen && this.#queues.has(queue)) {
        const reply = yield* this.#ask(line, ['BLPOP', queue, `${timeoutS}`], timeoutS > 0);
        if (Array.isArray(reply)) this.#queues.delete(queue);
      }
      if (!line.isOpen) countUp(outcomes, 'disconnected workers');
      line.leave();
      yield RECONNECT_MS;
    }
  }

  *#ask(line: Line, words: readonly string[], mustEnd: boolean): Story<Reply | undefined> {
    const { world, slots } = this.#scene;
    const what = `${words.join(' ')}, sent at ${world.nowMs} ms`;
    const judge = this.#outages.awaitReplies(slots[0], [words]);
    let replies: readonly Reply[] | null | undefined;
    if (mustEnd)
      world.after(WAIT_MS_MAX, () =>
        demand('S14', replies === undefined && `${what}, has no reply, and is still connected`),
      );
    yield (resume) =>
      line.send([words], (received) => {
        replies = received;
        judge(received);
        resume();
      });
    return replies?.[0];
  }
}
