// SUBSCRIBE, UNSUBSCRIBE and their relatives of one client.
//
// They run one after the other, but the client's input is read on meanwhile. So a SUBSCRIBE is known to be pending as soon as it has
// arrived (`pending-subscriptions.ts`). Any other command of the client waits for them.

import type { Arguments } from '@slotmesh/resp';
import type { ReplyPlace } from '@slotmesh/router';
import { copyArguments } from '../commands/arguments.ts';
import type { SubscriptionRule } from '../commands/rule.ts';
import { prefixOf } from '../cross-slot/databases.ts';
import { type Change, changeSubscriptions } from '../pubsub/change-subscriptions.ts';
import type { UsedChannel } from '../pubsub/pending-subscriptions.ts';
import { costOfName, keyOf } from '../pubsub/subscription.ts';
import { Subscriptions } from '../pubsub/subscriptions.ts';
import type { CommandClient } from './command-client.ts';

/** A command without a reply. */
interface WaitingChange extends Change {
  /** What its keys hold of the budget until it runs. */
  readonly heldBytes: number;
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
    this.#changes.push({ rule, args: copyArguments(args), keys, heldBytes, place, endPending });
    this.#subscriptions ??= new Subscriptions(client);
    if (!this.isChanging) this.#runFirst(this.#subscriptions);
  }

  #runFirst(subscriptions: Subscriptions): void {
    this.isChanging = this.#changes.length > 0;
    if (!this.isChanging) return;
    const [change] = this.#changes;
    const { heldBytes, place, endPending } = change;
    this.#client.memory.release(heldBytes);
    const changing = changeSubscriptions(subscriptions, change, this.#client.protocol);
    this.#client.answerLater(place, changing, () => {
      subscriptions.release();
      endPending?.();
      this.#changes.shift();
      this.#runFirst(subscriptions);
    });
  }

  /** The client speaks another protocol, or has logged in as another user. */
  reconnect(): void {
    this.#subscriptions?.reconnect();
  }

  /** Ends all subscriptions. */
  close(): void {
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
