// Hot path: what INFO and CONFIG RESETSTAT know of executed commands. Columns indexed by a command's id.

import type { AclLogEvent } from '@slotmesh/acl';
import type { Histogram } from './histogram.ts';

/** Different error prefixes that are counted; scripts can make up any number of them. Further ones share a counter. */
const ERROR_KINDS_MAX = 128;

/** Counters of executed commands, for INFO. */
export class ServerStats {
  commandsProcessed = 0;
  keyspaceHits = 0;
  keyspaceMisses = 0;
  /** Keys that a command has deleted, because it gave them an expiry in the past. */
  outdatedKeys = 0;
  /** Fields of hashes that were deleted because of their expiry. */
  expiredFields = 0;
  errorReplies = 0;
  clientsEvicted = 0;
  scriptsEvicted = 0;
  calls: Float64Array;
  /** Calls whose time was taken, and that time. */
  timedCalls: Float64Array;
  timedUs: Float64Array;
  /** Commands refused before they ran. */
  rejected: Float64Array;
  /** Commands that ran and answered with an error. */
  failed: Float64Array;
  /** Calls that have used keys of several slots. @internal */
  readonly crossings: Float64Array;
  /** Times of a command's calls; null where none was timed. */
  readonly histograms: (Histogram | null)[];
  /** Error replies by their first word. */
  readonly errors: Map<string, number> = new Map();
  /** Denied commands and failed logins by their reason. */
  readonly denials: Map<AclLogEvent['reason'], number> = new Map();

  constructor(commandCount: number) {
    this.calls = new Float64Array(commandCount);
    this.timedCalls = new Float64Array(commandCount);
    this.timedUs = new Float64Array(commandCount);
    this.rejected = new Float64Array(commandCount);
    this.failed = new Float64Array(commandCount);
    this.crossings = new Float64Array(commandCount);
    this.histograms = new Array<Histogram | null>(commandCount).fill(null);
  }

  countError(text: string): void {
    this.errorReplies++;
    const space = text.indexOf(' ');
    const word = space < 0 ? text : text.slice(0, space);
    const hasRoom = this.errors.size < ERROR_KINDS_MAX || this.errors.has(word) || word === 'ERR';
    const kind = hasRoom ? word : 'ERRORSTATS_OVERFLOW';
    this.errors.set(kind, (this.errors.get(kind) ?? 0) + 1);
  }

  countDenial(reason: AclLogEvent['reason']): void {
    this.denials.set(reason, (this.denials.get(reason) ?? 0) + 1);
  }

  /** Mean time of a command's calls in microseconds, of those that were timed; 0 if none was. */
  meanUs(id: number): number {
    return this.timedCalls[id] === 0 ? 0 : this.timedUs[id] / this.timedCalls[id];
  }

  /** Microseconds spent in a command: what was measured, extended to the calls that were not. */
  microsecondsIn(id: number): number {
    return this.meanUs(id) * this.calls[id];
  }

  reset(): void {
    this.commandsProcessed = 0;
    this.keyspaceHits = 0;
    this.keyspaceMisses = 0;
    this.outdatedKeys = 0;
    this.expiredFields = 0;
    this.errorReplies = 0;
    this.clientsEvicted = 0;
    this.scriptsEvicted = 0;
    this.calls.fill(0);
    this.timedCalls.fill(0);
    this.timedUs.fill(0);
    this.rejected.fill(0);
    this.failed.fill(0);
    this.crossings.fill(0);
    this.histograms.fill(null);
    this.errors.clear();
    this.denials.clear();
  }
}
