// Whether this node's files work. A disk that hangs reports no error, so only the time tells it from a slow one.

import { ProgressWatch } from '../../runtime/progress-watch.ts';
import type { DurableParts } from './parts.ts';
import { durableOptions } from './settings.ts';

export class DiskHealth {
  /** The append-only file or the last save of a shutdown has held replies back for as long as a silent node is waited for. nodes.conf fails its save instead. */
  isHanging = false;
  readonly #parts: DurableParts;
  readonly #watch = new ProgressWatch();
  #isSlow = false;

  constructor(parts: DurableParts) {
    this.#parts = parts;
  }

  get isFailing(): boolean {
    return this.isHanging || this.#failure !== null;
  }

  /** What is wrong, as a sentence; null if nothing is. It reports a slow file long before that counts as hanging. */
  get trouble(): string | null {
    const seconds = (this.#watch.stalledMs / 1000).toFixed(1);
    const what = this.#parts.server.persistence.isFinishing ? 'final save' : 'append-only file';
    return this.#isSlow ? `The ${what} has made no progress for ${seconds} seconds` : this.#failure;
  }

  get #failure(): string | null {
    const { cluster, server, appendOnly } = this.#parts;
    const { saveError } = cluster;
    if (saveError !== null) return `The cluster configuration file cannot be saved: ${saveError}`;
    const { failure } = appendOnly.feed;
    if (failure !== null) return `The append-only file cannot be written: ${failure}`;
    const stopsWrites =
      server.persistence.isFailing && server.config.isOn('stop-writes-on-bgsave-error');
    return stopsWrites ? 'The last save has failed' : null;
  }

  /** To be called at each beat. */
  tick(): void {
    const { cluster, server, appendOnly } = this.#parts;
    const { feed } = appendOnly;
    // The file gets the writes of a script at its end, and a replica has no file between a full synchronization and its rewrite.
    const isExcused = server.processor.availability.isBusy || cluster.isLoading;
    const position = isExcused || feed.failure !== null ? null : feed.blockedAt;
    this.#watch.look(server.clocks.clusterNow(), server.persistence.finalProgress ?? position);
    const { memberTimeoutMs, downAfterMs } = durableOptions(server.config);
    const isSlow = this.#watch.stalledMs >= memberTimeoutMs;
    // If nodes.conf hangs too, that should be known before a failover needs it.
    if (isSlow && !this.#isSlow) cluster.save();
    this.#isSlow = isSlow;
    this.isHanging = this.#watch.stalledMs >= downAfterMs;
    if (this.isHanging && cluster.durable?.isMember !== null) this.#closeWaiting();
  }

  /** These clients would wait for the file even after a failover. Their commands may or may not have taken effect. */
  #closeWaiting(): void {
    const { server, appendOnly } = this.#parts;
    for (const session of [...server.processor.clients]) {
      if (session.isReplica || session.isPrimaryLink) continue;
      const waits = appendOnly.feed.isAwaited(session) || session.waitsFor?.kind === 'pause';
      if (waits) session.transport.close();
    }
  }
}
