// `slotmesh rewind` against servers in memory.

import { replayData } from '@slotmesh/memory-host/internal';
import { ByteLog } from '../../src/import/source/byte-log.ts';
import {
  Rewind,
  type RewindCommand,
  type RewindResult,
  StopSignal,
} from '../../src/internal/index.ts';
import type { Site } from '../admin/site.ts';
import { ToolProcess } from '../import/tool-process.ts';

let runCount = 0;

/** `dies` gets each step of CLUSTER IMPORT that is sent. If it is true, the tool sends nothing more, and `Killed` is thrown. `diesAt` does that after a command. */
export function rewind(
  site: Site,
  {
    onSent,
    beforeSend,
    diesAt,
    signal = new StopSignal(),
    ...command
  }: RewindCommand & {
    onSent?: ToolProcess['onSent'];
    beforeSend?: ToolProcess['beforeSend'];
    diesAt?: string;
    signal?: StopSignal;
  },
  dies: (step: string) => boolean = () => false,
): RewindResult | null {
  const files = new Map<string, ByteLog>();
  const tool = new ToolProcess(site);
  if (beforeSend) tool.beforeSend = beforeSend;
  tool.onSent = (sent, host) => {
    const [name, second, step] = sent;
    onSent?.(sent, host);
    tool.isDead ||= name === diesAt || (second === 'IMPORT' && dies(String(step)));
  };
  const job = new Rewind(command, {
    time: tool.time,
    cluster: tool.accessTo(site.seed),
    output: { step: () => undefined, note: () => undefined, status: () => undefined },
    uniqueId: () => `run-${runCount++}`,
    replay: replayData,
    scratch: {
      append(name, bytes) {
        if (!files.has(name)) files.set(name, new ByteLog(0));
        files.get(name)?.append(bytes);
      },
      sizeOf: (name) => files.get(name)?.end ?? null,
      // One chunk, because the first piece of a log can be shorter than `read` allows.
      read(name, start, end) {
        if (end <= start) return [];
        const pieces = (files.get(name) as ByteLog).pieces(start, end);
        return [Buffer.concat(pieces.map(([, bytes]) => bytes))];
      },
      remove: (name) => files.delete(name),
    },
  });
  try {
    const { lines, start } = tool.perform(job.plan(), job);
    site.lines = [...lines];
    return start && tool.perform(start(signal), job);
  } finally {
    site.servers.advance(50);
    job.close();
  }
}
