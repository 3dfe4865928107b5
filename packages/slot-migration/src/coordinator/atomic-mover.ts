// Moves a group of slots with the atomic migration of the nodes themselves.
//
// The nodes do the work, and finish it even if the coordinator ends. A migration that fails or is cancelled leaves the slots
// at the source, so an attempt can always be repeated.

import type { SlotSet } from '@slotmesh/crc16-slots';
import { ReplyError } from '@slotmesh/resp';
import { briefly } from '../plan/wording.ts';
import { type AtomicDialect, type AtomicJob, isRunning, jobsOf } from './atomic-dialects.ts';
import type { ClusterAccess } from './cluster-access.ts';
import { MigrationError } from './errors.ts';
import { fieldsOf, type Info, isFailure, recordsOf, textOf } from './replies.ts';
import { errorOf } from './reply-errors.ts';
import { type MigrationParts, pollDelayMs, retry } from './retry.ts';
import type { SlotMove } from './slot-move.ts';
import { requireOwner } from './slot-mover.ts';
import type { ClusterTask } from './task.ts';

/** Each attempt may copy all keys, so their number is limited and not only their time. */
const ATTEMPTS_MAX = 3;
/** How long the nodes may need to learn the new owner before the next group starts anyway. */
const SPREAD_MS_MAX = 5000;

/** A source that leads logs in to the target with `masterauth`, which a cluster without replicas may lack. */
const LOGIN_FAILURE = /auth|WRONGPASS|NOPERM/i;
/** The target has answered, but is not ready. The source limits its own attempts then, and fails with that cause. */
const TARGET_WAITS = /^(BUSY|LOADING|CLUSTERDOWN|The target's shard) /;

/** The target of Valkey has refused a command, and does not say which. Key by key, the move succeeds or names the cause. */
const TARGET_REFUSAL = /Failed to process command/;

/** The leader connects as a replica does. Returns why it cannot, if the other node has no port for that transport. */
export function* transportObstacle(
  cluster: ClusterAccess,
  dialect: AtomicDialect,
  { from, to }: Omit<SlotMove, 'slots'>,
  infos: readonly Info[],
): ClusterTask<string | null> {
  if (!infos.some((info) => [...info.values()].some((text) => text.startsWith('name=tls,'))))
    return null;
  const [leader, other] = (dialect.leader === 'source' ? [from, to] : [to, from]).map((id) =>
    cluster.successorOf(id),
  );
  const [setting, plain] = yield* cluster.exchange([
    { node: leader, commands: [['CONFIG', 'GET', 'tls-replication']] },
    { node: other, commands: [['CONFIG', 'GET', 'port']] },
  ]);
  const isCutOff =
    textOf(fieldsOf(setting).get('tls-replication')) === 'no' &&
    textOf(fieldsOf(plain).get('port')) === '0';
  return isCutOff
    ? `${cluster.nameOf(other)} takes only TLS. Set tls-replication yes on ${cluster.nameOf(leader)}`
    : null;
}

/**
 * Moves the slots. If the migration is stopped, they stay at the source.
 * @returns why these nodes cannot move slots atomically, or null if they can
 * @throws MigrationError
 */
export function* moveAtomically(
  parts: MigrationParts,
  dialect: AtomicDialect,
  move: SlotMove,
): ClusterTask<string | null> {
  const { cluster, meter } = parts;
  let failures = 0;
  return yield* retry(parts, function* () {
    const source = cluster.successorOf(move.from);
    const target = cluster.successorOf(move.to);
    const slots = move.slots.difference(cluster.slotsOf(target));
    if (slots.count > 0) {
      requireOwner(cluster, source, slots);
      const leader = dialect.leader === 'source' ? source : target;
      const started = yield* start(parts, dialect, leader, { from: source, to: target, slots });
      if (typeof started === 'string') return started;
      const job = yield* follow(parts, dialect, leader, started);
      if (job.state !== 'done') {
        if (parts.isStopped()) return null;
        if (leader === source && LOGIN_FAILURE.test(job.message)) {
          return `${job.message}. Set masterauth on ${cluster.nameOf(source)}`;
        }
        // The target may be about to fail over. Nothing was copied, so only the time for attempts is limited.
        if (!job.message.startsWith('Unable to connect')) failures++;
        const message = yield* causeOf(cluster, dialect, job, target);
        if (TARGET_REFUSAL.test(message)) {
          return `${message}. The user in masteruser of ${cluster.nameOf(source)} needs the permission to write`;
        }
        throw failureOf(parts, { ...job, message }, cluster.nameOf(leader), failures);
      }
      yield* awaitSpread(cluster, slots, target);
    }
    meter.slotsMovedWithKeys(move.slots);
    return null;
  });
}

/** Starts the migration, unless an attempt whose reply was lost has done so. A string says why the leader refuses. */
function* start(
  { cluster }: MigrationParts,
  dialect: AtomicDialect,
  leader: string,
  { to, slots }: SlotMove,
): ClusterTask<AtomicJob | string> {
  const command = dialect.start(slots, to);
  const commands = [dialect.list, command, dialect.list];
  const [before, reply, after] = yield* cluster.exchange([{ node: leader, commands }]);
  const earlier = jobsOf(dialect, before);
  // Without the first list, an old migration of the same slots would pass for this one.
  const isNew = (job: AtomicJob) =>
    !isFailure(before) && !earlier.some(({ name }) => name === job.name);
  const isOurs = (job: AtomicJob) => job.slots.equals(slots) && (isRunning(job) || isNew(job));
  const job = jobsOf(dialect, after).find(isOurs);
  if (job !== undefined) return job;
  const name = cluster.nameOf(leader);
  const error = errorOf(reply, name, command) ?? errorOf(after, name, dialect.list);
  if (error !== null && !error.isPassing && reply instanceof ReplyError) return reply.message;
  throw error ?? lost(name);
}

/** Polls until the migration has ended. Cancels it if the coordinator is stopped, or if the nodes cannot connect. */
function* follow(
  parts: MigrationParts,
  dialect: AtomicDialect,
  leader: string,
  first: AtomicJob,
): ClusterTask<AtomicJob> {
  const { cluster, limits, meter } = parts;
  const startMs = cluster.nowMs;
  let connectedAtMs = startMs;
  let job = first;
  try {
    while (isRunning(job)) {
      if (job.state !== 'connecting' || TARGET_WAITS.test(job.message))
        connectedAtMs = cluster.nowMs;
      const isCutOff = cluster.nowMs - connectedAtMs > limits.patienceMs;
      // The migration may have ended meanwhile, so the reply does not matter.
      if (isCutOff || parts.isStopped()) {
        yield* cluster.exchange([{ node: leader, commands: [dialect.cancel(job)] }]);
      }
      if (isCutOff) {
        const message = `${cluster.nameOf(leader)} cannot connect to the other node of slots ${briefly(job.slots)}. Check the network between them, and tls-replication`;
        throw new MigrationError('COMMAND_REFUSED', message + adviceOf(parts));
      }
      yield* cluster.wait(pollDelayMs(cluster.nowMs - startMs));
      const [reply] = yield* cluster.command(leader, [dialect.list]);
      const next = jobsOf(dialect, reply).find(({ name }) => name === first.name);
      if (next === undefined) throw lost(cluster.nameOf(leader));
      job = next;
      meter.keysCopied(job.keysDone);
    }
  } finally {
    meter.forgetCopies();
  }
  if (job.state === 'failed' && dialect.retries) {
    yield* cluster.command(leader, [dialect.cancel(job)]);
  }
  return job;
}

/** A source of Valkey only knows that the target has closed the connection. */
function* causeOf(
  cluster: ClusterAccess,
  { list }: AtomicDialect,
  { name, message }: AtomicJob,
  target: string,
): ClusterTask<string> {
  if (!message.includes('on the target node')) return message;
  const [reply] = yield* cluster.exchange([{ node: target, commands: [list] }]);
  const job = recordsOf(reply).find((fields) => textOf(fields.get('name')) === name);
  const cause = textOf(job?.get('message')).trim();
  return cause === '' ? message : `${cluster.nameOf(target)} reports '${cause}'`;
}

function lost(leader: string): MigrationError {
  const message = `${leader} does not list the migration any more. It may have restarted`;
  return new MigrationError('TOPOLOGY_CHANGED', message);
}

function adviceOf({ isAtomicOnly }: MigrationParts): string {
  return isAtomicOnly ? '' : '. To move key by key instead, give keyByKey (--key-by-key)';
}

function failureOf(
  parts: MigrationParts,
  job: AtomicJob,
  leader: string,
  failures: number,
): MigrationError {
  const subject = `the migration of slots ${briefly(job.slots)} on ${leader}`;
  if (/\bOOM\b/.test(job.message)) {
    const message = `${subject} has failed: ${job.message}. Raise maxmemory of the target or choose another one`;
    return new MigrationError('TARGET_OUT_OF_MEMORY', message);
  }
  // Redis also cancels a migration by itself, for example after a failover, and gives another reason then.
  if (job.state === 'cancelled' && /^$|user/i.test(job.message)) {
    return new MigrationError('COMMAND_REFUSED', `${subject} was cancelled by another client`);
  }
  const code = failures < ATTEMPTS_MAX ? 'TOPOLOGY_CHANGED' : 'COMMAND_REFUSED';
  return new MigrationError(code, `${subject} has failed: ${job.message}${adviceOf(parts)}`);
}

/** Waits until all primaries know the new owner. One that does not would refuse the next migration of these slots. */
function* awaitSpread(cluster: ClusterAccess, slots: SlotSet, target: string): ClusterTask<void> {
  const startMs = cluster.nowMs;
  while (true) {
    yield* cluster.look();
    const isKnown = [...cluster.views.values()].every(({ nodes }) =>
      nodes.some((node) => node.id === target && node.slots.includes(slots)),
    );
    if (isKnown || cluster.nowMs - startMs >= SPREAD_MS_MAX) return;
    yield* cluster.wait(pollDelayMs(cluster.nowMs - startMs));
  }
}
