// How a server ends in good order: writes stop, replicas get what they have not received yet, and the data are saved if they are to
// be. An end that would lose data is called off, unless the request insists.

import type { ShutdownRequest } from '@slotmesh/commands';
import type { CommandProcessor } from '@slotmesh/commands/internal';
import type { Config } from './config/config.ts';
import type { AppendOnly } from './persistence/aof/append-only.ts';
import type { Persistence } from './persistence/persistence.ts';
import type { NodeReplication } from './replication/node-replication.ts';
import { fileFailureText } from './runtime/error-text.ts';
import type { HostFiles, HostTime, Log } from './runtime/host.ts';

/** Between two looks at the replicas. */
const POLL_MS = 20;

/** What the words of `shutdown-on-sigterm` and `shutdown-on-sigint` ask for. */
export function shutdownRequest(words: readonly string[]): ShutdownRequest {
  const save = words.includes('save') ? 'save' : words.includes('nosave') ? 'nosave' : 'default';
  const has = (word: string): boolean => words.includes(word);
  return {
    save,
    now: has('now'),
    force: has('force'),
    safe: has('safe'),
    failover: has('failover'),
  };
}

export interface ShutdownParts {
  readonly time: HostTime;
  readonly files: HostFiles;
  readonly config: Config;
  readonly log: Log;
  readonly processor: CommandProcessor;
  readonly persistence: Persistence;
  readonly appendOnly: AppendOnly;
  readonly replication: NodeReplication;
  readonly lostWrites: { readonly pendingCount: number };
}

export class Shutdown {
  readonly #parts: ShutdownParts;
  /** Until when the server waits for its replicas; null while it does not. */
  #untilMs: number | null = null;
  #isAborted = false;

  constructor(parts: ShutdownParts) {
    this.#parts = parts;
  }

  /** Whether the data are to be saved before the server ends. */
  saves({ save }: ShutdownRequest): boolean {
    return save === 'save' || (save === 'default' && this.#parts.persistence.savesAtEnd);
  }

  /** Tests often remove `dir` before they stop their server. A server that has files makes the folder again, and writes them anew. */
  remakeFolder(request: ShutdownRequest): void {
    const { files, config, log, appendOnly } = this.#parts;
    if (!this.saves(request) && !appendOnly.isOn && !config.isOn('cluster-enabled')) return;
    const dir = config.text('dir');
    try {
      if (files.folders?.remake?.(dir))
        log.warning(`${dir} was gone. The server has created it again, to save its files there.`);
    } catch (error) {
      log.warning(`${dir} is gone, and cannot be created again: ${fileFailureText(error)}`);
    }
  }

  /** How long the server will wait for its replicas at most; undefined while it does not wait. */
  get waitLeftMs(): number | undefined {
    if (this.#untilMs === null) return undefined;
    return Math.max(0, Math.ceil(this.#untilMs - this.#parts.time.monotonicMs()));
  }

  /** Calls off a shutdown that waits for replicas; true if there was one. */
  abort(): boolean {
    this.#isAborted = this.#untilMs !== null;
    if (this.#isAborted) this.#parts.log.warning('Shutdown manually aborted.');
    return this.#isAborted;
  }

  /**
   * `done` is told whether the server may end. It goes on if the shutdown was called off or the data cannot be saved. No write is
   * acknowledged from here on: it would be missing in the file that is written last.
   */
  prepare(request: ShutdownRequest, done: (mayEnd: boolean) => void): void {
    const { processor, replication, persistence, lostWrites, time } = this.#parts;
    persistence.isEnding = true;
    persistence.finalHistory = null;
    processor.pauseWrites('shutdown');
    const finish = (mayEnd: boolean): void => {
      if (!mayEnd) {
        persistence.isEnding = false;
        persistence.isFinishing = false;
        replication.pause(false);
        processor.resumeWrites('shutdown');
      }
      done(mayEnd);
    };
    const save = (): void => {
      // After a reset, the keys exist only in the snapshot for their file of lost writes.
      if (lostWrites.pendingCount > 0 && !request.force) {
        time.after(POLL_MS, save);
        return;
      }
      this.#save(request, (mayEnd) =>
        mayEnd ? this.#finishAppending(request, finish) : finish(false),
      );
    };
    if (request.now) save();
    else this.#awaitReplicas(save, finish);
  }

  /** The last step, because the server cannot continue once the file is closed. */
  #finishAppending({ force }: ShutdownRequest, done: (mayEnd: boolean) => void): void {
    const { appendOnly, log } = this.#parts;
    appendOnly.finish((reason) => {
      if (reason !== null) {
        const outcome = force ? 'Exiting anyway.' : "Can't exit without SHUTDOWN FORCE.";
        log.warning(`Error trying to sync the AOF file: ${reason}. ${outcome}`);
      }
      done(reason === null || force);
    });
  }

  #awaitReplicas(then: () => void, done: (mayEnd: boolean) => void): void {
    const { time, config, log, replication } = this.#parts;
    const timeoutS = config.number('shutdown-timeout');
    if (timeoutS === 0 || replication.role === 'replica' || replication.isEveryReplicaUpToDate) {
      then();
      return;
    }
    log.notice('Waiting for replicas before shutting down.');
    replication.requestAcks();
    this.#isAborted = false;
    const untilMs = time.monotonicMs() + timeoutS * 1000;
    this.#untilMs = untilMs;
    const look = (): void => {
      const isUpToDate = replication.isEveryReplicaUpToDate;
      if (!this.#isAborted && !isUpToDate && time.monotonicMs() < untilMs) {
        time.after(POLL_MS, look);
        return;
      }
      this.#untilMs = null;
      if (this.#isAborted) {
        done(false);
        return;
      }
      if (!isUpToDate) log.warning('Lagging replicas did not catch up before shutdown-timeout.');
      const total = replication.facts().replicas.length;
      const inSync = replication.replicasAt(replication.offset);
      log.notice(`${inSync} of ${total} replicas are in sync when shutting down.`);
      then();
    };
    look();
  }

  #save(request: ShutdownRequest, done: (mayEnd: boolean) => void): void {
    const { persistence, log, replication } = this.#parts;
    this.remakeFolder(request);
    // The offset in the file must be the last one that replicas hear of, so that they can continue from it.
    replication.pause(true);
    persistence.isFinishing = true;
    if (!this.saves(request) || persistence.isLoading) {
      // The old file stays.
      persistence.cancelSave(() => done(true));
      return;
    }
    persistence.saveAtEnd((isSaved) => {
      if (isSaved) {
        done(true);
      } else if (request.force) {
        log.warning('Error trying to save the DB. Exiting anyway.');
        done(true);
      } else {
        log.warning("Error trying to save the DB, can't exit.");
        done(false);
      }
    });
  }
}
