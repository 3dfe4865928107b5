// Reads files of lost writes as an operator could: a spare server loads a whole copy, or executes the commands.

import { MemoryServers } from '@slotmesh/memory-host';
import { CommandDecoder, latin1 } from '@slotmesh/resp';
import type { Server } from '@slotmesh/server';
import { bytesOf } from '../applications/line.ts';
import type { SectorFile } from '../disk/sector-file.ts';
import type { VirtualDisk } from '../disk/virtual-disk.ts';
import { BOARD } from '../world/board-extension.ts';

const LOAD_MS_MAX = 60_000;

/** The complete files on a disk. */
export function savedFiles(disk: VirtualDisk): SectorFile[] {
  const files = (disk.list('') ?? []).filter(([path]) => /\.(set-aside|lost)-/.test(path));
  return files.map(([, file]) => file);
}

/** Whether a file is half written. */
export function hasDraft(disk: VirtualDisk): boolean {
  return (disk.list('') ?? []).some(([path]) => path.includes('.set-aside.tmp-'));
}

/** Calls `look` once for a whole copy. For commands it is called after each, with its key, because a later one may remove the write. */
export function readSavedFile(
  file: Uint8Array,
  look: (server: Server, key?: string) => void,
): void {
  const spare = new MemoryServers(1, { extensions: [BOARD] });
  const [node] = spare.nodes;
  const isCopy = latin1(file, 0, 5) === 'REDIS';
  if (isCopy) node.disk.files.set('/dump.rdb', file);
  node.start();
  spare.time.advanceUntil(() => !node.isRunning || node.server.state === 'running', LOAD_MS_MAX);
  if (!node.isRunning) return;
  if (isCopy) {
    look(node.server);
    return;
  }
  const client = spare.connect(0);
  for (const words of commandsIn(file)) {
    client.send(words.map(bytesOf), () => undefined);
    spare.advance(0);
    look(node.server, words[1] ?? '');
  }
}

/** Without comments, and without transactions that have no EXEC. */
function* commandsIn(file: Uint8Array): Generator<string[]> {
  const decoder = new CommandDecoder();
  decoder.push(file);
  let queued: string[][] | null = null;
  while (decoder.next()) {
    const { buffer, starts, ends, count } = decoder;
    const words = Array.from({ length: count }, (_, i) => latin1(buffer, starts[i], ends[i]));
    if (words[0] === 'MULTI') queued = [];
    else if (words[0] === 'EXEC') {
      yield* queued ?? [];
      queued = null;
    } else if (queued !== null) queued.push(words);
    else if (!words[0].startsWith('#')) yield words;
  }
}
