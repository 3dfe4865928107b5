// The playground: the dashboard, with a panel and time controls of its own.

import { useEffect, useMemo, useState } from 'preact/hooks';
import { Dashboard } from '../page/dashboard.tsx';
import { Segmented } from '../page/parts/segmented.tsx';
import { type Activity, FREE_PLAY, readUrl, startSession, writeUrl } from './activity.ts';
import { Console } from './panels/console.tsx';
import { Controls } from './panels/controls.tsx';
import { RecordingPlayer } from './panels/recording-player.tsx';
import { ScenarioPlayer } from './panels/scenario-player.tsx';
import { TimeControls } from './panels/time-controls.tsx';
import { Picture } from './picture/picture.tsx';

const ACTIVITIES = {
  free: FREE_PLAY,
  scenario: { kind: 'scenario', name: null },
  recording: { kind: 'recording', file: null },
} as const;

const TABS = [
  { value: 'free', label: 'Free play' },
  { value: 'scenario', label: 'Scenarios' },
  { value: 'recording', label: 'Recordings' },
] as const;

const INTRODUCTIONS = {
  free: 'Real nodes and a real proxy run in this tab. Break them, and watch.',
  scenario: 'Each scenario is also a test: it checks what its text claims.',
  recording: 'A run of the simulator, with its faults and what the nodes made of them.',
};

let sessionCount = 0;

export function App() {
  const [first] = useState(readUrl);
  const [activity, start] = useState<Activity>(first.activity);
  const [language, setLanguage] = useState(first.language);
  // Every new object starts a session, also one that equals the last.
  const { session, key } = useMemo(
    () => ({ session: startSession(activity), key: sessionCount++ }),
    [activity],
  );
  useEffect(() => () => session.stop('Another session has begun.'), [session]);
  useEffect(() => writeUrl(activity, language), [activity, language]);

  const restart = (): void => start({ ...activity });
  const panel = (
    <div class="playground" data-activity={activity.kind}>
      {/* Otherwise the health of the cluster is the page's heading. */}
      {activity.kind === 'recording' && <h1 class="visually-hidden">Recordings</h1>}
      <div class="pg-intro">
        <Segmented
          label="Activity"
          options={TABS}
          value={activity.kind}
          onChange={(kind) => start({ ...ACTIVITIES[kind] })}
        />
        <p class="muted">{INTRODUCTIONS[activity.kind]}</p>
      </div>
      {activity.kind === 'scenario' && (
        <ScenarioPlayer {...{ session, language, setLanguage, start }} name={activity.name} />
      )}
      <Picture key={key} session={session} restart={restart} />
      {activity.kind === 'free' && <Controls {...{ session, start }} cluster={activity.cluster} />}
      {activity.kind === 'recording' ? (
        <RecordingPlayer {...{ session, start }} file={activity.file} />
      ) : (
        <Console session={session} />
      )}
    </div>
  );
  return (
    <Dashboard
      source={session.source}
      name="Playground"
      toolbar={<TimeControls session={session} />}
      panel={panel}
    />
  );
}
