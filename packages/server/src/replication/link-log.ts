// The log lines of replication. A replica tries to reach its primary up to ten times a second, so it reports each cause of a failure
// once in ten seconds, until the link works again.

import type { ReplicationNotice } from '@slotmesh/replication';
import type { HostTime, Log } from '../runtime/host.ts';
import { RepeatFilter } from '../runtime/repeat-filter.ts';
import { wordReplication } from './notices.ts';

const REPEAT_MS = 10_000;

export class LinkLog {
  readonly #log: Log;
  readonly #time: HostTime;
  #failures: RepeatFilter;

  constructor(log: Log, time: HostTime) {
    this.#log = log;
    this.#time = time;
    this.#failures = new RepeatFilter(time, REPEAT_MS);
  }

  noticed(notice: ReplicationNotice, replicaName: (client: number) => string): void {
    const [level, line] = wordReplication(notice, replicaName);
    const { kind } = notice;
    if (kind === 'partialSyncAccepted' || kind === 'fullSyncStarted' || kind === 'promoted') {
      this.#failures = new RepeatFilter(this.#time, REPEAT_MS);
    }
    if (kind === 'linkDropped') this.failed(line);
    else this.#log[level](line);
  }

  failed(line: string): void {
    this.#log[this.#failures.passes(line) ? 'warning' : 'verbose'](line);
  }
}
