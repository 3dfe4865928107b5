// What clients wait for.

import type { Command } from '@slotmesh/command-table';
import type { ValueKind } from '@slotmesh/keyspace';
import type { ReplyWriter } from '@slotmesh/resp';
import type { KeptArguments } from '../../bytes/kept-arguments.ts';
import type { ReplicationPort } from '../../ports/replication-port.ts';
import type { Wait } from '../../sessions/session.ts';

const FOREVER_MS = Number.POSITIVE_INFINITY;

/** The end of a pause. The command that the pause holds back has not run. */
export const UNTIL_PAUSE_ENDS: Wait = {
  kind: 'pause',
  deadlineMs: FOREVER_MS,
  giveUp: () => undefined,
};

/** The end of a MIGRATE. The command that it holds back has not run. */
export const UNTIL_KEYS_ARRIVE: Wait = {
  kind: 'transit',
  deadlineMs: FOREVER_MS,
  giveUp: () => undefined,
};

/** MIGRATE: the target's answer, or the end of its time, which answers the client. */
export const UNTIL_TRANSFERRED: Wait = {
  kind: 'transfer',
  deadlineMs: FOREVER_MS,
  giveUp: () => undefined,
};

/** SAVE, SHUTDOWN and DEBUG LOADAOF: the end of their work, which answers the client. */
export const UNTIL_SAVED: Wait = { kind: 'save', deadlineMs: FOREVER_MS, giveUp: () => undefined };

/** EVAL, FCALL or EXEC with a script that is paused: the next part of the script. */
export const UNTIL_SCRIPT_GOES_ON: Wait = {
  kind: 'script',
  deadlineMs: FOREVER_MS,
  giveUp: () => undefined,
};

export interface ReplicaWaitFacts {
  /** Where the stream must have been acknowledged. */
  readonly offset: number;
  /** By how many replicas. */
  readonly count: number | bigint;
  readonly deadlineMs: number;
  /** Answers when enough replicas have acknowledged, or when the wait ends: `reached` is how many have. */
  readonly answer: (reply: ReplyWriter, reached: number) => void;
  /** The client waits no more, whether it has got this answer, another one or none. */
  readonly ended?: () => void;
}

/** WAIT: enough replicas have acknowledged the stream up to an offset. */
export class WaitForReplicas implements Wait {
  readonly kind = 'replicas';
  readonly deadlineMs: number;
  readonly #replication: ReplicationPort | null;
  readonly #facts: ReplicaWaitFacts;

  constructor(replication: ReplicationPort | null, facts: ReplicaWaitFacts) {
    this.#replication = replication;
    this.#facts = facts;
    this.deadlineMs = facts.deadlineMs;
  }

  /** How many replicas have acknowledged the offset. */
  get reached(): number {
    return this.#replication?.replicasAt(this.#facts.offset) ?? 0;
  }

  get isOver(): boolean {
    return this.reached >= this.#facts.count;
  }

  giveUp(reply: ReplyWriter): void {
    this.#facts.answer(reply, this.reached);
  }

  end(): void {
    this.#facts.ended?.();
  }
}

/** CLUSTER SETSLOT: the same, but a replica that leaves is not waited for. It may have followed the slot to another primary. */
export class WaitForRemainingReplicas extends WaitForReplicas {
  readonly #replication: ReplicationPort | null;

  constructor(replication: ReplicationPort | null, facts: ReplicaWaitFacts) {
    super(replication, facts);
    this.#replication = replication;
  }

  override get isOver(): boolean {
    const replication = this.#replication;
    if (replication?.role !== 'primary') return true;
    return super.isOver || this.reached >= replication.replicasAt(0);
  }
}

/** WAITAOF: the append-only files of enough replicas are on the disk up to an offset, and this node's own up to a position. */
export class WaitForFiles extends WaitForReplicas {
  readonly #replication: ReplicationPort | null;
  readonly #offset: number;
  readonly #isOver: (hasReplicas: boolean) => boolean;

  /** `isOver` decides, given whether enough replicas have the offset. */
  constructor(
    replication: ReplicationPort | null,
    facts: ReplicaWaitFacts,
    isOver: (hasReplicas: boolean) => boolean,
  ) {
    super(replication, facts);
    this.#replication = replication;
    this.#offset = facts.offset;
    this.#isOver = isOver;
  }

  override get reached(): number {
    return this.#replication?.replicasSyncedAt?.(this.#offset) ?? 0;
  }

  override get isOver(): boolean {
    return this.#isOver(super.isOver);
  }
}

/** BLPOP and the like: one of several keys holds a value of a kind. */
export class WaitForKeys implements Wait {
  readonly kind = 'keys';
  readonly deadlineMs: number;
  readonly database: number;
  /** -1 if the command's keys are in several slots. */
  readonly slot: number;
  /** The keys are these {@link args}, and those between them. */
  readonly firstKey: number;
  readonly lastKey: number;
  readonly valueKind: ValueKind;
  /** If a key holds no value of that kind any more, the command runs again too, and fails. */
  readonly wakesOnRemoval: boolean;
  /** What runs again when a key has changed. */
  readonly command: Command;
  readonly args: KeptArguments;
  /** The command also runs again at this time, when an entry of a stream has been pending long enough to be claimed. */
  retryAtMs: number = FOREVER_MS;

  constructor(facts: Omit<WaitForKeys, 'kind' | 'giveUp' | 'retryAtMs'>) {
    this.deadlineMs = facts.deadlineMs;
    this.database = facts.database;
    this.slot = facts.slot;
    this.firstKey = facts.firstKey;
    this.lastKey = facts.lastKey;
    this.valueKind = facts.valueKind;
    this.wakesOnRemoval = facts.wakesOnRemoval;
    this.command = facts.command;
    this.args = facts.args;
  }

  giveUp(reply: ReplyWriter): void {
    reply.nullArray();
  }
}

/** Whether the client has asked for this wait, and CLIENT UNBLOCK can end it. All others end by themselves soon. */
export function isBlocking({ kind }: Wait): boolean {
  return kind === 'replicas' || kind === 'keys';
}
