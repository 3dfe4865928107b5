// The directory of a backup, in memory.

import type { BackupFile, BackupFolder } from '../../src/index.ts';

export class Folder implements BackupFolder {
  readonly path = 'backups';
  readonly files = new Map<string, Uint8Array>();
  chunkBytes = 64 * 1024;
  onChange: (change: string) => void = () => undefined;

  list(): string[] {
    return [...this.files.keys()];
  }

  *read(name: string): Generator<Uint8Array> {
    const bytes = this.files.get(name) as Uint8Array;
    for (let at = 0; at < bytes.length; at += this.chunkBytes) {
      const chunk = new Uint8Array(bytes.subarray(at, at + this.chunkBytes));
      yield chunk;
      chunk.fill(0);
    }
  }

  create(name: string): BackupFile {
    const parts: Uint8Array[] = [];
    this.files.set(`${name}.partial`, new Uint8Array());
    this.onChange(`create ${name}`);
    const discard = () => void this.files.delete(`${name}.partial`);
    return {
      write: (bytes) => void parts.push(bytes.slice()),
      commit: () => {
        const bytes = Buffer.concat(parts);
        this.files.set(name, bytes);
        discard();
        // After the last commit there is nothing to continue.
        if (!bytes.includes('"isComplete": true')) this.onChange(`commit ${name} ${bytes.length}`);
      },
      discard,
    };
  }

  remove(name: string): void {
    this.files.delete(name);
  }
}
