// A simulated cluster as everything outside this folder sees it: faults, operators, clients, checks, scripts and the
// phases of a run. They use these interfaces and never the classes behind them, so another kind of node can take their
// place: `createWorld` of the registry is the only reference to a class.

import type { BusMessage } from '@slotmesh/cluster-bus';
import type {
  ClusterNotice,
  ClusterOptions,
  OperatorCommand,
  OperatorOutcome,
} from '@slotmesh/cluster-core';
import type { ClusterCore } from '@slotmesh/cluster-core/internal';
import type { SlotSet } from '@slotmesh/crc16-slots';
import type { NodesConf } from '@slotmesh/nodes-conf';
import type { ReplicationNotice } from '@slotmesh/replication';
import type { Replication } from '@slotmesh/replication/internal';
import type { Arguments, CommandArgument, Reply } from '@slotmesh/resp';
import type { Instruments, ServedCommand } from '@slotmesh/server';
import type { LinkId, Topology } from '@slotmesh/topology';
import type { NodeDisk } from '../disk/node-disk.ts';
import type { SimulationOptions } from '../options.ts';
import type { Dice } from '../random.ts';

// ---- the world -------------------------------------------------------------------------------------------------------

/** A simulated cluster in virtual time. */
export interface World {
  readonly options: SimulationOptions;
  /** Virtual milliseconds since the run began; whole. */
  readonly nowMs: number;
  /** Events that have happened. */
  readonly events: number;
  /** Nodes of the cluster, by their index; {@link strangers} have indices as well. */
  readonly nodes: readonly SimNode[];
  /** Nodes of another cluster. The fault or script that created them controls them. */
  readonly strangers: readonly SimNode[];
  readonly network: Network;
  /** Nodes whose process exists. */
  upNodes(): SimNode[];
  /** Nodes whose process exists and is not paused. */
  liveNodes(): SimNode[];
  /** Creates a node that is not started and knows no other. */
  createNode(): SimNode;
  createStranger(): SimNode;
  /** An address that no node has had. */
  newPlace(): Place;
  /** Calls a function once, after some virtual time. */
  after(delayMs: number, run: () => void): void;
  /** The random stream of that name, from its beginning. */
  dice(name: string): Dice;
  /** Adds observers. Each event is told to all of them, in their order. To be called before the first event. */
  observe(...observers: readonly Observer[]): void;
  /** Writes a line to the event log. */
  note(what: string, detail: string, node?: SimNode): void;
  /** Executes the next event. Throws what an observer has thrown meanwhile. */
  step(): void;
  /** Throws what an observer has thrown since the last event. */
  check(): void;
  /** Executes all events of the next milliseconds. */
  run(forMs: number): void;
  /** Runs until the condition holds, and checks it every 100 ms. False if it does not hold within the limit. */
  runUntil(holds: () => boolean, limitMs: number): boolean;
  /** The hash of all that has happened: equal for equal runs. */
  digest(): string;
}

// ---- nodes -----------------------------------------------------------------------------------------------------------

/** The file in which a node keeps its table of the cluster. */
export const NODES_FILE = 'nodes.conf';

export { BUS_PORT_OFFSET } from '@slotmesh/topology/internal';

/** An address in the simulated network. */
export interface Place {
  readonly host: string;
  readonly port: number;
}

/**
 * How a process ended. `killed`: the system closed its connections. `powerLost`: its machine went down as well, so peers are
 * not told, and writes that were not synced may be lost. `diskFailed`: it could not save its table at the start.
 * `startRefused`: it did not start at all, because its file is damaged or its address is taken.
 */
export type End = 'killed' | 'powerLost' | 'diskFailed' | 'startRefused';

/** The clock of a machine. Faults change it. */
export interface NodeClock {
  /** Milliseconds of this clock in a millisecond of virtual time. */
  readonly rate: number;
  /** How far the wall clock is ahead of virtual time, ms. */
  wallOffsetMs: number;
  /** How late timers are, ms. Called for each timer; null = they are in time. */
  lateMs: (() => number) | null;
  /** The virtual time until which a timer may still be overdue, also after the fault has ended. */
  lateUntilMs?: number;
}

/** An address, a disk and a clock, and the process that runs there most of the time. */
export interface SimNode {
  /** Identifies the node in its world. Its id may change (CLUSTER RESET HARD), its index never does. */
  readonly index: number;
  readonly place: Place;
  readonly clock: NodeClock;
  readonly disk: NodeDisk;

  // The process.

  /** Unix time as the cluster's rules see it, ms. Never decreases within a life. */
  readonly clockMs: number;
  /** Number of starts. */
  readonly life: number;
  readonly isUp: boolean;
  /** A long script is paused. */
  readonly isBusy?: boolean;
  /** Stopped as by SIGSTOP: its clock goes on, input waits, timers do not fire. */
  readonly isPaused: boolean;
  /** It has received SIGTERM and waits for its replicas, or saves its data. */
  readonly isShuttingDown: boolean;
  /** Starts a process from the files on the disk. False if it refuses to start. No effect, and true, if it is up. */
  start(place?: Place): boolean;
  /** Ends the process. No effect if there is none. */
  stop(end: End, dice: Dice): void;
  /** SIGTERM. `failover`: as with `shutdown-on-sigterm failover`. */
  shutDown(dice: Dice, failover?: boolean): void;
  pause(): void;
  /** Undoes one {@link pause}. After the last one, timers fire first, then the node handles the input that has waited. */
  resume(): void;

  // The state of the process, or of the last one if there is none.

  /** The node at the other side of a link of the bus; undefined if the link is closed. */
  peerOf(link: LinkId): SimNode | undefined;

  readonly id: string;
  readonly core: ClusterCore;
  readonly topology: Topology;
  /** The latest content of nodes.conf that is certainly on the disk; null if there is no file. */
  readonly saved: NodesConf | null;
  /** Why the last save of nodes.conf has failed; null: it has not. Until it can save again, the node refuses changes of the cluster. */
  readonly saveError: string | null;
  readonly replication: Replication;
  readonly position: Position;
  /** The node that got its last PSYNC. */
  readonly source: SimNode | null;
  /** The ids that the source had when this node wrote on that connection. A hard reset may come in the middle of a handshake. @internal */
  readonly sourceIds?: ReadonlySet<string>;
  readonly data: NodeData;
  /** It has dropped its data and is loading those of its primary. */
  readonly isLoading: boolean;
  /** It hides keys of slots that it has lost, until they are in a file. */
  readonly isSavingSlots?: boolean;
  /** It is a primary with durable writes: its replies wait for the members of its shard. */
  readonly holdsReplies?: boolean;
  /** Its users and libraries of functions. Missing in a kind of node that has none. */
  readonly definitions?: NodeDefinitions;

  // Operators. The node must be live.

  /** A CLUSTER subcommand. */
  execute(command: OperatorCommand): OperatorOutcome;
  /** Whether the slot is on its way to this node, key by key or as a whole. */
  isArriving(slot: number): boolean;
  /** Slots that move as a whole, from this node or to it. */
  readonly movingSlots: SlotSet;
  /** Sends commands as a tool does, and calls `answered` with the last reply. There is none if the process ends before. */
  send(commands: readonly Words[], answered?: (reply: Reply) => void): void;
  /** CONFIG SET. */
  configure(options: Partial<ClusterOptions>): void;
  /** BGSAVE. Calls `done` when the data are on the disk, or when saving has failed. */
  saveData(done?: () => void): void;
  /** Deletes the data file, and the append-only file. */
  loseDataFile(): void;

  // Clients.

  /** Sends a command. The node handles it when its process runs; there is no reply if the process ends before. */
  request(request: ClientRequest, answered: (reply: ClientReply) => void): void;
  /** Sends a PUBLISH, or a SPUBLISH to the node's own shard. */
  publish(channel: Uint8Array, message: Uint8Array, sharded: boolean): void;
}

/**
 * The data of a node. Each write has a unique number. It creates a key that is named by that number, or adds an element with it to the
 * collection of its slot.
 */
export interface NodeData {
  /** Number of writes whose key or element is there. */
  readonly size: number;
  /** Equal for equal data. */
  readonly digest: number;
  /** Equal for equal data, and for equal groups of streams. Reads everything, so it is for clusters at rest. */
  wholeDigest(): number;
  /** The slots that have keys. */
  slots(): Iterable<number>;
  keysOf(slot: number): string[];
  /** The numbers of the writes to a slot that are there. */
  valuesOf(slot: number): ReadonlySet<number>;
  has(slot: number, value: number): boolean;
  /** Deletes everything without the knowledge of the server, and returns how many bytes stay in use. For a process that is about to end. */
  drain(): number;
}

/** The users and libraries of functions of a node. */
export interface NodeDefinitions {
  /** The rules or the code of each, by its name. */
  readonly texts: ReadonlyMap<string, string>;
  /** All members have reported the same ones as saved. */
  readonly isConfirmed: boolean;
}

/** A key is set or deleted, or an element is added to the collection of the slot or removed from it. */
export interface Change {
  readonly kind: 'add' | 'remove';
  readonly slot: number;
  readonly value: number;
  readonly isElement?: boolean;
}

/** An offset in a replication history. */
export interface Position {
  readonly id: string;
  readonly offset: number;
}

/** A command with keys of one slot. */
export interface ClientRequest {
  readonly slot: number;
  /** Makes it a write. Several changes are one transaction. */
  readonly changes?: readonly Change[];
  /**
   * Makes it a write that takes elements out of the collection of the slot. The reply tells which ones. The number selects one of the
   * commands that do this.
   */
  readonly take?: number;
  /** WAIT after the write. */
  readonly wait?: { readonly replicas: number; readonly timeoutMs: number };
  /** The client disconnects after this time if it has not got all replies. */
  readonly leaveAfterMs?: number;
  /** The client has sent READONLY on this connection. */
  readonly readonlyClient: boolean;
  /** The client has sent ASKING before. */
  readonly asking: boolean;
}

/** A command as it is typed. */
export type Words = readonly CommandArgument[];

/** MOVED and ASK tell where the client should go on. */
export type ClientReply =
  | { readonly kind: 'done' | 'refused' }
  | { readonly kind: 'tryAgain' }
  | { readonly kind: 'moved' | 'ask'; readonly place: Place };

// ---- the network -----------------------------------------------------------------------------------------------------

/** The connections between nodes. Of each pair, both nodes open one on the bus; a replica opens one to its primary. */
export interface Network {
  /** One-way delay of a message: a minimum and the mean of an exponential part. */
  delay: { readonly minMs: number; readonly meanMs: number };
  /** Probabilities that a message on the bus is lost, duplicated or reordered, which TCP prevents; null = none is. */
  beyondTcp: { readonly loss: number; readonly duplicate: number; readonly reorder: number } | null;
  /** Decides what happens to each message that is about to leave on the bus; null = all pass. */
  filter: MessageFilter | null;
  /** Messages that arrived on the bus. */
  readonly delivered: number;
  /** All connections that at least one side considers open, oldest first. */
  connections(): readonly Connection[];
  /**
   * Delays all traffic from one node to another until {@link release} has been called as often. Held messages arrive then,
   * in order. `replication`: only replication, and not the bus.
   */
  hold(from: SimNode, to: SimNode, traffic?: Traffic): void;
  release(from: SimNode, to: SimNode, traffic?: Traffic): void;
  /** Whether {@link hold} delays all traffic of that direction. */
  isHeld(from: SimNode, to: SimNode): boolean;
  /**
   * Resets the connections that one node has opened to another, and refuses new ones, as a firewall does. Returns a function that
   * ends this. `channel`: only those of the bus, or only the others.
   */
  reject(from: SimNode, to: SimNode, channel?: Connection['channel']): () => void;
  /** Delays what goes to one side of one bus connection until {@link resume}. Other connections overtake it. */
  stall(connection: Connection, to: Side): void;
  resume(connection: Connection, to: Side): void;
  /** A node reads no faster than this: ms for a message of the bus, and for a KiB of replication. 0 = no limit. */
  throttle(to: SimNode, ms: number, traffic?: Traffic): void;
  /** Breaks a connection and loses what is in flight. Sides that are not told go on writing in vain. */
  reset(connection: Connection, told: Told): void;
  /** From now on, writing on a connection that was reset closes it. */
  mend(connection: Connection): void;
  /** Ends everything that faults have done to the network. */
  heal(): void;

  /** Delivers a message to one side of a connection, in the name of the other side. */
  forge(connection: Connection, to: Side, message: BusMessage): void;
  /** A process that is no node connects to the bus of a node, sends messages, and disconnects. */
  intrude(to: SimNode, host: string, messages: readonly BusMessage[]): void;
}

export type Traffic = 'all' | 'replication';

/** `hold` delays the message and all that follow it on the same connection, until {@link Network.resume}. */
export type MessageFilter = (
  connection: Connection,
  to: Side,
  message: BusMessage,
) => 'pass' | 'drop' | 'hold';

/** The sides of a connection: the node that opened it, and the node that accepted it. */
export type Side = 'from' | 'to';

/** Which sides notice that a connection was reset. */
export type Told = 'both' | Side | 'nobody';

/** A connection between two nodes, as faults see it. */
export interface Connection {
  readonly channel: 'bus' | 'data';
  readonly from: SimNode;
  readonly to: SimNode;
  /** Both processes exist, and both consider it open. */
  readonly isOpen: boolean;
  /** Nothing arrives any more. A process that has not been told notices it when it writes. */
  readonly isBroken: boolean;
}

// ---- observers -------------------------------------------------------------------------------------------------------

/** A message that a client published. */
export interface Publication {
  readonly channel: Uint8Array;
  readonly message: Uint8Array;
  readonly sharded: boolean;
}

type CommandEnded = Parameters<NonNullable<Instruments['commands']>['ended']>;
/** One run of a command in a server, and how it has ended. */
export type WatchedCall = CommandEnded[0];
export type CallEnd = CommandEnded[1];

/** Is told what happens in a world. An observer changes nothing; it may throw to end the run. */
export interface Observer {
  started?(node: SimNode): void;
  /** The server has loaded its files, and has not served their data yet. */
  loaded?(node: SimNode): void;
  stopped?(node: SimNode, end: End): void;
  /** A line for the event log: a phase, a fault, a step of an operator, trouble of a node. */
  noted?(what: string, detail: string, node: SimNode | null): void;
  /** A line that the server of a node logs. */
  logged?(node: SimNode, line: string): void;

  // The cluster bus and the rules behind it.

  linkUp?(node: SimNode, link: LinkId, remoteHost: string): void;
  linkDown?(node: SimNode, link: LinkId): void;
  /** A message leaves. All that had to be saved before is on the disk. */
  sending?(node: SimNode, link: LinkId, message: BusMessage): void;
  /** A message has arrived, and the node has not handled it yet. */
  receiving?(node: SimNode, link: LinkId, message: BusMessage): void;
  /** The node's timer fires. The node has not reacted yet. */
  ticking?(node: SimNode): void;
  /** The rules have handled a batch of inputs. Their effects are not carried out yet. */
  settled?(node: SimNode): void;
  noticed?(node: SimNode, notice: ClusterNotice): void;
  /** An operator's command was answered. Its effects are not carried out yet. */
  executed?(node: SimNode, command: OperatorCommand, outcome: OperatorOutcome): void;
  /** A leader of durable writes is about to bring its table in line with the records, and has done so. */
  reclaiming?(node: SimNode): void;
  reclaimed?(node: SimNode): void;
  /** The reply that confirms an operator's command leaves the node, and no other command was given since. */
  confirmed?(node: SimNode, command: OperatorCommand): void;

  // Clients.

  /** The node has decided to execute a command, and not to redirect or refuse it. */
  served?(node: SimNode, command: ServedCommand): void;
  /** Not for the judge `nodes`: the handler of any command is about to run, or has run. */
  commandBeginning?(node: SimNode, call: WatchedCall, args: Arguments): void;
  commandEnded?(node: SimNode, call: WatchedCall, end: CallEnd): void;
  /** A command of the node takes this long. */
  worked?(node: SimNode, forMs: number): void;
  /** An application has sent something or has got a reply, or a node has executed it. */
  exchanged?(node: SimNode | null, what: string, detail: () => string): void;
  /** The reply to a read leaves the node. */
  read?(node: SimNode, slot: number): void;
  /** The reply to a write leaves the node. */
  acknowledged?(node: SimNode, changes: readonly Change[], position: Position): void;
  /** WAIT was answered: so many replicas have these changes. */
  waited?(node: SimNode, changes: readonly Change[], position: Position, replicas: number): void;
  /** A client has disconnected without a reply to its write. */
  left?(node: SimNode, changes: readonly Change[]): void;
  published?(node: SimNode, publication: Publication): void;
  /** A message that was published at another node reaches the subscribers of this one. */
  delivered?(node: SimNode, publication: Publication): void;

  // Data and replication.

  replicationNoticed?(node: SimNode, notice: ReplicationNotice): void;
  /** The node has executed commands of clients, or its own, up to a position, and has not sent them to its replicas yet. */
  wrote?(node: SimNode, position: Position): void;
  /** The node has executed commands of its primary, up to a position. */
  applied?(node: SimNode, position: Position): void;
  /** A replica is synchronized, and its primary's stream follows. */
  streamBegun?(node: SimNode): void;
  /** Bytes of a primary's stream have arrived. The first one is behind the position. */
  streamReceived?(node: SimNode, position: Position, bytes: Uint8Array): void;
  /** The data were replaced by those of a primary; null: they were dropped. */
  dataReplaced?(node: SimNode, position: Position | null): void;
  /** Keys are about to be deleted, because their slots belong to another node or the node must be empty. */
  deleting?(node: SimNode, slots: readonly number[] | 'all'): void;
  /** The node gives up writes, and has counted them without a file. It still has them. */
  lossCounted?(node: SimNode): void;
  /** A fault is about to delete the data files of the node. */
  losingFiles?(node: SimNode): void;
}

/** Passes an event with at most four details on to all observers that handle it. */
export type Tell = <E extends keyof Observer>(
  event: E,
  ...details: Parameters<Required<Observer>[E]>
) => void;
