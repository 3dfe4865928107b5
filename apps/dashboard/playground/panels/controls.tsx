// The controls of the whole cluster. Each one types a line of the scenario language, so the console shows what it does.

import type { ComponentChildren } from 'preact';
import { formatCount } from '../../page/model/format.ts';
import { Panel } from '../../page/parts/panel.tsx';
import { Segmented } from '../../page/parts/segmented.tsx';
import { type Activity, FREE_PLAY } from '../activity.ts';
import { type Session, useSession } from '../session.ts';

const LOADS = [0, 100, 1000].map((rate) => ({
  value: String(rate),
  label: rate === 0 ? 'Off' : `${formatCount(rate)}/s`,
}));

const SHAPES = new Map([
  ['primaries=3 replicas=0 timeout=4s', '3 primaries'],
  [FREE_PLAY.cluster, '3 primaries, 3 replicas'],
  ['primaries=3 replicas=2 timeout=4s', '3 primaries, 6 replicas'],
  ['primaries=5 replicas=1 timeout=4s', '5 primaries, 5 replicas'],
]);

interface ControlsProps {
  readonly session: Session;
  readonly cluster: string;
  readonly start: (activity: Activity) => void;
}

export function Controls({ session, cluster, start }: ControlsProps) {
  const { nodes, isToolRunning } = useSession(session, (state) => ({
    nodes: (state.nodes ?? []).map(({ name, isReplica, process }) => ({
      name,
      isReplica,
      isUp: process === 'up',
    })),
    isToolRunning: state.cluster?.isToolRunning ?? false,
  }));
  const names = nodes.map(({ name }) => name);
  const primaries = nodes
    .filter(({ isReplica, isUp }) => isUp && !isReplica)
    .map(({ name }) => name);
  const line = (label: string, text: string) => (
    <button type="button" class="button" onClick={() => session.enter(text)}>
      {label}
    </button>
  );
  const newcomer = String.fromCharCode(65 + nodes.length);
  const meeting = primaries.length === 0 ? '' : `meet ${newcomer} ${primaries[0]}`;
  return (
    <Panel title="Controls" class="pg-controls">
      <div class="panel-body">
        <Row label="Load">
          <LoadControl session={session} />
          {line('Add 1,000 keys', 'fill 1000 key:')}
        </Row>
        <Row
          label="Slots"
          onSubmit={(form) =>
            session.enter(
              isToolRunning ? 'cancel' : `move ${form.slots} to ${form.target} ${form.way}`,
            )
          }
        >
          <input
            class="input"
            name="slots"
            aria-label="Slots to move"
            defaultValue="0-999"
            size={8}
          />
          to
          <Choice
            name="target"
            label="Target of the slots"
            options={primaries}
            first={primaries.at(-1)}
          />
          <select class="input" name="way" aria-label="Way of moving">
            <option value="keys">key by key</option>
            <option value="atomic">atomically</option>
          </select>
          <button type="submit" class="button">
            {isToolRunning ? 'Cancel' : 'Move'}
          </button>
        </Row>
        <Row
          label="Network"
          onSubmit={(form) => session.enter(`cut ${form.from}${form.way}${form.to}`)}
        >
          <Choice name="from" label="One side of the cut" options={names} />
          <select class="input" name="way" aria-label="Direction of the cut">
            <option value="<>">↔</option>
            <option value=">">→</option>
          </select>
          <Choice name="to" label="Other side of the cut" options={['others', ...names, 'proxy']} />
          <button type="submit" class="button">
            Cut
          </button>
          {line('Heal all', 'heal')}
        </Row>
        <Row label="Cluster" onSubmit={(form) => start({ kind: 'free', cluster: form.shape })}>
          <select class="input" name="shape" aria-label="Shape of a new cluster">
            {[...new Set([...SHAPES.keys(), cluster])].map((shape) => (
              <option key={shape} value={shape} selected={shape === cluster}>
                {SHAPES.get(shape) ?? shape}
              </option>
            ))}
          </select>
          <button type="submit" class="button">
            Reset
          </button>
          {line('Add a node', `add\n${meeting}`)}
        </Row>
      </div>
    </Panel>
  );
}

function LoadControl({ session }: { session: Session }) {
  const rate = useSession(session, ({ cluster }) => String(cluster?.load.perSecond ?? 0));
  return (
    <Segmented
      label="Writes a second"
      options={LOADS}
      value={rate}
      onChange={(value) => session.enter(`load ${value}`)}
    />
  );
}

function Choice(props: {
  name: string;
  label: string;
  options: readonly string[];
  first?: string | undefined;
}) {
  return (
    <select class="input" name={props.name} aria-label={props.label}>
      {props.options.map((option) => (
        <option key={option} selected={option === props.first}>
          {option}
        </option>
      ))}
    </select>
  );
}

interface RowProps {
  readonly label: string;
  /** Gets the fields by their names. */
  readonly onSubmit?: (form: Record<string, string>) => void;
  readonly children: ComponentChildren;
}

function Row({ label, onSubmit, children }: RowProps) {
  return (
    <form
      aria-label={label}
      onSubmit={(event) => {
        event.preventDefault();
        onSubmit?.(Object.fromEntries(new FormData(event.currentTarget)) as Record<string, string>);
      }}
    >
      <span class="muted">{label}</span>
      <div>{children}</div>
    </form>
  );
}
