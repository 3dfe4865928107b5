// Clients of the HTTP gateway, and the rule N16. The gateway may repeat a write, so N1 cannot judge them. Each request appends unique
// values to lists, and at the end the lists show how often each write has run, and in which order.

import { keyForSlot } from '@slotmesh/crc16-slots';
import { ReplyError } from '@slotmesh/resp';
import { HttpClient, type HttpResult, replyOf } from '../applications/http-client.ts';
import { type Connect, clientMachine, clientSockets, PROXY } from '../applications/proxy.ts';
import { countUp, getOrAdd } from '../collections.ts';
import type { ExemptionName } from '../history/exemptions.ts';
import { InvariantError, type Verdict } from '../invariants/invariant.ts';
import { isInDoubt } from '../judge/replies.ts';
import type { Dice } from '../random.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import { passwordOf } from '../world/directives.ts';
import { APPLICATION_PREFIX } from '../world/keys.ts';
import { primaryOf } from './shards.ts';
import type { ProxyAnswered } from './traffic.ts';

/** All but the first repeat lost writes. */
const CLIENTS = 5;
const PUSH_SCRIPT = "#!lua flags=allow-key-locking\nreturn redis.call('RPUSH', KEYS[1], ARGV[1])";

interface Request {
  readonly isTransaction: boolean;
  readonly hasRepeated: boolean;
  readonly values: readonly string[];
  readonly results: readonly HttpResult[];
  /** How many requests of its list had their response when it was sent. */
  readonly earlierCount: number;
  /** Why a cache may have dropped the list since the request was sent. */
  readonly lossOf: () => ExemptionName | null;
}

/** What a recommended run adds. */
interface ProxyJudge {
  readonly answered: ProxyAnswered;
  readonly watchLoss: (slot: number) => Request['lossOf'];
}

/** Is written for as long as the promise of its slot lasts. */
interface List {
  readonly slot: number;
  readonly period: number;
  readonly requests: Request[];
}

export class HttpTraffic {
  readonly outcomes: Map<string, number> = new Map();
  readonly #world: ClusterWorld;
  readonly #dice: Dice;
  readonly #connect: Connect;
  readonly #clients: readonly HttpClient[];
  /** Those that are not judged yet, by key. */
  readonly #lists = new Map<string, List>();
  readonly #proxyJudge: ProxyJudge | undefined;
  #valueCount = 0;

  constructor(world: ClusterWorld, proxyJudge?: ProxyJudge) {
    const open = clientSockets(world);
    this.#world = world;
    this.#proxyJudge = proxyJudge;
    this.#dice = world.dice('http');
    this.#connect = clientMachine(world);
    this.#clients = Array.from(
      { length: CLIENTS },
      (_, i) => new HttpClient((handler) => open(PROXY, handler), i > 0, passwordOf(world.options)),
    );
  }

  act(slot: number): void {
    const dice = this.#dice;
    const client = dice.pick(this.#clients);
    const period = this.#world.history.guarantees.periodOf(slot);
    if (client.isWaiting || period === null) return;
    const key = `${APPLICATION_PREFIX}http${period}{${keyForSlot(slot)}}`;
    const { requests } = getOrAdd(this.#lists, key, () => ({ slot, period, requests: [] }));
    const values = Array.from({ length: dice.between(1, 3) }, () => `h${++this.#valueCount}`);
    const isTransaction = dice.chance(0.3);
    const commands = values.map((value) =>
      dice.chance(0.3) ? ['EVAL', PUSH_SCRIPT, '1', key, value] : ['RPUSH', key, value],
    );
    // Only Upstash's variant of ZRANGE takes this.
    commands.push(['ZRANGE', `${key}'`, '0', '-1', 'LIMIT', '0', '1']);
    const sentMs = this.#world.nowMs;
    const earlierCount = requests.length;
    const lossOf = this.#proxyJudge?.watchLoss(slot) ?? (() => null);
    client.send(isTransaction ? '/multi-exec' : '/pipeline', commands, (results) => {
      const { hasRepeated } = client;
      this.#world.exchanged(
        null,
        'received',
        () => `by HTTP, ${values}: ${JSON.stringify(results)}`,
      );
      this.#proxyJudge?.answered(slot, sentMs, () => `by HTTP, ${values}`, results.map(replyOf));
      requests.push({ isTransaction, hasRepeated, values, results, earlierCount, lossOf });
      countUp(
        this.outcomes,
        results.some(({ error }) => error) ? 'failed requests' : 'served requests',
      );
      if (hasRepeated) countUp(this.outcomes, 'repeated requests');
      if (results.at(-1)?.error?.includes('syntax'))
        this.#fail("a node lacks Upstash's variant of ZRANGE");
    });
  }

  /** Reads and judges the lists. Returns what is still missing for that, or null. */
  audit(): Verdict {
    if (this.#clients.some(({ isWaiting }) => isWaiting)) return 'an HTTP request has no response';
    for (const [key, list] of this.#lists) {
      const place = primaryOf(this.#world, list.slot)?.place;
      if (place === undefined) continue;
      const line = this.#connect(place);
      line.send([['LRANGE', key, '0', '-1']], (replies) => {
        line.leave();
        const elements = replies?.[0];
        if (Array.isArray(elements) && this.#lists.delete(key)) this.#judge(list, elements);
      });
    }
    const [unread] = this.#lists.keys();
    return unread === undefined ? null : `no node serves ${unread}`;
  }

  #judge({ slot, period, requests }: List, elements: readonly unknown[]): void {
    const { guarantees, tally } = this.#world.history;
    if (period !== guarantees.periodOf(slot)) {
      tally.excuse('N16', 'waived');
      return;
    }
    countUp(this.outcomes, 'judged requests', requests.length);
    for (const request of requests) {
      const verdict = verdictOf(request, requests, elements, (loss) => tally.excuse('N16', loss));
      if (verdict !== null) this.#fail(`${verdict}: ${JSON.stringify(request)}`);
    }
  }

  #fail(verdict: string): void {
    this.#world.fail(new InvariantError('N16', -1, verdict));
  }
}

/** N16 for one of the requests of a list that has these elements in the end. */
export function verdictOf(
  { isTransaction, hasRepeated, values, results, earlierCount, lossOf }: Request,
  requests: readonly Request[],
  elements: readonly unknown[],
  excuse: (loss: ExemptionName) => void,
): Verdict {
  const counts = values.map((value) => elements.filter((one) => one === value).length);
  let lastLength = 0;
  for (const [i, value] of values.entries()) {
    const { result, error } = results[i];
    if (counts[i] > (hasRepeated ? 2 : 1)) return `${value} was written ${counts[i]} times`;
    if (isTransaction && counts[i] !== counts[0]) return 'a transaction has run in part';
    if (error === undefined) {
      const loss = counts[i] === 0 ? lossOf() : null;
      if (loss !== null) {
        // A cache drops a list as a whole.
        const hasEarlier =
          lastLength > 0 || requests.slice(0, earlierCount).some((one) => isKept(one, elements));
        if (hasEarlier) return `${value} is missing, and an earlier write is not`;
        excuse(loss);
        continue;
      }
      const length = Number(result);
      if (elements[length - 1] !== value) return `${value} is not where its reply says`;
      if (length <= lastLength) return `${value} has overtaken an earlier write`;
      lastLength = length;
    } else if (
      counts[i] > 0 &&
      !error.includes('may have run') &&
      !isInDoubt(new ReplyError(error))
    )
      return `${value} was refused, and has been written`;
  }
  return null;
}

/** Whether the list has an acknowledged write of the request. A repeated write may also have run later. */
function isKept({ hasRepeated, values, results }: Request, elements: readonly unknown[]): boolean {
  return !hasRepeated && values.some((one, i) => !results[i].error && elements.includes(one));
}
