// The data that a server starts with: those of the append-only file or of the RDB file, and the replication history that they belong to.

import { primaryAddress } from './config/table/special-kinds.ts';
import { CopyGuard } from './features/copies/copy-guard.ts';
import type { AppendOnly } from './persistence/aof/append-only.ts';
import type { LoadedData } from './persistence/persistence.ts';
import type { Host, Log } from './runtime/host.ts';
import { removeLeftovers } from './runtime/leftovers.ts';
import { StartError } from './runtime/start-error.ts';
import type { ServerParts, Started } from './server-parts.ts';

/** For this long, clients wait for the append-only file to open. After that they get LOADING. */
const DEFERRED_MS = 500;

export interface FirstDataParts {
  readonly server: ServerParts;
  readonly appendOnly: AppendOnly;
  readonly host: Host;
  readonly log: Log;
  /** See `Instruments`. */
  readonly loaded: (() => void) | undefined;
}

/** Loads the data, and continues their history. */
export function loadFirstData(parts: FirstDataParts, done: Started): void {
  const { server, appendOnly, host } = parts;
  const { config, cluster, persistence, replication, clients } = server;
  const topology = cluster?.topology;
  const primary = primaryAddress(config.text('replicaof'));
  const isReplica = topology === undefined ? primary !== null : topology.isReplica(topology.self);
  const begin = (error: StartError | null, inFiles: LoadedData | null): void => {
    if (error === null && server.state === 'starting') {
      removeUnfinishedFiles(parts);
      server.lostWrites.start();
      parts.loaded?.();
      const copies = cluster?.features.all.find((one) => one instanceof CopyGuard);
      const loaded = copies?.withStopOffset(inFiles) ?? inFiles;
      replication.start(loaded?.history ?? null, isReplica);
      if (loaded?.history && loaded.lastChanges)
        replication.machine.noteLoaded(loaded.history, loaded.lastChanges);
      copies?.dataLoaded(loaded);
      const isVouchedFor = persistence.guarantor?.dataLoaded(loaded) ?? false;
      cluster?.dataLoaded(!isVouchedFor && !hasData(server, loaded));
      copies?.compareFirst();
      // Clients that have waited for the load run before this turn ends. They must find the node down if its data are in doubt.
      cluster?.settle();
      if (topology !== undefined) server.exports.resume();
      if (topology === undefined && primary) replication.follow(primary.host, primary.port);
    }
    done(error);
  };
  const manifest = `${config.text('appendfilename')}.manifest`;
  if (!config.isOn('appendonly') && hasFile(parts, server.path('appenddirname'), manifest)) {
    const found = `${server.path('appenddirname')} has an append-only file`;
    if (config.isOn('slotmesh-disposable')) {
      done(
        new StartError(
          `${found}, and a cache would start without its data. Use --preset store, or move that folder away.`,
        ),
      );
      return;
    }
    parts.log.warning(`WARNING: ${found}. It is not loaded, because appendonly is no.`);
  }
  if (config.isOn('slotmesh-disposable')) {
    // Any file is older than the last write, so it could bring overwritten values back.
    if (hasFile(parts, config.text('dir'), config.text('dbfilename'))) {
      parts.log.warning(
        `WARNING: ${server.path('dbfilename')} is not loaded, because a cache starts empty. The file stays, and \`slotmesh import\` reads it.`,
      );
    }
    begin(null, null);
    return;
  }
  if (!config.isOn('appendonly')) {
    persistence.loadAtStart(isReplica, begin);
    return;
  }
  if (
    hasFile(parts, server.path('appenddirname'), manifest) &&
    hasFile(parts, config.text('dir'), config.text('dbfilename'))
  ) {
    parts.log.notice(
      `${server.path('dbfilename')} is not loaded, because there is an append-only file. If it is a backup that you want to restore, stop the server and move ${server.path('appenddirname')} away.`,
    );
  }
  clients.defer(true);
  const timer = host.time.after(DEFERRED_MS, () => clients.defer(false));
  appendOnly.start(
    (loaded) => persistence.loadAtStart(isReplica, loaded),
    (error, loaded) => {
      timer.cancel();
      clients.defer(false);
      begin(error, loaded);
    },
  );
}

/**
 * Whether there were data to load. A primary that waits for a replica to take its place may have saved that it has nothing: then there
 * is no key, and no history that a replica has followed.
 */
function hasData({ keyspace }: ServerParts, loaded: LoadedData | null): boolean {
  return (loaded?.history?.offset ?? 0) > 0 || keyspace.databases.some(({ size }) => size > 0);
}

/** Runs when the server has its locks, so a second start in the same folder takes no file from the first. */
function removeUnfinishedFiles({ server, host, log }: FirstDataParts): void {
  const { config } = server;
  const name = config.text('dbfilename');
  if (name !== '') removeLeftovers(host.files, log, config.text('dir'), name);
  // An append-only file that is on has cleaned its folder, and may be writing there.
  if (config.isOn('appendonly')) return;
  removeLeftovers(host.files, log, server.path('appenddirname'), config.text('appendfilename'));
}

function hasFile({ host }: FirstDataParts, folder: string, file: string): boolean {
  try {
    const entries = host.files.folders?.list(folder) ?? [];
    return entries.some(({ name }) => name === file);
  } catch {
    // The server does not need that folder.
    return false;
  }
}
