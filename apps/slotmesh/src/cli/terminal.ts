// Reads lines from a terminal. Node.js edits the line; this file adds completion, the history, and a dim hint after the cursor.

import { createInterface, type Interface } from 'node:readline';
import { completionsOf, hintOf, mayHavePassword } from '@slotmesh/prompt';
import { HISTORY_LINES_MAX, type HistoryFile } from './history.ts';
import { OWN_COMMANDS } from './line.ts';

const ERASE_REST = '\x1b[K';

interface Terminal {
  readonly input: NodeJS.ReadableStream;
  readonly output: NodeJS.WritableStream & { readonly columns: number };
  readonly history: HistoryFile;
  prompt(): string;
}

/** Shows the prompt whenever the caller asks for the next line. */
export async function* readTerminal(terminal: Terminal): AsyncGenerator<string> {
  const { input, output, history } = terminal;
  const editor = createInterface({
    ...{ input, output, terminal: true, completer },
    ...{ history: history.load(), historySize: HISTORY_LINES_MAX },
  });
  let isOpen = true;
  const prompt = (): void => {
    editor.setPrompt(terminal.prompt());
    // The cursor stays behind text that was typed while the last command ran.
    if (isOpen) editor.prompt(true);
  };
  editor.on('close', () => {
    isOpen = false;
  });
  editor.on('history', (lines) => {
    if (mayHavePassword(lines[0] ?? '')) lines.shift();
  });
  // Otherwise Ctrl-C would only end the input, and not a command that waits.
  editor.on('SIGINT', () => {
    editor.close();
    process.kill(process.pid, 'SIGINT');
  });
  let isRunning = false;
  if (process.env.TERM !== 'dumb') showHints(editor, terminal, () => isOpen && !isRunning);
  try {
    prompt();
    for await (const line of editor) {
      history.add(line);
      isRunning = true;
      yield line;
      isRunning = false;
      prompt();
    }
    output.write('\n');
  } finally {
    editor.close();
  }
}

function withoutCount(line: string): string {
  return line.replace(/^\s*\d+\s+/, '');
}

function completer(line: string): [string[], string] {
  const words = completionsOf(withoutCount(line), OWN_COMMANDS);
  return [words.length === 1 ? [`${words[0]} `] : words, line.slice(line.lastIndexOf(' ') + 1)];
}

/** The editor does not know of the hint. So the hint is erased before the editor handles a key, and never wraps. */
function showHints(editor: Interface, { input, output }: Terminal, isWanted: () => boolean): void {
  let isShown = false;
  input.prependListener('keypress', () => {
    if (isShown) output.write(ERASE_REST);
    isShown = false;
  });
  input.on('keypress', () => {
    const { line, cursor } = editor;
    const hint = isWanted() && cursor === line.length ? hintOf(withoutCount(line)) : '';
    if (hint === '') return;
    const { cols } = editor.getCursorPos();
    const room = output.columns - cols - 1;
    // After a full row, terminals differ in where the cursor is.
    if (cols === 0 || room <= 0) return;
    const shown = (line.endsWith(' ') ? hint : ` ${hint}`).slice(0, room);
    output.write(`\x1b[2m${shown}\x1b[22m\x1b[${shown.length}D`);
    isShown = true;
  });
}
