// The console of the dashboard and of the playground: a log, and a line with completion, hints and a history.

import { completionsOf, hintOf, mayHavePassword } from '@slotmesh/prompt';
import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { Log } from './log.tsx';
import { Panel } from './panel.tsx';

const HISTORY_MAX = 100;

export interface LogEntry {
  readonly id: number;
  /** Chooses the colour. */
  readonly kind: string;
  readonly text: string;
}

/** A line for the user to finish. `selected` is the part to replace. */
export interface Draft {
  readonly before: string;
  readonly selected?: string;
  readonly after?: string;
}

interface ConsoleProps {
  readonly summary?: string;
  readonly entries: readonly LogEntry[];
  readonly examples: readonly string[];
  /** The number of commands without a reply. */
  readonly pending: number;
  /** Each new object replaces the line. */
  readonly draft?: Draft | undefined;
  readonly onEnter: (text: string) => void;
  readonly onHangUp: () => void;
  readonly onClear: () => void;
  /** Controls before the line. */
  readonly children: ComponentChildren;
}

export function ConsolePanel(props: ConsoleProps) {
  const { summary, entries, examples, pending, onEnter } = props;
  const tools = (
    <>
      {pending > 0 && (
        <button type="button" class="button small late" onClick={props.onHangUp}>
          Hang up ({pending} waiting)
        </button>
      )}
      <button type="button" class="button small" onClick={props.onClear}>
        Clear
      </button>
    </>
  );
  return (
    <Panel title="Console" class="console" {...{ summary, tools }}>
      <Log label="Console output">
        {entries.length === 0 && (
          <div class="examples">
            <p class="muted">Type a Redis command, or try one of these.</p>
            {examples.map((line) => (
              <button key={line} type="button" class="button small" onClick={() => onEnter(line)}>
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
      <CommandLine {...props} />
    </Panel>
  );
}

function CommandLine({ draft, onEnter, children }: ConsoleProps) {
  const [text, setText] = useState('');
  const input = useRef<HTMLInputElement>(null);
  const hintId = useId();
  const past = useRef({ lines: [] as string[], position: 0 }).current;
  useLayoutEffect(() => {
    if (draft !== undefined) setText(propose(input.current!, draft));
  }, [draft]);
  const begun = text.slice(text.lastIndexOf(' ') + 1);
  const words = begun === '' ? [] : completionsOf(text);
  const submit = (event: Event): void => {
    event.preventDefault();
    if (text.trim() === '') return;
    if (!mayHavePassword(text))
      past.lines = [...past.lines.filter((line) => line !== text), text].slice(-HISTORY_MAX);
    past.position = past.lines.length;
    onEnter(text);
    setText('');
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    // If there is nothing to complete, Tab moves the focus as usual.
    if (event.key === 'Tab' && !event.shiftKey && words.length > 0) {
      setText(`${text}${words[0].slice(begun.length)} `);
    } else if (event.key === 'ArrowUp' || event.key === 'ArrowDown') {
      const wanted = past.position + (event.key === 'ArrowUp' ? -1 : 1);
      past.position = Math.min(Math.max(0, wanted), past.lines.length);
      setText(past.lines[past.position] ?? '');
    } else return;
    event.preventDefault();
  };
  return (
    <div class="prompt">
      {children}
      <form onSubmit={submit}>
        <input
          ref={input}
          class="input"
          aria-label="Command"
          aria-describedby={hintId}
          placeholder="GET greeting"
          autocomplete="off"
          autocapitalize="none"
          spellcheck={false}
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
          onKeyDown={onKeyDown}
        />
        <button type="submit" class="button primary">
          Send
        </button>
      </form>
      <code id={hintId} class="muted">
        {words.length > 0 && words[0] !== begun ? `Tab: ${words.join(' ')}` : hintOf(text)}
      </code>
    </div>
  );
}

function propose(input: HTMLInputElement, { before, selected = '', after = '' }: Draft): string {
  input.value = before + selected + after;
  input.focus();
  input.setSelectionRange(before.length, before.length + selected.length);
  return input.value;
}
