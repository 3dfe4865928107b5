// The CPU time and memory of other processes, from /proc.

import { existsSync, readdirSync, readFileSync } from 'node:fs';

type Processes = readonly { readonly pid: number }[];

/** Unit of the times in /proc/<pid>/stat: USER_HZ, which is 100 on every Linux that Node.js runs on. */
const TICKS_PER_SECOND = 100;

/** User and system time of all threads of a process, seconds; NaN where the system does not tell. */
export function cpuSeconds(pid: number): number {
  return secondsInStat(pid, 11, 13);
}

/** The same, with the time of its child processes that have ended. */
export function cpuSecondsWithForks(pid: number): number {
  return secondsInStat(pid, 11, 15);
}

function secondsInStat(pid: number, firstField: number, endField: number): number {
  if (process.platform !== 'linux') return Number.NaN;
  const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
  // The second field is the program's name in parentheses and may hold anything.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const ticks = fields.slice(firstField, endField).reduce((sum, text) => sum + Number(text), 0);
  return ticks / TICKS_PER_SECOND;
}

/**
 * Time that the threads of a process have run, microseconds. Finer than `cpuSeconds`, for slices of some milliseconds;
 * NaN where the system does not tell.
 */
export function cpuMicroseconds(pid: number): number {
  if (process.platform !== 'linux') return Number.NaN;
  const threads = readdirSync(`/proc/${pid}/task`).map(Number);
  let sum = 0;
  for (const thread of threads) {
    try {
      sum += threadMicroseconds(pid, thread);
    } catch (error) {
      // A thread can end after it was listed.
      if (existsSync(`/proc/${pid}/task/${thread}`)) throw error;
    }
  }
  return sum;
}

/** The same for one thread. The main thread has the number of its process. */
export function threadMicroseconds(pid: number, thread: number): number {
  if (process.platform !== 'linux') return Number.NaN;
  const text = readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'latin1');
  return Number(text.split(' ')[0]) / 1000;
}

/** Resident memory of a process, bytes; NaN where the system does not tell. */
export function residentBytes(pid: number): number {
  return bytesInStatus(pid, /^VmRSS:\s+(\d+) kB/m);
}

/** The most that it has had so far. */
export function peakResidentBytes(pid: number): number {
  return bytesInStatus(pid, /^VmHWM:\s+(\d+) kB/m);
}

function bytesInStatus(pid: number, field: RegExp): number {
  if (process.platform !== 'linux') return Number.NaN;
  const status = readFileSync(`/proc/${pid}/status`, 'latin1');
  return Number(field.exec(status)?.[1]) * 1024;
}

export function sumOver(processes: Processes, cost: (pid: number) => number): number {
  return processes.reduce((total, { pid }) => total + cost(pid), 0);
}

/** The CPU time that all threads of the processes take during `work`. */
export async function cpuUsOf(processes: Processes, work: () => Promise<unknown>): Promise<number> {
  const before = sumOver(processes, cpuMicroseconds);
  await work();
  return sumOver(processes, cpuMicroseconds) - before;
}
