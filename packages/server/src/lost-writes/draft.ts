// A file of lost writes while it is written. It gets its name when it is complete and synced.

import { type Steps, waitFor } from '../persistence/aof/steps.ts';
import type { AppendFile, HostFolders } from '../runtime/host.ts';

export class Draft {
  readonly #folders: HostFolders | undefined;
  readonly #path: string;
  readonly #bytesMax: number;
  #file: AppendFile | null = null;
  #sizeBytes = 0;
  #mayExist = false;

  /** With a bound of 0, the draft never touches the disk. */
  constructor(folders: HostFolders | undefined, path: string, bytesMax: number) {
    this.#folders = folders;
    this.#path = path;
    this.#bytesMax = bytesMax;
  }

  /** False once the content cannot be kept. Further bytes are dropped then. */
  get fits(): boolean {
    return this.#bytesMax > 0 && this.#sizeBytes <= this.#bytesMax;
  }

  *write(bytes: Uint8Array): Steps {
    const position = this.#sizeBytes;
    this.#sizeBytes += bytes.length;
    if (!this.fits || bytes.length === 0) return;
    if (this.#file === null) yield* this.#open();
    yield* waitFor((done) => this.#file?.write(position, bytes, done));
  }

  *#open(): Steps {
    this.#mayExist = true;
    yield* waitFor((done) =>
      this.#folders?.openAppend(this.#path, 0, (file, failure) => {
        this.#file = file;
        done(failure);
      }),
    );
  }

  *finish(path: string): Steps {
    yield* waitFor((done) => this.#file?.sync(done));
    this.#close();
    yield* waitFor((done) => this.#folders?.move(this.#path, path, done));
    this.#mayExist = false;
  }

  /** Does nothing after {@link finish}. If the removal fails, the next start repeats it. */
  discard(): void {
    this.#close();
    if (this.#mayExist) this.#folders?.remove(this.#path, () => undefined);
  }

  #close(): void {
    this.#file?.close();
    this.#file = null;
  }
}
