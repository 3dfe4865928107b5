// The console: commands for a node or the proxy, and every line of the scenario language.

import { useRef, useState } from 'preact/hooks';
import { Panel } from '../../page/parts/panel.tsx';
import { type Session, useSession } from '../session.ts';
import { Log } from './log.tsx';

const HISTORY_MAX = 100;
const EXAMPLES = ['SET greeting hello', 'A> GET a', 'A -c> GET a', 'A> CLUSTER NODES', 'help'];

export function Console({ session }: { session: Session }) {
  const { names, pending } = useSession(session, ({ nodes, cluster, entries }) => ({
    names: nodes?.map(({ name }) => name) ?? [],
    pending: cluster?.pendingCommands ?? 0,
    lastEntry: entries.at(-1)?.id,
  }));
  const { entries } = session.state;
  const [chosen, choose] = useState('proxy');
  const [follows, setFollows] = useState(false);
  const target = names.includes(chosen) ? chosen : 'proxy';
  const prompt = `${target}${follows && target !== 'proxy' ? ' -c' : ''}>`;
  const tools = (
    <>
      {pending > 0 && (
        <button type="button" class="button small pg-late" onClick={() => session.enter('hangup')}>
          Hang up ({pending} waiting)
        </button>
      )}
      <button type="button" class="button small" onClick={() => session.clearConsole()}>
        Clear
      </button>
    </>
  );
  return (
    <Panel title="Console" class="pg-console" tools={tools}>
      <Log label="Console output">
        {entries.length === 0 && (
          <div class="pg-examples">
            <p class="muted">Type a Redis command, or try one of these.</p>
            {EXAMPLES.map((line) => (
              <button
                key={line}
                type="button"
                class="button small"
                onClick={() => session.enter(line, prompt)}
              >
                {line}
              </button>
            ))}
          </div>
        )}
        {entries.map(({ id, kind, text }) => (
          <pre key={id} data-kind={kind}>
            {text}
          </pre>
        ))}
      </Log>
      <div class="pg-prompt">
        <select
          class="input"
          aria-label="Send to"
          value={target}
          onChange={(event) => choose(event.currentTarget.value)}
        >
          {['proxy', ...names].map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
        {target !== 'proxy' && (
          <label title="Follow MOVED and ASK, as redis-cli -c does">
            <input type="checkbox" checked={follows} onChange={() => setFollows(!follows)} />
            Follow
          </label>
        )}
        <CommandLine onEnter={(text) => session.enter(text, prompt)} />
      </div>
    </Panel>
  );
}

/** The arrow keys bring back earlier lines. */
function CommandLine({ onEnter }: { onEnter: (text: string) => void }) {
  const [text, setText] = useState('');
  const past = useRef({ lines: [] as string[], position: 0 }).current;
  const submit = (event: Event): void => {
    event.preventDefault();
    if (text.trim() === '') return;
    past.lines = [...past.lines.filter((line) => line !== text), text].slice(-HISTORY_MAX);
    past.position = past.lines.length;
    onEnter(text);
    setText('');
  };
  const recall = (event: KeyboardEvent): void => {
    if (event.key !== 'ArrowUp' && event.key !== 'ArrowDown') return;
    event.preventDefault();
    const wanted = past.position + (event.key === 'ArrowUp' ? -1 : 1);
    past.position = Math.min(Math.max(0, wanted), past.lines.length);
    setText(past.lines[past.position] ?? '');
  };
  return (
    <form onSubmit={submit}>
      <input
        class="input"
        aria-label="Command"
        placeholder="GET greeting"
        autocomplete="off"
        autocapitalize="none"
        spellcheck={false}
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
        onKeyDown={recall}
      />
      <button type="submit" class="button primary">
        Send
      </button>
    </form>
  );
}
