// SUBSCRIBE, UNSUBSCRIBE and their relatives of one client.
//
// They run one after the other, but the client's input is read on meanwhile. So a SUBSCRIBE is known to be pending as soon as it has
// arrived (`pending-subscriptions.ts`). Any other command of the client waits for them.

import type { Arguments } from '@slotmesh/resp';
import type { ReplyPlace } from '@slotmesh/router';
import { copyArguments, listArguments } from '../commands/arguments.ts';
import type { SubscriptionRule } from '../commands/rule.ts';
import { prefixOf } from '../cross-slot/databases.ts';
import { changeSubscriptions } from '../pubsub/change-subscriptions.ts';
import type { UsedChannel } from '../pubsub/pending-subscriptions.ts';
import type { Subscription } from '../pubsub/subscription.ts';
import { Subscriptions } from '../pubsub/subscriptions.ts';
import type { CommandClient } from './command-client.ts';

/** A command without a reply. */
interface Change {
  readonly rule: SubscriptionRule;
  readonly named: readonly Subscription[];
  readonly place: ReplyPlace;
  /** Null if it unsubscribes. */
  readonly endPending: (() => void) | null;
}

export class SubscriptionCommands {
  /** Whether a command has no reply yet. Read for every command. */
  isChanging = false;
  readonly #client: CommandClient;
  /** The first one is running. */
  readonly #changes: Change[] = [];
  /** Null before the first subscription. */
  #subscriptions: Subscriptions | null = null;

  constructor(client: CommandClient) {
    this.#client = client;
  }

  get hasAny(): boolean {
    return this.#subscriptions !== null && this.#subscriptions.size > 0;
  }

  /** The client's subscriptions, also those that have not begun. */
  get all(): Subscription[] {
    const waiting = this.#changes.flatMap(({ rule, named }) =>
      rule.verb === 'subscribe' ? named : [],
    );
    return [...(this.#subscriptions?.all ?? []), ...waiting];
  }

  execute(rule: SubscriptionRule, args: Arguments): void {
    const client = this.#client;
    if (!this.isChanging && client.caller.unanswered > 0) {
      client.hold(copyArguments(args));
      return;
    }
    const { pendingSubscriptions } = client.proxy;
    const [, ...names] = listArguments(args);
    const named = names.map((name) => ({ kind: rule.of, name: name.slice() }));
    const endPending =
      rule.verb === 'subscribe' ? pendingSubscriptions.add(named, client.activeMs) : null;
    this.#changes.push({ rule, named, place: client.caller.reserve(), endPending });
    this.#subscriptions ??= new Subscriptions(client);
    if (!this.isChanging) this.#runFirst(this.#subscriptions);
  }

  #runFirst(subscriptions: Subscriptions): void {
    this.isChanging = this.#changes.length > 0;
    if (!this.isChanging) return;
    const [{ rule, named, place, endPending }] = this.#changes;
    const changing = changeSubscriptions(subscriptions, rule, named, this.#client.protocol);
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
