import type { View } from '@slotmesh/observer';
import { helpText, mayHavePassword, wordsOf } from '@slotmesh/prompt';
import { useRef, useState } from 'preact/hooks';
import { ConsolePanel, type Draft, type LogEntry } from '../parts/console.tsx';
import { ask } from './ask.ts';

const ENTRIES_MAX = 1000;
const CHARACTERS_MAX = 1_000_000;
const EXAMPLES = ['GET greeting', 'DBSIZE', 'CLUSTER NODES', 'help'];

interface DataConsoleProps {
  readonly view: View;
  readonly database: number;
  readonly draft: Draft | undefined;
  readonly onWritten: () => void;
}

export function DataConsole({ view, database, draft, onWritten }: DataConsoleProps) {
  const [entries, setEntries] = useState<readonly LogEntry[]>([]);
  const [node, setNode] = useState('');
  const [pending, setPending] = useState(0);
  // Each line waits for the one before it, because separate requests could overtake each other.
  const queue = useRef({ last: Promise.resolve(), stop: new AbortController() }).current;
  const print = (kind: string, text: string): void =>
    setEntries((old) => newest([...old, { id: (old.at(-1)?.id ?? 0) + 1, kind, text }]));

  const run = async (line: string, signal: AbortSignal): Promise<void> => {
    print('input', `> ${mayHavePassword(line) ? '(a line with a password)' : line}`);
    if (signal.aborted) return print('note', 'Not sent.');
    if (/^\s*help(\s|$)/i.test(line)) {
      return print(
        'note',
        helpText(wordsOf(line)?.slice(1) ?? []) ?? 'There is no such command or group.',
      );
    }
    const result = await ask('command', { line, node, database }, signal);
    if ('reason' in result) return print('error', result.reason);
    for (const reply of result.replies) {
      if (!reply.isError || result.replies.length > 1) print('note', reply.node);
      print(reply.isError ? 'error' : 'reply', reply.text);
    }
    if (result.mayHaveWritten) onWritten();
  };
  const onEnter = (line: string): void => {
    const { signal } = queue.stop;
    setPending((count) => count + 1);
    queue.last = queue.last
      .then(() => run(line, signal))
      .then(() => setPending((count) => count - 1));
  };
  const onHangUp = (): void => {
    queue.stop.abort();
    queue.stop = new AbortController();
  };
  return (
    <ConsolePanel
      {...{ entries, pending, draft, onEnter, onHangUp }}
      summary={view.allowsActions ? '' : 'writing needs --allow-actions'}
      examples={view.allowsActions ? ['SET greeting hello NX', ...EXAMPLES] : EXAMPLES}
      onClear={() => setEntries([])}
    >
      <select
        class="input"
        aria-label="Send to"
        value={node}
        onChange={(event) => setNode(event.currentTarget.value)}
      >
        <option value="">cluster</option>
        {view.nodes.map(({ id, address }) => (
          <option key={id} value={id}>
            {address}
          </option>
        ))}
      </select>
    </ConsolePanel>
  );
}

function newest(entries: readonly LogEntry[]): LogEntry[] {
  let characters = 0;
  const lastDropped = entries.slice(0, -1).findLastIndex(({ text }) => {
    characters += text.length;
    return characters > CHARACTERS_MAX;
  });
  return entries.slice(lastDropped + 1).slice(-ENTRIES_MAX);
}
