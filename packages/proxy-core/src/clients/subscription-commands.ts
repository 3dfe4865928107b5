// SUBSCRIBE, UNSUBSCRIBE and their relatives of one client.
//
// They run one after the other, but the client's input is read on meanwhile. So a SUBSCRIBE is known to be pending as soon as it has
// arrived (`pending-subscriptions.ts`). Any other command of the client waits for them. In a long pipeline, those that subscribe share a
// round trip. If the nodes do not make a change within the time for retries, the client is disconnected.

import type { Arguments } from '@slotmesh/resp';
import type { ReplyPlace } from '@slotmesh/router';
import type { SubscriptionRule } from '../commands/rule.ts';
import { prefixOf } from '../cross-slot/databases.ts';
import { copyArguments } from '../protocol/arguments.ts';
import { Monitor } from '../pubsub/monitor.ts';
import type { UsedChannel } from '../pubsub/pending-subscriptions.ts';
import { costOfName, keyOf } from '../pubsub/subscription.ts';
import { Subscriptions } from '../pubsub/subscriptions.ts';
import { groupOf } from '../pubsub/wanted-subscriptions.ts';
import type { Task } from '../runtime/task.ts';
import { type Change, changeSubscriptions, subscribeTogether } from './change-subscriptions.ts';
import type { CommandClient } from './command-client.ts';

/** Fewer commands are not worth running together. */
const TOGETHER_MIN = 8;
/** Many subscriptions take seconds also while the nodes serve, so a shorter `retrySeconds` does not count for them. */
const PATIENCE_SECONDS_MIN = 5;

/** A command without a reply. */
interface WaitingChange extends Change {
  /** What its keys hold of the budget until it runs. */
  heldBytes: number;
  /** A node has refused it or one of its neighbours. Only alone does it get its own answer. */
  runsAlone: boolean;
  readonly place: ReplyPlace;
  /** Null if it unsubscribes. */
  readonly endPending: (() => void) | null;
}

export class SubscriptionCommands {
  /** Whether a command has no reply yet. Read for every command. */
  isChanging = false;
  readonly #client: CommandClient;
  /** The first one is running. */
  readonly #changes: WaitingChange[] = [];
  /** Null before the first subscription. */
  #subscriptions: Subscriptions | null = null;
  #monitor: Monitor | null = null;

  constructor(client: CommandClient) {
    this.#client = client;
  }

  get hasAny(): boolean {
    return this.#subscriptions !== null && this.#subscriptions.wanted.size > 0;
  }

  /** The keys of the client's subscriptions, also of those that have not begun. */
  *keys(): Generator<string> {
    yield* this.#subscriptions?.wanted.keys() ?? [];
    for (const { keys } of this.#changes) yield* keys;
  }

  execute(rule: SubscriptionRule, args: Arguments): void {
    const client = this.#client;
    if (!this.isChanging && client.caller.unanswered > 0) {
      client.hold(copyArguments(args));
      return;
    }
    const { buffer, starts, ends } = args;
    const newCount = rule.verb === 'subscribe' ? args.count - 1 : 0;
    let heldBytes = 0;
    for (let i = 1; i <= newCount; i++) heldBytes += costOfName(ends[i] - starts[i]);
    const problem = client.memory.take(heldBytes, 'these subscriptions');
    if (problem !== null) {
      client.fail(problem);
      return;
    }
    const keys = Array.from({ length: newCount }, (_, i) =>
      keyOf(rule.of, buffer, starts[i + 1], ends[i + 1]),
    );
    const endPending =
      newCount > 0 ? client.proxy.pendingSubscriptions.add(keys, client.activeMs) : null;
    const place = client.caller.reserve();
    this.#changes.push({
      rule,
      args: copyArguments(args),
      keys,
      heldBytes,
      runsAlone: false,
      place,
      endPending,
    });
    this.#subscriptions ??= new Subscriptions(client);
    if (!this.isChanging) this.#runFirst(this.#subscriptions);
  }

  monitor(args: Arguments): void {
    const client = this.#client;
    const monitor = new Monitor(client);
    this.#monitor?.close();
    this.#monitor = monitor;
    client.runAlone(
      args,
      () => monitor.start(Math.max(1, client.proxy.settings.retrySeconds) * 1000),
      () => {
        monitor.isPassing = true;
      },
    );
  }

  #runFirst(subscriptions: Subscriptions): void {
    this.isChanging = this.#changes.length > 0;
    if (!this.isChanging) return;
    const changes = this.#changes.slice(0, this.#countTogether());
    for (const change of changes) {
      this.#client.memory.release(change.heldBytes);
      change.heldBytes = 0;
    }
    const later: Uint8Array[] = [];
    const { time, settings } = this.#client.proxy;
    const patienceMs = Math.max(PATIENCE_SECONDS_MIN, settings.retrySeconds) * 1000;
    const outage = time.after(patienceMs, () => this.#client.cutOff());
    this.#client.answerLater(changes[0].place, this.#run(subscriptions, changes, later), () => {
      outage.cancel();
      for (const [i, reply] of later.entries()) changes[i + 1].place.answer(reply);
      subscriptions.release();
      for (const { endPending } of this.#changes.splice(0, 1 + later.length)) endPending?.();
      this.#runFirst(subscriptions);
    });
  }

  /** How many commands run next. They are for the same nodes, so that none waits for a shard that it does not need. */
  #countTogether(): number {
    const [first] = this.#changes;
    if (first.keys.length === 0 || first.runsAlone) return 1;
    const group = groupOf(first.keys[0]);
    const isAlike = ({ keys }: Change): boolean =>
      keys.length > 0 && keys.every((key) => groupOf(key) === group);
    const other = this.#changes.findIndex((change) => !isAlike(change));
    const count = other < 0 ? this.#changes.length : other;
    return count < TOGETHER_MIN ? 1 : count;
  }

  /** Returns the replies of the first command. Those of the others are appended to `later`, if they have run too. */
  *#run(
    subscriptions: Subscriptions,
    changes: readonly WaitingChange[],
    later: Uint8Array[],
  ): Task<Uint8Array> {
    const { protocol } = this.#client;
    const replies =
      changes.length > 1 ? yield* subscribeTogether(subscriptions, changes, protocol) : null;
    if (replies !== null) {
      later.push(...replies.slice(1));
      return replies[0];
    }
    for (const change of changes) change.runsAlone = true;
    return yield* changeSubscriptions(subscriptions, changes[0], protocol);
  }

  /** The client speaks another protocol, or has logged in as another user. */
  reconnect(): void {
    this.#subscriptions?.reconnect();
  }

  /** Ends all subscriptions. */
  close(): void {
    this.#monitor?.close();
    this.#subscriptions?.close();
    this.#subscriptions = null;
  }
}

/** The channel whose pending subscriptions a command outside a transaction has to wait for, if any. */
export function channelsUsedBy(name: string, args: Arguments, database: number): UsedChannel[] {
  if (args.count < 2) return [];
  const first = (skipped = 0) => args.buffer.subarray(args.starts[1] + skipped, args.ends[1]);
  if (name === 'publish') return [{ kind: 'channel', name: first(), isPublished: true }];
  if (name === 'spublish') return [{ kind: 'shardChannel', name: first() }];
  return name === 'get' ? [{ kind: 'channel', name: first(prefixOf(database).length) }] : [];
}
