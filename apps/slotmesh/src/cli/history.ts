// The lines of earlier runs. Each line is appended at once, so several prompts can share the file.

import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { errorCode } from '@slotmesh/io';
import { commandOf, mayHavePassword } from '@slotmesh/prompt';
import { parseLine } from './line.ts';

export const HISTORY_LINES_MAX = 1000;
const LINE_LENGTH_MAX = 4096;

/** Empty if no history is saved. */
export function historyPath(environment: NodeJS.ProcessEnv): string {
  try {
    return environment.SLOTMESH_HISTORY ?? join(homedir(), '.slotmesh_history');
  } catch {
    // The user of a container may have no home.
    return '';
  }
}

export class HistoryFile {
  #path: string;
  readonly #warn: (message: string) => void;

  constructor(path: string, warn: (message: string) => void) {
    this.#path = path;
    this.#warn = warn;
  }

  /** The newest line first. Shortens a file that has grown too long. */
  load(): string[] {
    let kept: string[] = [];
    this.#use((path) => {
      appendFileSync(path, '', { mode: 0o600 });
      const text = new TextDecoder().decode(readFileSync(path));
      // An editor may have dropped the last line end.
      if (text !== '' && !text.endsWith('\n')) appendFileSync(path, '\n');
      const lines = text.split(/\r?\n/).filter(Boolean);
      kept = lines.slice(-HISTORY_LINES_MAX);
      if (lines.length > 2 * HISTORY_LINES_MAX) writeFileSync(path, `${kept.join('\n')}\n`);
    });
    return kept.reverse();
  }

  add(text: string): void {
    if (isSaved(text)) this.#use((path) => appendFileSync(path, `${text}\n`, { mode: 0o600 }));
  }

  #use(work: (path: string) => void): void {
    try {
      if (this.#path !== '') work(this.#path);
    } catch (error) {
      this.#warn(`the history is not saved in ${this.#path}: ${errorCode(error)}`);
      this.#path = '';
    }
  }
}

/** An unknown command is not saved: it may be a misspelled AUTH, or a password that was pasted alone. */
function isSaved(text: string): boolean {
  if (text.length > LINE_LENGTH_MAX || mayHavePassword(text)) return false;
  const line = parseLine(text);
  if (line.kind === 'command') return commandOf(line.words) !== null;
  return line.kind === 'connect' || line.kind === 'help';
}
