// Process statistics for INFO, and the operations that commands perform on the process.

import { readFileSync } from 'node:fs';
import { arch, machine, release, totalmem, type } from 'node:os';
import { performance } from 'node:perf_hooks';
import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8';
import { spareAddressSpace } from '@slotmesh/commands/internal';
import { memoryBudgetBytes } from '@slotmesh/io';
import { isAddressSpaceLimited, queueWeight, unlessForbidden } from '@slotmesh/io/internal';
import type { HostProcess, ProcessFacts } from '@slotmesh/server';
import { VERSION } from '../process/version.ts';
import { collectGarbage, heapReport } from './garbage.ts';
import { GarbageLimit } from './garbage-limit.ts';

/** What process.hrtime reads, where that is not the usual clock. */
const MONOTONIC_CLOCKS: ReadonlyMap<string, string> = new Map([
  ['darwin', 'Mach mach_continuous_time'],
  ['win32', 'Windows QueryPerformanceCounter'],
]);

/** The clock ticks of /proc are a hundredth of a second on every Linux that Node.js runs on. */
const TICK_US = 10_000;

interface CpuTime {
  readonly user: number;
  readonly system: number;
}

/** What the kernel reports through files. Reading them costs as much as the rest of INFO, so a sample serves for one tick. */
interface KernelSample {
  readonly takenAtMs: number;
  readonly residentBytes: number;
  readonly mainThreadCpu: CpuTime | null;
}

export class NodeProcess implements HostProcess {
  readonly memoryBudgetBytes: number = memoryBudgetBytes();
  readonly queueWeight: number = queueWeight();
  readonly #garbageLimit = new GarbageLimit();
  readonly #operatingSystem = `${type()} ${unlessForbidden(release, 'unknown')} ${machine()}`;
  readonly #systemMemory = unlessForbidden(totalmem, 0);
  #sample: KernelSample | null = null;

  constructor() {
    if (isAddressSpaceLimited()) spareAddressSpace();
  }

  facts(): ProcessFacts {
    const sample = this.#recentSample();
    const cpu = process.cpuUsage();
    const cpuMain = sample.mainThreadCpu ?? cpu;
    const heap = getHeapStatistics();
    return {
      version: VERSION,
      processId: process.pid,
      operatingSystem: this.#operatingSystem,
      runtime: `node ${process.version}`,
      architectureBits: ['arm', 'ia32', 'mipsel'].includes(arch()) ? 32 : 64,
      executable: process.argv[1] ?? process.execPath,
      monotonicClock: MONOTONIC_CLOCKS.get(process.platform) ?? 'POSIX clock_gettime',
      memoryResident: sample.residentBytes,
      systemMemory: this.#systemMemory,
      heapUsed: heap.used_heap_size,
      heapHeld: heap.total_heap_size,
      cpuUserSeconds: cpu.user / 1e6,
      cpuSystemSeconds: cpu.system / 1e6,
      cpuUserSecondsMainThread: cpuMain.user / 1e6,
      cpuSystemSecondsMainThread: cpuMain.system / 1e6,
      activeSeconds: performance.eventLoopUtilization().active / 1000,
    };
  }

  #recentSample(): KernelSample {
    const nowMs = performance.now();
    if (this.#sample === null || nowMs - this.#sample.takenAtMs >= TICK_US / 1000) {
      const residentBytes = process.memoryUsage.rss();
      this.#sample = { takenAtMs: nowMs, residentBytes, mainThreadCpu: mainThreadCpu() };
    }
    return this.#sample;
  }

  /** Without the young generation, which has a limit of its own and is mostly garbage. */
  heapBytes(): number {
    let bytes = 0;
    for (const { space_name, space_used_size } of getHeapSpaceStatistics()) {
      if (space_name !== 'new_space') bytes += space_used_size;
    }
    return bytes;
  }

  collectGarbage(): void {
    collectGarbage();
    this.#sample = null;
  }

  limitGarbage(bytes: number): void {
    this.#garbageLimit.apply(bytes);
  }

  heapReport(): string {
    return heapReport();
  }

  sleep(seconds: number): void {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, seconds * 1000);
  }
}

/** CPU time of the main thread in microseconds; null if the platform does not report it. */
function mainThreadCpu(): CpuTime | null {
  const { threadCpuUsage } = process as { threadCpuUsage?: () => CpuTime };
  if (threadCpuUsage !== undefined) return threadCpuUsage.call(process);
  try {
    const stat = readFileSync(`/proc/self/task/${process.pid}/stat`, 'latin1');
    // The program's name comes second, in brackets, and may contain anything.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return { user: Number(fields[11]) * TICK_US, system: Number(fields[12]) * TICK_US };
  } catch {
    return null;
  }
}
