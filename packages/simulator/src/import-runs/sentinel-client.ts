// A client that finds its primary as the libraries for Redis Sentinel do. Like them, it has no timeout for data, and stays after an error.

import type { Reply } from '@slotmesh/resp';
import type { Line, LineEvents } from '../applications/line.ts';
import { play, type Story } from '../story.ts';
import type { Place } from '../world/contract.ts';
import type { Scene } from './scene.ts';
import { SENTINEL_NAME, type Side, sentinelOf } from './side.ts';

const QUESTION_MS_MAX = 2000;
const RETRY_MS = 100;

export class SentinelClient {
  /** The primary by the last answer or event. */
  told: Place | null = null;
  readonly #scene: Scene;
  readonly #side: Side;
  /** Without a subscription, it asks again only after a disconnect. */
  readonly #subscribes: boolean;
  #sentinel: Line | null = null;
  #data: Line | null = null;
  #asked: number;
  #isSearching = false;

  constructor(scene: Scene, side: Side, first: number, subscribes: boolean) {
    this.#scene = scene;
    this.#side = side;
    this.#asked = first;
    this.#subscribes = subscribes;
  }

  /** Null while it looks for the primary. */
  line(): Line | null {
    const isLost = !this.#data?.isOpen || (this.#subscribes && !this.#sentinel?.isOpen);
    if (isLost && !this.#isSearching) play(this.#scene.world, this.#search());
    return this.#data?.isOpen ? this.#data : null;
  }

  *#search(): Story {
    this.#isSearching = true;
    // A subscriber relies on the events alone, so that a missing one shows.
    if (!this.#sentinel?.isOpen) yield* this.#ask();
    const { told } = this;
    if (told !== null && !this.#data?.isOpen) {
      const line = this.#scene.connect(told);
      const role = yield* this.#call(line, [['ROLE']]);
      if (Array.isArray(role) && role[0] === 'master' && told === this.told) this.#data = line;
      else line.leave();
    }
    if (told === null || !this.#data?.isOpen) yield RETRY_MS;
    this.#isSearching = false;
  }

  *#ask(): Story {
    const { nodes } = this.#side;
    const former = this.told;
    const pushed: LineEvents['pushed'] = ({ items: [kind, , message] }) => {
      if (kind !== 'message') return;
      this.#scene.count('+switch-master');
      this.#learn(String(message).split(' ').slice(3));
    };
    const line = this.#scene.connect(sentinelOf(nodes[this.#asked++ % nodes.length]), { pushed });
    this.#sentinel = line;
    if (this.#subscribes) {
      line.send([['HELLO', '3']]);
      line.write([['SUBSCRIBE', '+switch-master']]);
    }
    const reply = yield* this.#call(line, [['SENTINEL', 'GET-MASTER-ADDR-BY-NAME', SENTINEL_NAME]]);
    if (!Array.isArray(reply)) this.told = null;
    else if (this.told === former) this.#learn(reply.map(String));
    if (!this.#subscribes || this.told === null) line.leave();
  }

  #learn([host, port]: readonly string[]): void {
    if (host !== this.told?.host) this.#data?.leave();
    this.told = { host, port: Number(port) };
  }

  *#call(line: Line, commands: string[][]): Story<Reply> {
    let reply: Reply | undefined;
    this.#scene.world.after(QUESTION_MS_MAX, () => reply === undefined && line.leave());
    yield (resume) =>
      line.send(commands, (replies) => {
        reply = replies?.[0] ?? null;
        resume();
      });
    return reply ?? null;
  }
}
