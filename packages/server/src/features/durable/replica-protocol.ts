// What the mode adds to replication, on both sides:
//
//   REPLCONF durable <shard>/<term>/<data id>            in the handshake. Only the leader of that shard accepts it, and only with that
//                                                        term or a later one. So a replica never discards data for older ones.
//   REPLCONF ACK ... MEMBER <data id>/<term>/<offset>    what the replica acknowledges as a member.
//   REPLCONF GETACK S                                    a mark for which only writes wait, so only a synced offset matters.
//   REPLCONF GETACK <data id>/<time>                     a mark that asks for a read lease: see read-lease.ts.
//   REPLCONF ACK ... LEASE <data id>/<time> MEMBER ...   the replica grants it. Releases up to 0.6.0 ignore these values.

import type { Session } from '@slotmesh/commands';
import type { Durability, DurabilityInput } from '@slotmesh/durability';
import type { Membership } from '@slotmesh/replication';
import { type Arguments, latin1 } from '@slotmesh/resp';
import { isWord } from '@slotmesh/resp/internal';
import type { DataIdentity } from './data-identity.ts';
import type { FreshReads } from './fresh-reads.ts';
import type { DurableParts } from './parts.ts';
import type { ReadLease } from './read-lease.ts';
import { brokenSetting } from './settings.ts';

/** Replicas of all servers try again after this code. */
const NOT_LEADING = 'NOMASTERLINK This node does not lead the shard with durable writes';
const NOT_A_MEMBER =
  'NOMASTERLINK A shard with durable writes only takes replicas that know its record';
const CLAIM = /^([0-9a-f]{16})\/(\d{1,15})\/(\d{1,16})$/;
/** For this long after a failover a replica retries at each tick: its new primary refuses it until it leads, and waits for it then. */
const EAGER_MS = 2000;

function argumentText({ buffer, starts, ends }: Arguments, i: number): string {
  return latin1(buffer, starts[i], ends[i]);
}

interface ProtocolOwner {
  readonly machine: Durability;
  readonly reads: FreshReads;
  readonly lease: ReadLease;
  acknowledged(input: DurabilityInput): void;
}

export class ReplicaProtocol implements Membership {
  readonly #parts: DurableParts;
  readonly #identity: DataIdentity;
  readonly #owner: ProtocolOwner;
  /** The connections that have announced a port, as replicas do and tools do not, and whether they were admitted. */
  readonly #admitted = new WeakMap<Session, boolean>();
  #eagerUntilMs = 0;
  /** What the acknowledgements say besides the offset; '' while they count for nothing. */
  #prefix = '';

  constructor(parts: DurableParts, identity: DataIdentity, owner: ProtocolOwner) {
    this.#parts = parts;
    this.#identity = identity;
    this.#owner = owner;
  }

  // ---- as a replica ------------------------------------------------------------------------------------------------

  get demand(): string {
    const { record, termMin } = this.#owner.machine;
    return `${record?.shard}/${termMin}/${this.#identity.oldestId}`;
  }

  get isEager(): boolean {
    return this.#parts.server.clocks.clusterNow() < this.#eagerUntilMs;
  }

  /** The primary or its term has changed. */
  hurry(): void {
    this.#eagerUntilMs = this.#parts.server.clocks.clusterNow() + EAGER_MS;
  }

  /** Sends an acknowledgement at once if it has something new to say. */
  update(): void {
    const prefix = this.#presentPrefix();
    if (prefix === this.#prefix) return;
    this.#prefix = prefix;
    const { replication } = this.#parts.server;
    if (prefix === '' || replication.role === 'primary') return;
    this.hurry();
    replication.acknowledge();
  }

  claim(offset: number, syncedOffset: number): string | null {
    const identity = this.#identity;
    identity.update(true);
    const prefix = this.#presentPrefix();
    const claimed = identity.acknowledges === 'synced' ? syncedOffset : offset;
    return prefix === '' || claimed < 0 ? null : `${prefix}/${claimed}`;
  }

  /** The stream has a mark. Returns whether the acknowledgement of the next fsync is enough. */
  noteMark(args: Arguments): boolean {
    if (args.count !== 3) return false;
    if (args.ends[2] - args.starts[2] > 1) this.#owner.lease.grant(argumentText(args, 2));
    return isWord(args, 2, 'S') && this.#identity.acknowledges === 'synced';
  }

  takeLeaseGrant(): string | null {
    return this.#owner.lease.takeGrant();
  }

  /** A replica that shuts down acknowledges nothing that its last data file may lack. An id that outlasts a crash needs a term that does. */
  #presentPrefix(): string {
    const { config, persistence } = this.#parts.server;
    const { record, savedRegisters } = this.#owner.machine;
    const { acknowledges, id } = this.#identity;
    if (record === null || acknowledges === 'nothing' || persistence.isEnding) return '';
    if (brokenSetting(config) !== null) return '';
    const known = acknowledges === 'synced' ? savedRegisters.get(record.shard)?.chosen : record;
    return `${id}/${known?.term ?? 0}`;
  }

  // ---- as a primary ------------------------------------------------------------------------------------------------

  takeLeaseRequest(): string | null {
    return this.#owner.lease.takeRequest();
  }

  /** Sees a client's REPLCONF, SYNC or PSYNC first. Returns true if it has answered the command. */
  intercept(session: Session, args: Arguments): boolean {
    if (session.isReplica) {
      this.#readClaim(session, args);
      return false;
    }
    const isSync = argumentText(args, 0).toLowerCase() !== 'replconf';
    const option = !isSync && args.count === 3 ? argumentText(args, 1).toLowerCase() : '';
    if (option === 'listening-port') this.#admitted.set(session, false);
    if (option === 'durable') this.#admit(session, argumentText(args, 2));
    else if (isSync && this.#admitted.get(session) === false) session.reply.error(NOT_A_MEMBER);
    else return false;
    return true;
  }

  #admit(session: Session, demand: string): void {
    const { machine } = this.#owner;
    const [shard, termText] = demand.split('/');
    const term = /^\d{1,15}$/.test(termText) ? Number(termText) : Number.NaN;
    const { record } = machine;
    if (shard === record?.shard) machine.noteTerm(term);
    const isAdmitted = shard === record?.shard && machine.isLeading && record.term >= term;
    this.#admitted.set(session, isAdmitted);
    if (isAdmitted) session.reply.simple('OK');
    else session.reply.error(NOT_LEADING);
  }

  #readClaim(session: Session, args: Arguments): void {
    if (args.count < 5 || argumentText(args, args.count - 2) !== 'MEMBER') return;
    const node = this.#parts.server.replication.machine.nodeIdOf(session.id);
    const found = CLAIM.exec(argumentText(args, args.count - 1));
    if (node === null || found === null) return;
    const member = { node, dataId: found[1] };
    const { reads, lease } = this.#owner;
    const appliedOffset = Number(argumentText(args, 2));
    if (!Number.isSafeInteger(appliedOffset)) return;
    const hasGrant = args.count >= 7 && isWord(args, args.count - 4, 'LEASE');
    reads.noteHeard(member);
    this.#owner.acknowledged({
      kind: 'ack',
      member,
      term: Number(found[2]),
      offset: Number(found[3]),
      appliedOffset,
      askedMs: hasGrant ? lease.askedMsOf(argumentText(args, args.count - 3)) : undefined,
    });
  }
}
