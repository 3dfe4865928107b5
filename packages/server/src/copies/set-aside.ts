// The last defence of a better copy. If it cannot lead any more, for example because its primary has taken other writes meanwhile, the
// replica writes it to an RDB file before it synchronizes.

import type { Persistence } from '../persistence/persistence.ts';
import { Save } from '../persistence/save.ts';
import { fileFailureText } from '../runtime/error-text.ts';
import type { Host, Log } from '../runtime/host.ts';

/** The reply to PSYNC that asks for this. Other servers only read its first word, and try again. */
export const SET_ASIDE =
  'NOMASTERLINK This primary has lost writes that the replica has, and continues without them';

const RETRY_MS = 10_000;

export interface SetAsideParts {
  readonly host: Host;
  readonly log: Log;
  readonly persistence: Persistence;
}

export class SetAside {
  readonly #parts: SetAsideParts;
  /** Null unless the data have to be written. */
  #path: string | null = null;
  #save: Save | null = null;
  #dueMs = 0;

  constructor(parts: SetAsideParts) {
    this.#parts = parts;
  }

  /** The data must stay as they are. */
  get isPending(): boolean {
    return this.#path !== null;
  }

  begin(path: string): void {
    this.#path ??= path;
    this.#dueMs = 0;
  }

  cancel(): void {
    this.#path = null;
    if (this.#save !== null) this.#save.isCancelled = true;
  }

  /** To be called at each beat, unless a script is paused. */
  tick(): void {
    const { host, log, persistence } = this.#parts;
    const path = this.#path;
    if (path === null || this.#save !== null || host.time.monotonicMs() < this.#dueMs) return;
    const save = new Save(
      persistence.openSnapshot(),
      host,
      persistence.keyDelayMs,
      () => undefined,
    );
    this.#save = save;
    host.files.replace(path, save, (failure) => {
      this.#save = null;
      if (save.isCancelled) return;
      this.#dueMs = host.time.monotonicMs() + RETRY_MS;
      if (failure === null) this.#path = null;
      const outcome =
        failure === null
          ? `They are kept in ${path}, and this replica synchronizes`
          : `Can't keep them in ${path}: ${fileFailureText(failure)}. This replica synchronizes when that has worked, or after CLUSTER REPLICATE`;
      log.warning(`The primary continues without writes that this replica has. ${outcome}`);
    });
  }
}
