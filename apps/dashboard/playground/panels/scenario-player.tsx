// Plays a scenario: one step at a time, with its narration. Time stands still between the steps.

import type { Narration, Scenario } from '@slotmesh/playground';
import { useEffect, useState } from 'preact/hooks';
import { Panel } from '../../page/parts/panel.tsx';
import { Segmented } from '../../page/parts/segmented.tsx';
import { type Activity, findScenario, type Language, loadCatalog } from '../activity.ts';
import type { CatalogEntry } from '../files.ts';
import { type Session, useSession } from '../session.ts';

const LANGUAGES = [
  { value: 'en', label: 'English' },
  { value: 'zh', label: '中文' },
] as const;

const WORDS = {
  en: {
    ...{
      title: 'Scenario',
      start: 'Start',
      next: 'Next step',
      running: 'Running…',
      again: 'Start over',
    },
    step: (number: number, count: number) => `Step ${number} of ${count}`,
    end: 'The end. Every claim has held, and the cluster is yours.',
    failed:
      'A claim did not hold. That can happen if you have changed the cluster or let time run.',
  },
  zh: {
    ...{ title: '场景', start: '开始', next: '下一步', running: '运行中…', again: '重新开始' },
    step: (number: number, count: number) => `第 ${number} 步，共 ${count} 步`,
    end: '场景结束，所有断言均成立。现在可以自由操作这个集群。',
    failed: '有一条断言不成立。如果你改动过集群或让时间继续运行，就可能出现这种情况。',
  },
};

interface PlayerProps {
  readonly session: Session;
  readonly name: string | null;
  readonly language: Language;
  readonly setLanguage: (language: Language) => void;
  readonly start: (activity: Activity) => void;
}

export function ScenarioPlayer({ session, name, language, setLanguage, start }: PlayerProps) {
  const [catalog, setCatalog] = useState<readonly CatalogEntry[]>([]);
  // The picture reports a catalog that cannot be loaded.
  useEffect(() => void loadCatalog().then(setCatalog, () => {}), [session]);
  const entry = findScenario(catalog, name);
  const words = WORDS[language];
  return (
    <Panel
      title={words.title}
      class="pg-scenario"
      tools={
        <Segmented label="Language" options={LANGUAGES} value={language} onChange={setLanguage} />
      }
    >
      <div class="panel-body" lang={language}>
        <select
          class="input"
          aria-label={words.title}
          value={entry?.name ?? ''}
          onChange={(event) => start({ kind: 'scenario', name: event.currentTarget.value })}
        >
          {catalog.map((one) => (
            <option key={one.name} value={one.name}>
              {textOf(one.scenario.title, language) || one.name}
            </option>
          ))}
        </select>
        {entry?.scenario.steps[0] && (
          <Steps
            {...{ session, language }}
            steps={entry.scenario.steps}
            restart={() => start({ kind: 'scenario', name })}
          />
        )}
      </div>
    </Panel>
  );
}

interface StepsProps {
  readonly session: Session;
  readonly steps: Scenario['steps'];
  readonly language: Language;
  readonly restart: () => void;
}

function Steps({ session, steps, language, restart }: StepsProps) {
  const { done, line, failure, isReady } = useSession(session, ({ cluster, error }) => ({
    done: cluster?.stepsDone ?? 0,
    line: cluster?.line ?? 0,
    failure: cluster?.failure ?? null,
    isReady: cluster !== null && error === null,
  }));
  const words = WORDS[language];
  // A step stays on show after its end, beside its outcome.
  const shown = line > 0 ? done : Math.max(0, done - 1);
  const step = steps[shown];
  const isOver = done === steps.length || failure !== null;
  const canGoOn = isReady && !isOver && line === 0;
  const stateOf = (number: number): string => {
    if (number === line) return failure === null ? 'running' : 'failed';
    return shown < done || number < line ? 'done' : 'waiting';
  };
  return (
    <>
      <div class="pg-buttons">
        <button
          type="button"
          class="button primary"
          aria-disabled={!canGoOn}
          onClick={() => canGoOn && session.beginStep()}
        >
          {line > 0 && !isOver ? words.running : done === 0 ? words.start : words.next}
        </button>
        <button type="button" class="button" onClick={restart}>
          {words.again}
        </button>
        <span class="muted">{words.step(shown + 1, steps.length)}</span>
      </div>
      <p class="pg-narration" aria-live="polite">
        {textOf(step.narration, language)
          .split('`')
          .map((part, i) => (i % 2 === 1 ? <code key={part}>{part}</code> : part))}
      </p>
      <ol class="pg-lines" lang="en">
        {step.lines.map(({ number, text }) => (
          <li key={number} data-state={stateOf(number)}>
            {text}
          </li>
        ))}
      </ol>
      {isOver && (
        <p class="note" role="status" data-tone={failure === null ? 'ok' : 'failure'}>
          {failure === null ? words.end : words.failed}
        </p>
      )}
    </>
  );
}

/** Falls back to the other language. */
function textOf(narration: Narration, language: Language): string {
  return narration[language] || narration.en || narration.zh;
}
