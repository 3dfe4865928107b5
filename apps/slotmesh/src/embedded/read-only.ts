// A database that only reads its folder. It starts as any other does, on files that drop every change: the repair of a torn end, the
// first seal, the lock. Then it turns its append-only file off, and refuses writes.

import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { GuestNode } from '@slotmesh/node';
import type { AppendFile, Config, FileDone, HostFiles, HostTime } from '@slotmesh/server';

/** A rewrite of a writer may delete the files that are being loaded. */
const ATTEMPTS_MAX = 5;

export async function startReadOnly(
  newConfig: () => Config,
  writeLog: (line: string) => void,
  port: number | null,
): Promise<GuestNode> {
  for (let attempt = 1; ; attempt++) {
    const config = newConfig();
    config.note('auto-aof-rewrite-percentage', '0');
    const file = resolve(
      config.text('dir'),
      config.text('appenddirname'),
      'appendonly.aof.manifest',
    );
    const manifest = (): string => (existsSync(file) ? readFileSync(file, 'latin1') : '');
    const before = manifest();
    const isLoaded = (): boolean => !config.isOn('appendonly');
    const node = new GuestNode({
      config,
      writeLog,
      wrapFiles: (real, time) => unchanged(real, time, isLoaded),
    });
    try {
      await node.start(port);
    } catch (error) {
      if (attempt < ATTEMPTS_MAX && manifest() !== before) continue;
      throw error;
    }
    node.server.processor.availability.isReadOnly = true;
    node.server.processor.stateChanged();
    config.set([
      ['appendonly', 'no'],
      ['save', ''],
    ]);
    return node;
  }
}

/** Once the data are loaded, a new file is refused. SAVE would report a success otherwise. */
function unchanged(real: HostFiles, time: HostTime, isLoaded: () => boolean): HostFiles {
  const refusal = { code: 'EROFS', step: 'write' };
  const drop = (done: FileDone): void => time.soon(() => done(null));
  const refuse = (): never => {
    throw Object.assign(new Error('the database was opened with readOnly'), refusal);
  };
  const appendFile = (): AppendFile => {
    let isOpen = true;
    const sync = (done: FileDone): void => drop((failure) => isOpen && done(failure));
    return {
      write: (_position, _bytes, done) => sync(done),
      sync,
      close: () => {
        isOpen = false;
      },
    };
  };
  return {
    resolve: (directory, path) => real.resolve(directory, path),
    read: (path, bytesMax) => real.read(path, bytesMax),
    open: (path) => real.open(path),
    replace: (_path, content, done) =>
      time.soon(() => {
        if ('close' in content) content.close();
        done(isLoaded() ? refusal : null);
      }),
    replaceNow: refuse,
    temporary: refuse,
    removeLeftovers: () => [],
    lock: () => ({ release: () => undefined }),
    folders: {
      list: (folder) => real.folders?.list(folder) ?? null,
      create: (_folder, done) => drop(done),
      move: (_from, _to, done) => drop(done),
      remove: (_path, done) => time.soon(() => done(isLoaded() ? refusal : null)),
      openAppend: (_path, _keepBytes, done) => drop(() => done(appendFile(), null)),
    },
  };
}
