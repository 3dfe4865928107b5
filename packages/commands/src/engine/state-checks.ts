// What the state of the server forbids: its role, the link to its primary, loading, failed writes to the disk, too few replicas.

import { type Command, CommandFlag } from '@slotmesh/command-table';
import type { Arguments } from '@slotmesh/resp';
import {
  BUSY_FUNCTION,
  BUSY_SCRIPT,
  LOADING,
  NO_REPLICAS,
  NOT_SAVED,
  notAppended,
  PRIMARY_DOWN,
  READ_ONLY_DATA,
  READ_ONLY_REPLICA,
  TORN_DATA,
} from '../data/errors.ts';
import { isRedirected } from '../services/blocking/pause.ts';
import type { Session } from '../sessions/session.ts';
import type { ServerState } from './server-state.ts';

const FOUNDING = 'CLUSTERDOWN The cluster is being founded';

const STUCK_IN_START = 'CLUSTERDOWN The cluster is down';
const IMPORTING = 'LOADING The cluster is importing its data, and serves keys after the cut-over';
const REWINDING =
  'LOADING The cluster is going back to an earlier time, and serves keys afterwards';
const MAY_WRITE_SCRIPT = CommandFlag.script | CommandFlag.mayReplicate;

/** The import itself, and function libraries, which the tool and other nodes load with ordinary commands. */
function isPartOfImport({ fullName }: Command): boolean {
  return fullName === 'cluster|import' || fullName.startsWith('function|');
}

function importRefusal({ importState }: ServerState): string {
  return importState.isRewinding ? REWINDING : IMPORTING;
}

function touchesKeys({ keys, flags }: Command): boolean {
  return keys.length > 0 || (flags & CommandFlag.write) !== 0;
}

/** Flags of the command; EXEC has those of its queued commands as well. */
function flagsOf(session: Session, command: Command): number {
  const isExec = (command.flags & CommandFlag.exec) !== 0;
  return isExec ? command.flags | (session.transaction?.flags ?? 0) : command.flags;
}

/** Whether the command, or one that EXEC would run, lacks a flag. */
function lacks(session: Session, command: Command, flag: number): boolean {
  if ((command.flags & flag) === 0) return true;
  const isExec = (command.flags & CommandFlag.exec) !== 0;
  return isExec && ((session.transaction?.missingFlags ?? 0) & flag) !== 0;
}

/** Why a command that writes may not run, or where it has to be sent; null if it may. */
export function writeRefusal(
  server: ServerState,
  session: Session,
  command: Command,
): string | null {
  const { settings, availability } = server;
  const { isReplica, isUnsaved, fileFailure } = availability;
  const flags = flagsOf(session, command);
  if (isReplica && server.ports.cluster === null && isRedirected(session, flags)) {
    // During a FAILOVER it is not known yet which server is the primary, and the pause holds the command back.
    return availability.isDemoted ? availability.redirection : null;
  }
  const writes = (flags & CommandFlag.write) !== 0;
  // PING fails as well, so that monitoring notices.
  const isTold = writes || command.fullName === 'ping';
  if (isUnsaved && isTold && settings.stopsWritesUnsaved && !isReplica) return NOT_SAVED;
  if (fileFailure !== null && isTold) return notAppended(fileFailure);
  if (!writes) return null;
  if (server.importState.isActive && !isPartOfImport(command)) return importRefusal(server);
  if (availability.isReadOnly) return READ_ONLY_DATA;
  if (!isReplica && lacksReplicas(server)) return NO_REPLICAS;
  return isReplica && settings.replicaReadOnly ? READ_ONLY_REPLICA : null;
}

/**
 * Why a script that may write has to wait, on a link with receipts. If it failed at its first write instead, the proxy could not tell
 * that error from one of the script, and could not send the script again.
 */
export function scriptRefusal(
  server: ServerState,
  session: Session,
  command: Command,
): string | null {
  const { availability } = server;
  if ((flagsOf(session, command) & MAY_WRITE_SCRIPT) !== MAY_WRITE_SCRIPT || availability.isReplica)
    return null;
  if (availability.fileFailure !== null) return notAppended(availability.fileFailure);
  return lacksReplicas(server) ? NO_REPLICAS : null;
}

function lacksReplicas({ settings, replication, durableReplies }: ServerState): boolean {
  return (
    (replication?.goodReplicaCount ?? 0) < settings.replicasToWrite &&
    !durableReplies?.expectsReplicas
  );
}

/** Whether this replica may not serve its data, because the link to its primary is down. */
export function isStale({ availability, replication, settings }: ServerState): boolean {
  if (!availability.isReplica || replication?.isLinkUp === true) return false;
  return !settings.servesStaleData || replication?.isTorn === true;
}

/** Why the data may not be read, or no command may run at all, for now; null if the command may run. */
export function stateRefusal(
  server: ServerState,
  session: Session,
  command: Command,
  args: Arguments,
): string | null {
  if (isStale(server) && lacks(session, command, CommandFlag.stale)) {
    return server.replication?.isTorn === true ? TORN_DATA : PRIMARY_DOWN;
  }
  const isStarting = server.availability.isLoading || server.availability.isComparing;
  if (isStarting && lacks(session, command, CommandFlag.loading)) {
    // After LOADING, cluster clients ask no other node.
    const mayBeReplaced = command.keys.length > 0 && server.ports.cluster?.cutOff?.isStuckInStart;
    return mayBeReplaced ? STUCK_IN_START : LOADING;
  }
  if (server.availability.isFounding && touchesKeys(command)) return FOUNDING;
  // The tool reads the keys to compare them.
  if (server.importState.isActive && command.keys.length > 0 && !session.isImportSource) {
    return importRefusal(server);
  }
  if (isConfirmedRead(server, command, args) && session.transaction === null) return null;
  return server.durableReplies?.refusal(command) ?? null;
}

/** A shard with durable writes and full disks still shows the keys that all its members have saved. */
function isConfirmedRead(server: ServerState, command: Command, args: Arguments): boolean {
  const offset = server.durableReplies?.readableOffset ?? -1;
  return offset >= 0 && server.keyPositions.readsOnlyUpTo(offset, command, args);
}

/** While a script is paused, only what can end it may run, and what changes nothing but the client's own state. */
export function busyRefusal(server: ServerState, command: Command): string | null {
  if (!server.availability.isBusy || (command.flags & CommandFlag.allowBusy) !== 0) return null;
  return busyText(server);
}

export function busyText({ scripts }: ServerState): string {
  return scripts.paused?.isFunction === true ? BUSY_FUNCTION : BUSY_SCRIPT;
}
