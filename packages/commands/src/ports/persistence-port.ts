// The commands' interface to persistence. The server implements it; tests fake it.

/** The progress of a load, at the start or from a primary. */
export interface LoadingFacts {
  readonly startedAtS: number;
  /** 0 where it is not known. */
  readonly totalBytes: number;
  readonly loadedBytes: number;
}

/** What INFO persistence prints. Times in seconds, -1 = there was none. */
export interface PersistenceFacts {
  readonly loading: LoadingFacts | null;
  /** Changes since the last save that succeeded. */
  readonly changesSinceSave: number;
  readonly isSaving: boolean;
  readonly lastSaveAtS: number;
  readonly lastSaveOk: boolean;
  readonly lastSaveTookS: number;
  /** How long the running save has taken. */
  readonly currentSaveS: number;
  readonly saves: number;
  /** Keys that the running save has written, and its total; 0 without a running save. */
  readonly savedKeys: number;
  readonly keysToSave: number;
  /** Keys that the last load has read, and those it left out because they had expired. */
  readonly keysLoaded: number;
  readonly keysExpiredInLoad: number;
}

/** `inProgress`: another save is running. `failed`: the log has the reason. */
export type SaveOutcome = 'ok' | 'inProgress' | 'failed';

/** What commands need of the part that writes data to the disk. */
export interface PersistencePort {
  /** Data are being loaded, so most commands are refused. Call `processor.stateChanged()` after a change. */
  readonly isLoading: boolean;
  /** `save` rules are set, and the last save has failed. Call `processor.stateChanged()` after a change. */
  readonly isFailing: boolean;
  facts(): PersistenceFacts;
  /**
   * SAVE. Calls `done` once, immediately or when the file is written. The client blocks until then; other clients may be
   * served.
   */
  save(done: (outcome: SaveOutcome) => void): void;
  /** BGSAVE. With `schedule`, a save that cannot start because another is running starts after that one. */
  saveInBackground(schedule: boolean): 'started' | 'scheduled' | 'inProgress' | 'failed';
  /** BGSAVE CANCEL. Returns which save was given up. The old file stays. */
  cancelBackgroundSave?(): 'running' | 'scheduled' | 'none';
  /** FLUSHALL has run. */
  flushed?(): void;
  /** The whole data file, for DEBUG RELOAD NOSAVE; null if there is none. Throws if it cannot be read. */
  readFile?(): Uint8Array | null;
}
