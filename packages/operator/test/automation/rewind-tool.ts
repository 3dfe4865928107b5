// `slotmesh rewind` against servers in memory.

import { replayData } from '@slotmesh/memory-host/internal';
import { encodeCommands } from '@slotmesh/resp';
import { NoReply } from '@slotmesh/slot-migration';
import {
  type ImportAccess,
  Rewind,
  type RewindCommand,
  type RewindResult,
  StopSignal,
  type Task,
} from '../../src/internal/index.ts';
import { Killed, type Site } from '../admin/site.ts';

let runCount = 0;

/** `dies` gets each step of CLUSTER IMPORT that is sent. If it is true, the tool sends nothing more, and `Killed` is thrown. */
export function rewind(
  site: Site,
  { namesBytesMax = Infinity, ...command }: RewindCommand & { namesBytesMax?: number },
  dies: (step: string) => boolean = () => false,
): RewindResult | null {
  const { time } = site.servers;
  const files = new Map<string, Uint8Array>();
  let isDead = false;
  const open: ImportAccess['open'] = (address, _timeoutMs, done) => {
    const chunks: (Uint8Array | NoReply)[] = [];
    let waiting: ((result: Uint8Array | NoReply) => void) | null = null;
    const take = (...arrived: typeof chunks) => {
      chunks.push(...arrived);
      const resume = waiting;
      if (resume === null || chunks.length === 0) return;
      waiting = null;
      resume(chunks[0] instanceof NoReply ? chunks[0] : (chunks.shift() as Uint8Array));
    };
    const socket = site.servers.open(address, {
      onData: (chunk) => take(chunk.slice()),
      onClosed: () => take(new NoReply('the connection was closed')),
    });
    time.after(0, () =>
      done({
        get isOpen() {
          return socket.isOpen;
        },
        send(commands) {
          if (isDead) return;
          socket.write(encodeCommands(commands));
          isDead = commands.some(([, second, step]) => second === 'IMPORT' && dies(String(step)));
        },
        read(_ms, resume) {
          waiting = resume;
          time.after(0, () => take());
        },
        close: () => socket.destroy(),
      }),
    );
  };
  const job = new Rewind(command, {
    time: {
      monotonicMs: () => time.nowMs,
      after(ms, task) {
        let isCancelled = false;
        time.after(ms, () => isDead || isCancelled || task());
        return { cancel: () => (isCancelled = true) };
      },
    },
    cluster: { address: site.address(site.seed), open },
    output: { step: () => undefined, note: () => undefined, status: () => undefined },
    uniqueId: () => `run-${runCount++}`,
    replay: replayData,
    namesBytesMax,
    scratch: {
      append: (name, bytes) =>
        files.set(name, Buffer.concat([files.get(name) ?? new Uint8Array(), bytes])),
      sizeOf: (name) => files.get(name)?.length ?? null,
      read: (name, start, end) =>
        end > start ? [(files.get(name) as Uint8Array).subarray(start, end)] : [],
      remove: (name) => files.delete(name),
    },
  });
  const perform = <T>(task: Task<T>): T => {
    let outcome: { value: T } | { error: unknown } | undefined;
    job.run(
      task,
      (value) => (outcome = { value }),
      (error) => (outcome = { error }),
    );
    time.advanceUntil(() => isDead || outcome !== undefined, 200_000);
    if (outcome === undefined) throw new Killed();
    if ('error' in outcome) throw outcome.error;
    return outcome.value;
  };
  try {
    const { lines, start } = perform(job.plan());
    site.lines = [...lines];
    return start && perform(start(new StopSignal()));
  } finally {
    site.servers.advance(50);
    job.close();
  }
}
