// Notices that commands wait inside a session because of an outage: in the backlog, for a login, at the mode gate or for a lock.
//
// Their client may give up meanwhile, and write a newer value on another connection. So they are not sent after it has left. A long
// wait alone does not count, because a client may send a slow KEYS and a write, and then only read. A node must be failing too.

import type { Cluster } from '../nodes/cluster.ts';
import { repeat } from '../runtime/alarm.ts';
import type { Timer } from '../runtime/host.ts';
import type { Backlog } from './backlog.ts';

const CHECK_INTERVAL_MS = 250;
/** A client without a reply at this many checks in a row is kept waiting. */
const QUIET_CHECKS = 2;

/** The session, as its {@link OutageWatch} sees it. */
export interface WaitingClient {
  readonly proxy: { readonly cluster: Cluster };
  readonly caller: { outageMs: number; readonly isGone: boolean };
  readonly nowMs: number;
  /** Whether a command that does not block keeps later ones waiting, or may still send requests. */
  readonly waitsForNodes: boolean;
  /** Called at each check while that is true. */
  waited(): void;
}

export class OutageWatch {
  /** The checks since the client's last reply. Set it to 0 at each reply. */
  quietChecks = 0;
  readonly #client: WaitingClient;
  readonly #backlog: Backlog;
  #hasWaited = false;
  /** While commands wait: a later outage of the client's requests concerns them too. */
  #sinceMs: number | null = null;
  /** The bytes at the start of the backlog that have waited too. */
  #waitedBytes = 0;
  #checks: Timer | null = null;

  constructor(client: WaitingClient, backlog: Backlog) {
    this.#client = client;
    this.#backlog = backlog;
  }

  /** Whether the next command has waited for an outage. */
  hasWaited(): boolean {
    const { outageMs } = this.#client.caller;
    if (this.#sinceMs !== null && outageMs > this.#sinceMs) {
      this.#sinceMs = outageMs;
      this.#noteOutage();
    }
    return this.#hasWaited;
  }

  /** Waiting commands are about to be sent. Their requests inherit the wait, because the client may leave before they have run. */
  passOn(): void {
    if (!this.hasWaited()) return;
    const { caller, nowMs } = this.#client;
    caller.outageMs = Math.max(caller.outageMs, nowMs);
    // That is no new outage.
    if (this.#sinceMs !== null) this.#sinceMs = Math.max(this.#sinceMs, nowMs);
  }

  #noteOutage(): void {
    this.#hasWaited = true;
    this.#waitedBytes = this.#backlog.size;
  }

  get isQuiet(): boolean {
    return this.quietChecks >= QUIET_CHECKS;
  }

  /** Commands may be waiting. The checks end by themselves. */
  start(): void {
    this.#sinceMs ??= this.#client.nowMs;
    this.#checks ??= repeat(this.#client.proxy.cluster.time, CHECK_INTERVAL_MS, () =>
      this.#check(),
    );
  }

  /** The session has executed its earlier input, and takes this many bytes of the backlog. */
  took(bytes: number): void {
    this.#hasWaited = this.#waitedBytes > 0;
    this.#waitedBytes -= bytes;
  }

  /** No command waits. */
  reset(): void {
    this.#hasWaited = false;
    this.#sinceMs = null;
    this.#waitedBytes = 0;
  }

  #check(): void {
    const client = this.#client;
    if (!client.waitsForNodes) {
      this.#checks?.cancel();
      this.#checks = null;
      this.quietChecks = 0;
      return;
    }
    this.quietChecks++;
    // The router knows only the client's own requests. Others, such as the question for the mode, are the proxy's.
    // A client that is gone, and has not given up, has closed at once. A stall does not cost it its commands.
    const { cluster } = client.proxy;
    if (this.isQuiet && (cluster.isFailing || (!client.caller.isGone && cluster.isStalled)))
      this.#noteOutage();
    client.waited();
  }
}
