// One process of the check, and what it costs. The figures come from /proc, so the check needs Linux.

import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { cpuMicroseconds } from '../../../../scripts/bench/costs.ts';
import { Client } from './client.ts';

export const HEAP_MB = 256;
const WATCH = new URL('../support/pause-watch.mjs', import.meta.url).href;
const OUTPUT_KEPT = 4000;

/** `server` and `tool` run on Node.js. A tool ends by itself, and its pauses do not matter. */
export type ProgramKind = 'server' | 'tool' | 'valkey';

export class Program {
  readonly kind: ProgramKind;
  readonly port: number;
  /** Resolves when the process has ended: with null after success or {@link stop}, else with the reason. */
  readonly ended: Promise<string | null>;
  /** The last readings. They outlast the process. */
  cpuMs = 0;
  peakBytes = 0;
  /** What it took without data. */
  idleBytes = 0;
  /** Steps of its scene that have begun since it started. */
  stepsBegun = 0;
  readonly #child: ChildProcess;
  #isStopped = false;

  constructor(kind: ProgramKind, path: string, args: readonly (string | number)[], port = 0) {
    const watch = kind === 'server' ? ['--import', WATCH] : [];
    const node = [process.execPath, `--max-old-space-size=${HEAP_MB}`, ...watch];
    const [file, ...rest] = [...(kind === 'valkey' ? [] : node), path, ...args.map(String)];
    const channel = kind === 'server' ? (['ipc'] as const) : [];
    const child = spawn(file, rest, { stdio: ['ignore', 'pipe', 'pipe', ...channel] });
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream?.on('data', (chunk) => {
        output = (output + chunk).slice(-OUTPUT_KEPT);
      });
    }
    this.kind = kind;
    this.port = port;
    this.#child = child;
    this.ended = new Promise((resolve) => {
      child.on('error', (error) => resolve(error.message));
      child.on('close', (code, signal) => {
        const reason = /FATAL ERROR.*/.exec(output)?.[0] ?? output.trim().split('\n').at(-1);
        const text = `${basename(path)} has ended (${signal ?? `exit code ${code}`}): ${reason}`;
        resolve(this.#isStopped || (kind === 'tool' && code === 0) ? null : text);
      });
    });
  }

  get isRunning(): boolean {
    return !this.#isStopped && this.#child.exitCode === null && this.#child.signalCode === null;
  }

  /** Updates {@link cpuMs}, which includes forked children that have ended, and {@link peakBytes}, which does not. */
  read(): void {
    const pid = this.#child.pid ?? 0;
    if (!this.isRunning) return;
    try {
      const stat = readFileSync(`/proc/${pid}/stat`, 'latin1').split(') ')[1].split(' ');
      const childrenMs = (Number(stat[13]) + Number(stat[14])) * 10;
      this.cpuMs = Math.max(this.cpuMs, cpuMicroseconds(pid) / 1000 + childrenMs);
      const peak = /^VmHWM:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'latin1'));
      if (peak !== null) this.peakBytes = Number(peak[1]) * 1024;
    } catch {
      // The process or one of its threads has just ended.
    }
  }

  resetPeak(): void {
    if (this.isRunning) writeFileSync(`/proc/${this.#child.pid}/clear_refs`, '5');
  }

  /** The longest pause since the last call. Valkey reports its longest turn of the event loop, by the wall clock. */
  async takePauseMs(): Promise<number> {
    if (!this.isRunning || this.kind === 'tool') return 0;
    if (this.kind === 'server') {
      return new Promise((resolve) => {
        const take = (message: { longestMs?: number }): void => {
          if (message.longestMs === undefined) this.#child.once('message', take);
          else resolve(message.longestMs);
        };
        this.#child.once('message', take).send('pauses');
      });
    }
    const client = await Client.open(this.port);
    const longestUs = /eventloop_duration_max:(\d+)/.exec(await client.call('INFO', 'debug'));
    await client.call('CONFIG', 'RESETSTAT');
    client.close();
    return Number(longestUs?.[1]) / 1000;
  }

  async stop(): Promise<void> {
    this.read();
    this.#isStopped = true;
    this.#child.kill('SIGKILL');
    await this.ended;
  }
}
