// WAIT: until replicas have what this client has written. WAITAOF: until append-only files have it on the disk.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf } from '../../bytes/bytes.ts';
import { countAt, timeoutAt } from '../../data/argument-readers.ts';
import { NOT_AN_INTEGER } from '../../data/errors.ts';
import type { CommandContext } from '../../engine/context.ts';
import { WaitForFiles, WaitForReplicas } from '../../services/blocking/waits.ts';
import type { Session } from '../../sessions/session.ts';

const ON_REPLICA =
  'ERR WAIT cannot be used with replica instances. Please also note that if a ' +
  'replica is configured to be writable (which is not the default) writes to replicas are just ' +
  'local and are not propagated.';
const AOF_ON_REPLICA =
  'ERR WAITAOF cannot be used with replica instances. Please also note that writes to replicas are just ' +
  'local and are not propagated.';
const NO_AOF = 'ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled.';

export function waitCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const { session, nowMs } = context;
  const { replication, waiting } = context.server;
  const { isReplica } = context.server.availability;
  if (isReplica) {
    context.error(ON_REPLICA);
    return;
  }
  const count = integerOf(args, 1);
  if (count === null) {
    context.error(NOT_AN_INTEGER);
    return;
  }
  const timeoutMs = timeoutAt(context, args, 2);
  if (timeoutMs === null) return;
  const deadlineMs = timeoutMs === 0 ? Number.POSITIVE_INFINITY : nowMs + timeoutMs;
  const { replicationOffset } = clientOf(context);
  const wait = new WaitForReplicas(replication, {
    // Writes without a backlog have no offset. They are in the snapshot, which a replica has loaded when it acknowledges anything.
    // The stream may begin only while the client waits.
    get offset() {
      return replicationOffset || Math.min(1, replication?.offset ?? 0);
    },
    count,
    deadlineMs,
    answer: (later, reached) => later.integer(reached),
  });
  if (wait.isOver || context.isInner) {
    wait.giveUp(reply);
    return;
  }
  waiting.block(session, wait);
  replication?.requestAcks();
}

/** Inside a transaction or a script it answers at once, for the client's writes before that. */
export function waitaofCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const local = integerOf(args, 1);
  if (local !== 0 && local !== 1) {
    context.error(
      local === null ? NOT_AN_INTEGER : 'ERR value is out of range, value must between 0 and 1',
    );
    return;
  }
  const count = countAt(context, args, 2, 0, 'ERR value is out of range, must be positive');
  const timeoutMs = count === null ? null : timeoutAt(context, args, 3);
  if (count === null || timeoutMs === null) return;
  const { waiting, replication, appendOnly, stats } = context.server;
  const { isReplica } = context.server.availability;
  const lacksFile = (): boolean => local === 1 && appendOnly?.isOn !== true;
  if (isReplica || lacksFile()) {
    context.error(isReplica ? AOF_ON_REPLICA : NO_AOF);
    return;
  }
  const { awaitedPosition, replicationOffset: offset } = clientOf(context);
  const isSynced = (): boolean =>
    appendOnly?.isOn === true && appendOnly.syncedPosition >= awaitedPosition;
  const answer = (later: ReplyWriter, reached: number): void => {
    if (lacksFile()) {
      stats.countError(NO_AOF);
      later.error(NO_AOF);
      return;
    }
    later.array(2);
    later.integer(isSynced() ? 1 : 0);
    later.integer(reached);
  };
  const deadlineMs = timeoutMs === 0 ? Number.POSITIVE_INFINITY : context.nowMs + timeoutMs;
  const wait = new WaitForFiles(
    replication,
    { offset, count, deadlineMs, answer },
    (hasReplicas) => lacksFile() || (hasReplicas && (local === 0 || isSynced())),
  );
  if (wait.isOver || context.isInner) {
    wait.giveUp(reply);
    return;
  }
  waiting.block(context.session, wait);
  if (count > 0) replication?.requestAcks();
}

/** The client whose writes count. A script runs its commands in a session of its own. */
function clientOf({ session }: CommandContext): Session {
  return session.caller ?? session;
}
