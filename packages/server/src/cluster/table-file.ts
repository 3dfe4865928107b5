// nodes.conf of a running server: locked for as long as the server runs, read once at the start, then replaced whole.
//
// A server whose disk is full goes on with what is saved: it serves its clients and answers PINGs, but gives no votes and accepts no
// changes of the cluster. This is safe for any length of time, because a crash brings back exactly what the other nodes were told.

import type { Random } from '@slotmesh/machine';
import { formatNodesConf, fromTopology, type NodesConf } from '@slotmesh/nodes-conf';
import type { NodeAddress, Topology } from '@slotmesh/topology';
import type { FileLock, Host } from '../runtime/host.ts';
import { type FileOwner, ReplacedFile } from '../runtime/replaced-file.ts';

/** What the file reports. */
export interface TableFileListener extends Omit<FileOwner, 'content'> {
  /** The table is being formatted as it is now. */
  saving(): void;
  /** Returns what the file gets beside the table. */
  additions?(): readonly (Partial<NodesConf> | undefined)[];
}

export class TableFile extends ReplacedFile {
  /** Has the content before the last save. */
  readonly previousPath: string;
  /** The first port of each address in the table is the TLS port. */
  readonly tlsCluster: boolean;
  /** The state of durable writes that the start has read; '' if there is none. */
  loadedDurable = '';
  /** See `NodesConf.laterDataIds`. @internal */
  loadedLaterDataIds: readonly string[] = [];
  /** Where the process ran that has written the file. @internal */
  loadedAddress: NodeAddress | undefined;
  /** See `NodesConf.stoppedAt`. */
  loadedStop: string | undefined;
  /** See `NodesConf.cluster`. */
  loadedCluster: string | undefined;
  /** See `NodesConf.singleShard`. */
  loadedSingleShard: number | undefined;
  readonly #lock: FileLock;

  /** Locks the file, and deletes what a crash has left beside it. Throws a FileFailure. */
  constructor(host: Host, path: string, random: Random, tlsCluster = false) {
    const previousPath = `${path}.bak`;
    super(host, path, random, { previousPath, isUrgent: true });
    this.previousPath = previousPath;
    this.tlsCluster = tlsCluster;
    this.#lock = host.files.lock(path);
    try {
      host.files.removeLeftovers(path);
    } catch (error) {
      this.#lock.release();
      throw error;
    }
  }

  /** From now on {@link save} writes this table. */
  follow(topology: Topology, listener: TableFileListener): void {
    this.attach({
      content: () => {
        listener.saving();
        const additions = listener.additions?.() ?? [];
        const conf = fromTopology(topology, { tlsCluster: this.tlsCluster });
        return new TextEncoder().encode(formatNodesConf(Object.assign(conf, ...additions)));
      },
      saved: (position) => listener.saved(position),
      failed: (failure) => listener.failed(failure),
    });
  }

  /** Also gives the lock up. */
  override close(saves: boolean, done: () => void): void {
    super.close(saves, () => {
      this.#lock.release();
      done();
    });
  }
}
