// The table with which a server starts: the one in nodes.conf, or that of a new node which no cluster knows yet. What is wrong with
// the file becomes the one line that ends the start. A node that guessed its identity, its slots or its votes would harm the others.

import type { Random } from '@slotmesh/machine';
import {
  type NodesConf,
  NodesConfError,
  parseEditedNodesConf,
  toTopology,
} from '@slotmesh/nodes-conf';
import { EPOCH_MAX, Topology } from '@slotmesh/topology';
import { errorText, fileFailureText } from '../runtime/error-text.ts';
import type { FileFailure, Host, Log } from '../runtime/host.ts';
import { newId } from '../runtime/random.ts';
import { StartError } from '../runtime/start-error.ts';
import { TableFile } from './table-file.ts';

/** No cluster comes this close to the last epoch by itself: the epochs were forged. */
const EPOCHS_LEFT_MIN = 2 ** 32;

/** Locks nodes.conf. Throws a {@link StartError}. */
export function openTableFile(
  host: Host,
  path: string,
  random: Random,
  tlsCluster: boolean,
): TableFile {
  try {
    return new TableFile(host, path, random, tlsCluster);
  } catch (error) {
    const { code, holderPid } = error as Partial<FileFailure>;
    if (code === undefined) throw error;
    throw new StartError(
      code === 'LOCKED'
        ? `Sorry, the cluster configuration file ${path} is already used by process ${holderPid}: nodes must not share one.`
        : `Can't use the cluster configuration file ${path}: ${fileFailureText(error)}`,
    );
  }
}

/** The saved table, or a new one. In both the ports of this node are those on which it listens now. Throws a {@link StartError}. */
export function firstTable(
  host: Host,
  file: TableFile,
  nowMs: number,
  ports: { readonly port: number; readonly busPort: number },
  log: Log,
): Topology {
  const conf = read(host, file, log);
  if (conf !== null) {
    file.loadedDurable = conf.durable ?? '';
    file.loadedStop = conf.stoppedAt;
    file.loadedCluster = conf.cluster;
    file.loadedSingleShard = conf.singleShard;
    const saved = toTopology(conf, { nowMs, tlsCluster: file.tlsCluster });
    const { self } = saved;
    file.loadedAddress = saved.addressOf(self);
    file.loadedLaterDataIds = conf.laterDataIds?.split(',') ?? [];
    saved.setAddress(self, { host: saved.addressOf(self).host, altPort: 0, ...ports });
    log.notice(`Node configuration loaded, I'm ${saved.idOf(self)}`);
    if (EPOCH_MAX - saved.currentEpoch < EPOCHS_LEFT_MIN) warnOfEpochs(saved.currentEpoch, log);
    return saved;
  }
  const id = newId(host);
  log.notice(`No cluster configuration found, I'm ${id}`);
  const topology = new Topology({
    id,
    address: { host: '', altPort: 0, ...ports },
    createdMs: nowMs,
    shardId: newId(host),
  });
  // The file may have been lost, and votes that this node gave under its former id may still count.
  topology.hasVoteMemory = false;
  return topology;
}

/** Null for a new node. */
function read(host: Host, file: TableFile, log: Log): NodesConf | null {
  try {
    const bytes = host.files.read(file.path);
    if (bytes === null) return null;
    const { conf, isEdited } = parseEditedNodesConf(bytes);
    if (isEdited)
      log.warning(`${file.path} has been edited. It is consistent, so the node uses it.`);
    return conf;
  } catch (error) {
    if (!(error instanceof NodesConfError)) {
      throw new StartError(
        `Can't read the cluster configuration file ${file.path}: ${errorText(error)}`,
      );
    }
    const previous = readPrevious(host, file);
    // `touch` leaves an empty file, and so does a redis-server that is killed during its first start.
    if (error.code === 'EMPTY' && !isInCluster(previous)) return null;
    // The older file may lack a promise of this node as a keeper.
    const isUsable = previous !== null && previous.durable === undefined;
    const ways = [
      ...(error.code === 'EMPTY' ? [] : ['correct the file']),
      ...(isUsable ? [`copy ${file.previousPath} over it (one save older)`] : []),
      previous?.durable === undefined
        ? 'delete it to start as a new node'
        : 'start with an empty folder if its shard serves',
    ];
    throw new StartError(
      `Unrecoverable error: corrupted cluster config file ${file.path}: ${error.message}. To continue, ${ways.join(', or ')}.`,
    );
  }
}

/** Null if there is no such file that could be used. */
function readPrevious(host: Host, file: TableFile): NodesConf | null {
  try {
    const bytes = host.files.read(file.previousPath);
    return bytes === null ? null : parseEditedNodesConf(bytes).conf;
  } catch {
    return null;
  }
}

function isInCluster(conf: NodesConf | null): boolean {
  return conf?.nodes.some(({ isSelf, slots }) => !isSelf || slots.count > 0) ?? false;
}

function warnOfEpochs(epoch: number, log: Log): void {
  log.warning(
    `The current epoch in the cluster configuration file is ${epoch}: ${EPOCH_MAX - epoch} are left, and each failover ` +
      'needs one. No cluster gets there by itself. The nodes have to be reset (CLUSTER RESET HARD) and joined again.',
  );
}
