// The scripts and libraries of an RDB file. Compiling takes long, so a loader passes them on one at a time.

/** Takes the code of one file. Each text has a character per byte. */
export interface CodeLoad {
  addScript(code: string): void;
  /** Returns why the library cannot be loaded, or null. */
  addLibrary(code: string): string | null;
  /** The file is complete: its libraries replace those of the server. Returns why that is not possible, or null. */
  commit(): string | null;
}

/** A {@link CodeLoad} that passes everything on at the end. */
export function collectCode(
  takeScripts: ((codes: readonly string[]) => void) | undefined,
  takeFunctions: ((codes: readonly string[]) => string | null) | undefined,
): CodeLoad {
  const scripts: string[] = [];
  const libraries: string[] = [];
  return {
    addScript: (code) => scripts.push(code),
    addLibrary(code) {
      libraries.push(code);
      return takeFunctions === undefined ? 'this loader takes none' : null;
    },
    commit() {
      takeScripts?.(scripts);
      return takeFunctions?.(libraries) ?? null;
    },
  };
}
