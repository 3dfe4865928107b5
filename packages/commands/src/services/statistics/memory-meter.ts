// What the server uses memory for: the figures of INFO and MEMORY STATS, and what `maxmemory` counts beside the data.
//
// As with redis-server, used memory is what the server asked for to do its work: data, the buffers of clients, the
// replication backlog, the buffers of the cluster's links. The JavaScript engine and its heap, some 40 MB, are no part of
// it, as the program and its libraries are none there. They are in the resident set and in the allocator's figures.

import type { Keyspace } from '@slotmesh/keyspace';
import type { Ports } from '../../ports/ports.ts';
import { NO_REPLICATION_FACTS } from '../../ports/replication-port.ts';
import { clientMemory } from '../../sessions/client-memory.ts';
import type { ClientRegistry } from '../../sessions/client-registry.ts';
import type { Session } from '../../sessions/session.ts';

/** How often clients are looked at without anybody asking. */
const PERIOD_MS = 1000;
/** `client_recent_max_*` tell of so many periods. */
const RECENT_PERIODS = 8;
/** To visit this many clients costs less than the rest of INFO. */
const VISITED_CLIENTS_MAX = 128;

/** Sizes in bytes. */
export interface MemoryReport {
  readonly used: number;
  readonly peak: number;
  /** What was used before the first client came. */
  readonly startup: number;
  /** All that is neither keys nor values, {@link startup} included. */
  readonly overhead: number;
  readonly dataset: number;
  readonly backlog: number;
  /** The backlog, and what lies behind it for replicas that are slow. */
  readonly replicationBuffers: number;
  readonly replicas: number;
  /** Without reply buffers that are empty at the end of the turn. */
  readonly clients: number;
  readonly clusterLinks: number;
  /** The buffers of the append-only file. */
  readonly fileBuffers: number;
  /** What only snapshots hold, and its bound: 0 if there is none. */
  readonly snapshots?: { readonly bytes: number; readonly limitBytes: number };
  /** The part of {@link used} that `maxmemory` leaves out: eviction cannot free it. */
  readonly notCounted: number;
}

export class MemoryMeter {
  /** Largest buffers of one client within the last seconds. */
  inputRecentMax = 0;
  outputRecentMax = 0;
  readonly #ports: Ports;
  readonly #clients: ClientRegistry;
  readonly #keyspace: Keyspace;
  readonly #startupBytes: number;
  #peakBytes = 0;
  #clientBytes = 0;
  #replicaBytes = 0;
  #measuredAtMs = 0;
  readonly #recent: { input: number; output: number }[] = [];
  /** Since when more is used than `maxmemory` allows; 0 = it is not so. */
  #exceededSinceMs = 0;
  #exceededMs = 0;

  constructor(ports: Ports, clients: ClientRegistry) {
    this.#ports = ports;
    this.#clients = clients;
    this.#keyspace = ports.keyspace;
    this.#startupBytes = this.#keyspace.usedBytes;
  }

  /** Called ten times a second. */
  tick(nowMs: number): void {
    if (Math.abs(nowMs - this.#measuredAtMs) >= PERIOD_MS) {
      this.measure();
      this.#measuredAtMs = nowMs;
      this.#recent.push({ input: 0, output: 0 });
      if (this.#recent.length > RECENT_PERIODS) this.#recent.shift();
    }
    this.#peakBytes = Math.max(
      this.#peakBytes,
      this.#keyspace.usedBytes + this.#keyspace.otherBytes,
    );
    this.#noteLimit(nowMs);
  }

  /** Adds everything up, and tells the keyspace how much its limit has to leave for others. */
  measure(): MemoryReport {
    let clients = 0;
    let replicas = 0;
    let input = 0;
    let output = 0;
    for (const session of this.#clients) {
      const memory = clientMemory(session);
      // Evicted keys are announced to the clients that track them. Buffers that are empty after this turn must not cause more eviction.
      const passingBytes = Math.max(0, memory.replyBufferBytes - memory.waitingReplyBytes);
      session.measuredBytes = session.isReplica ? 0 : memory.totalBytes - passingBytes;
      clients += session.measuredBytes;
      if (session.isReplica) replicas += memory.totalBytes;
      input = Math.max(input, memory.inputBytes);
      output = Math.max(output, memory.replyBufferBytes + memory.outputBytes);
    }
    this.#noteBuffers(input, output);
    this.#clientBytes = clients;
    this.#replicaBytes = replicas;
    return this.#report();
  }

  /** The same in bounded time, because client libraries send INFO on each connection. The buffers of many clients are up to a period old. */
  measureQuickly(): MemoryReport {
    return this.#clients.size <= VISITED_CLIENTS_MAX ? this.measure() : this.#report();
  }

  #report(): MemoryReport {
    const keyspace = this.#keyspace;
    const { backlog, storedBytes = 0 } = this.#ports.replication?.facts() ?? NO_REPLICATION_FACTS;
    const streamBytes = backlog.lengthBytes - storedBytes;
    const clients = this.#clientBytes;
    const replicas = this.#replicaBytes;
    const clusterLinks = this.#ports.cluster?.linkBytes ?? 0;
    const fileBuffers = this.#ports.appendOnly?.facts().bufferBytes ?? 0;
    const { snapshotMemory, usedBytes, countedBytes = usedBytes } = keyspace;
    const writers = snapshotMemory?.holderBytes ?? 0;
    const buffers = clients + replicas + streamBytes + clusterLinks + fileBuffers + writers;
    // Copies of a collection share blocks, but each counts in full.
    const used = Math.max(usedBytes, countedBytes) + buffers;
    const behindBacklog = Math.max(0, streamBytes - backlog.sizeBytes);
    if (snapshotMemory !== undefined) snapshotMemory.waitingBytes = behindBacklog + storedBytes;
    keyspace.otherBytes = buffers - replicas - behindBacklog - fileBuffers - writers;
    const notCounted = used - countedBytes - keyspace.otherBytes;
    this.#peakBytes = Math.max(this.#peakBytes, used);
    // An empty database has its tables already: they are what was used at the start.
    let overhead = buffers;
    for (const { indexBytes, expiryBytes } of keyspace.databases) {
      overhead += indexBytes + expiryBytes;
    }
    return {
      used,
      peak: this.#peakBytes,
      startup: this.#startupBytes,
      overhead,
      dataset: used - overhead,
      backlog: Math.min(streamBytes, backlog.sizeBytes),
      replicationBuffers: streamBytes,
      replicas,
      clients,
      clusterLinks,
      fileBuffers,
      snapshots: { bytes: snapshotMemory?.bytes ?? 0, limitBytes: snapshotMemory?.limitBytes ?? 0 },
      notCounted,
    };
  }

  /** The client is gone. Keys must not be evicted for its buffers until the next measurement. */
  forget(session: Session): void {
    this.#keyspace.otherBytes -= session.measuredBytes;
    this.#clientBytes -= session.measuredBytes;
    session.measuredBytes = 0;
  }

  #noteBuffers(input: number, output: number): void {
    if (this.#recent.length === 0) this.#recent.push({ input: 0, output: 0 });
    const last = this.#recent[this.#recent.length - 1];
    last.input = Math.max(last.input, input);
    last.output = Math.max(last.output, output);
    this.inputRecentMax = Math.max(...this.#recent.map((period) => period.input));
    this.outputRecentMax = Math.max(...this.#recent.map((period) => period.output));
  }

  // ---- the limit -------------------------------------------------------------------------------------------------

  #noteLimit(nowMs: number): void {
    const { usedBytes, countedBytes = usedBytes, otherBytes, memoryLimit } = this.#keyspace;
    const { maxMemoryBytes } = memoryLimit;
    const isExceeded = maxMemoryBytes > 0 && countedBytes + otherBytes > maxMemoryBytes;
    if (isExceeded === this.#exceededSinceMs > 0) return;
    if (!isExceeded) this.#exceededMs += nowMs - this.#exceededSinceMs;
    this.#exceededSinceMs = isExceeded ? nowMs : 0;
  }

  /** For how long more has been used than `maxmemory` allows: in all, and since it last became so. */
  exceeded(nowMs: number): { readonly totalMs: number; readonly currentMs: number } {
    this.#noteLimit(nowMs);
    const currentMs = this.#exceededSinceMs === 0 ? 0 : nowMs - this.#exceededSinceMs;
    return { totalMs: this.#exceededMs + currentMs, currentMs };
  }

  resetCounts(): void {
    this.#exceededMs = 0;
    this.#exceededSinceMs = 0;
  }
}
