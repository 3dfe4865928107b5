// What the proxy does with a command that it does not just pass on to the node of its keys.

import type { MemoryBudget, Random } from '@slotmesh/machine';
import type { Arguments, Reply, ReplyWriter } from '@slotmesh/resp';
import type { NodeAddress } from '@slotmesh/router';
import type { GuardedScripts } from '../cross-slot/guarded-scripts.ts';
import type { Metrics } from '../metrics/metrics.ts';
import type { Login } from '../nodes/greeting.ts';
import type { SentScripts } from '../nodes/sent-scripts.ts';
import type { Replies } from '../protocol/merge-replies.ts';
import type { Receivers } from '../pubsub/invalidations.ts';
import type { SubscriberLimit } from '../pubsub/subscriber-limit.ts';
import type { SubscriptionKind } from '../pubsub/subscription.ts';
import type { Tracker, TrackingClient } from '../pubsub/tracker.ts';
import type { TrackingTable } from '../pubsub/tracking-table.ts';
import type { Connection, HostTime } from '../runtime/host.ts';
import type { Task } from '../runtime/task.ts';
import type { ProxyCoreSettings } from '../settings/settings.ts';
import type { Mode } from '../single-shard/mode.ts';
import type { Accounts } from '../users/accounts.ts';

/** Which replies a client gets: see CLIENT REPLY. `skip` is for the next reply only. */
export type ReplyMode = 'on' | 'off' | 'skip';

/** A client, as commands see and change it. */
export interface Client extends TrackingClient {
  readonly id: number;
  readonly connection: Connection;
  /** When it has connected and when it has sent the last command, in milliseconds of the monotonic clock. */
  readonly connectedMs: number;
  readonly activeMs: number;
  /** Set by CLIENT SETNAME and CLIENT SETINFO. */
  name: string;
  libraryName: string;
  libraryVersion: string;
  /** Set by CLIENT CAPA: the letters that CLIENT LIST shows. */
  capabilities: string;
  /** Set by SELECT. Change it only in a command that `waits`. */
  database: number;
  /** The mode in which its commands are served. It follows the proxy's between two commands. */
  readonly mode: Mode;
  /** Its commands without keys go to the node of this slot. */
  readonly homeSlot: number;
  /** The user that it is logged in as. */
  readonly userName: string;
  /** Change it only in a command that `waits`. */
  protocol: 2 | 3;
  isLoggedIn: boolean;
  replyMode: ReplyMode;
  /** The name of its last command, such as `client|list`. */
  readonly lastCommand: string;
  readonly proxy: ProxyFacts;
  /** Null without CLIENT TRACKING. */
  tracker: Tracker | null;
  stopTracking(): void;
  /** Closes the connection after the replies to all commands so far. */
  leave(): void;
  /** Asks a node about a login. If it accepts, the client has the rights of that user. Returns the error, or null. */
  logInToNodes(login: Login): Task<string | null>;
  /** Adds a login that the proxy itself has refused to ACL LOG. `commandName` is the word that the client sent. */
  logFailedLogin(userName: string, commandName: string): void;
  /** Asks a node whether the client may select a database. Returns the error, or null. */
  tryDatabase(database: number): Task<string | null>;
  /** Whether it gets nothing but messages, because it has subscriptions and speaks RESP2. */
  readonly isSubscribed: boolean;
  /** Forgets an open transaction, watched keys, subscriptions, and the user of the nodes. */
  forgetState(): void;
}

/** What commands know of the proxy. */
export interface ProxyFacts extends Receivers {
  readonly tracking: TrackingTable;
  readonly settings: ProxyCoreSettings;
  readonly subscriberLimit: SubscriberLimit;
  /** Where clients connect. */
  readonly port: number;
  /** The id of the one node that cluster clients see. */
  readonly nodeId: string;
  readonly redisVersion: string;
  /** The modules of the nodes, as HELLO lists them. */
  readonly modules: readonly ReadonlyMap<string, Reply>[];
  /** Ends when the version and the modules are known, or no node answers. Null: there is nothing to wait for. */
  untilNodesAreKnown(): Task<void> | null;
  /** Those of this worker. */
  readonly clients: Iterable<Client>;
  /** Returns the number of clients of all workers. */
  countClients(): Task<number>;
  readonly accounts: Accounts;
  readonly scripts: GuardedScripts;
  readonly sentScripts: SentScripts;
  /** That of this worker. */
  readonly budget: MemoryBudget;
  readonly metrics: Metrics;
  readonly time: HostTime;
  readonly random: Random;
}

/** A command that the proxy answers itself. */
export interface LocalRule {
  readonly kind: 'local';
  /** Whether it is executed only after the replies to all earlier commands, because it changes how replies are sent. */
  readonly waits?: boolean;
  /** Whether it reads no argument as text, so that they may have any length. */
  readonly takesBytes?: boolean;
  /** What the nodes are asked before; null if nothing. An error that the task returns is the reply, and `run` is not called then. */
  readonly prepare?: (client: Client, args: Arguments) => Task<string | null> | null;
  /** Writes one reply, or none. */
  readonly run: (client: Client, args: Arguments, reply: ReplyWriter) => void;
}

/** A command about the proxy as a whole. If it has several workers, all of them execute it, and their replies are merged. */
export interface ProxyRule {
  readonly kind: 'proxy';
  /** Writes the reply of one worker. `client` is null if another worker has it. */
  readonly run: (
    proxy: ProxyFacts,
    args: Arguments,
    reply: ReplyWriter,
    client: Client | null,
  ) => void;
  /** Returns the bytes of the reply in the `protocol` of the client. Those of the workers are in RESP2. */
  readonly merge: (replies: Replies, args: Arguments, protocol: 2 | 3) => Uint8Array;
}

/** A command that goes to the node of a slot, although it has no key. */
export interface SlotRule {
  readonly kind: 'slot';
  /** Null: the argument is no slot, so any node can answer with the error. */
  readonly slotOf: (args: Arguments) => number | null;
}

/** What one node has answered. Strings are text. */
export interface NodeAnswer {
  /** `host:port`. */
  readonly node: string;
  readonly reply?: Reply;
  /** Why there is no reply. */
  readonly problem?: string;
}

/** One call of a command for several nodes. */
export interface NodesCall {
  readonly client: Client;
  readonly args: Arguments;
  /** The lowest slot of each primary, in ascending order, by the present slot table. */
  readonly slots: readonly number[];
  /** Makes sure that the slot table has all primaries. */
  findPrimaries(): Task<void>;
  primaryOf(slot: number): NodeAddress;
  /** Sends an encoded command to the primary of a slot. Returns the bytes of the reply, in the client's protocol. */
  send(slot: number, command: Uint8Array): Task<Uint8Array>;
  /** Like {@link send}, for a question that the proxy needs for the command. It has the proxy's rights where the client lacks them. */
  ask(slot: number, question: readonly string[]): Task<Uint8Array>;
  /** Whether the client's user may run a command, as far as the proxy knows. */
  mayRun(command: readonly string[]): boolean;
  /** Sends `first` and then the client's command or `words`, which may block, on a connection of their own. Returns the first error or the last reply. */
  sendBlocking(slot: number, first: Uint8Array, words?: readonly string[]): Task<Uint8Array>;
  /** Sends it to all primaries. Without an argument: the command of the client. */
  sendToAll(command?: Uint8Array): Task<readonly Uint8Array[]>;
  /** Sends the client's command to the nodes without slots. Their failures are ignored. */
  sendToOthers(): Task<void>;
  /** Sends the client's command to every node, on new connections. Returns null if the nodes cannot be listed. */
  askEveryNode(): Task<readonly NodeAnswer[] | null>;
  /** Returns what the rule's `inWorker` writes in each worker, in RESP2. */
  askWorkers(): Task<Replies>;
}

/** A read of all keys, as the primary of a single shard gets it. */
export interface ShardRead {
  readonly command: Uint8Array;
  /** Makes the client's reply of the node's. */
  readonly finish: (reply: Uint8Array) => Uint8Array;
}

/**
 * A command for the whole cluster. It waits for the replies to earlier commands, and later ones wait for its reply. So the client sees
 * the same order as with one server.
 */
export interface NodesRule {
  readonly kind: 'nodes';
  /** Returns the bytes of the reply. */
  readonly run: (call: NodesCall) => Task<Uint8Array>;
  /** In a single shard the command waits for nothing, unless this returns null. `primary` looks at the present slot table. */
  readonly inShard?: (
    args: Arguments,
    proxy: ProxyFacts,
    primary: () => NodeAddress | undefined,
  ) => ShardRead | null;
  /** The proxy's own part of the command: see {@link NodesCall.askWorkers}. */
  readonly inWorker?: (proxy: ProxyFacts, args: Arguments, reply: ReplyWriter) => void;
}

/** A command that can wait for something. It has a connection of its own while it does. */
export interface BlockingRule {
  readonly kind: 'blocking';
  /** Whether this call can wait. */
  readonly canBlock: (args: Arguments) => boolean;
}

/** MULTI, EXEC, DISCARD, WATCH and UNWATCH. */
export interface TransactionRule {
  readonly kind: 'transaction';
  readonly step: 'multi' | 'exec' | 'discard' | 'watch' | 'unwatch';
}

/** SUBSCRIBE and its relatives. */
export interface SubscriptionRule {
  readonly kind: 'subscription';
  readonly verb: 'subscribe' | 'unsubscribe';
  readonly of: SubscriptionKind;
}

/** PUBLISH, which goes to the node that has the subscribers. */
export interface PublishRule {
  readonly kind: 'publish';
}

/** A command with the text of a script. */
export interface SourceRule {
  readonly kind: 'source';
}

/** A command that clients cannot use. */
export interface RefusedRule {
  readonly kind: 'refused';
  /** Why, in words that follow the command's name. */
  readonly reason: string;
}

export type CommandRule =
  | LocalRule
  | ProxyRule
  | SlotRule
  | NodesRule
  | BlockingRule
  | TransactionRule
  | SubscriptionRule
  | PublishRule
  | SourceRule
  | RefusedRule;

/** Rules by the full name of the command, such as `get` or `client|list`. `client|*` is for all other subcommands. */
export type CommandRules = Readonly<Record<string, CommandRule>>;
