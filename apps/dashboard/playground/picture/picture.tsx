// The picture of the cluster: nodes on a ring, their links, and the messages between them.

import type { SceneNode } from '@slotmesh/playground';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { Cluster, countSlots, SLOT_COUNT } from '../../page/model/cluster.ts';
import { formatAmount } from '../../page/model/format.ts';
import { Panel } from '../../page/parts/panel.tsx';
import { useColours } from '../../page/parts/theme.tsx';
import { type Session, useSession } from '../session.ts';
import { FlightPainter, LOOKS } from './flights.ts';
import { isRefusing, type Point, placeNodes, rangesOf, shardsOf, troublesOf } from './layout.ts';
import { LoadCounts, NodeBar } from './node-bar.tsx';

const COLOURS = ['--surface', ...Object.values(LOOKS).map(({ colour }) => colour)];
const LEGEND = [
  ['ping', 'PING'],
  ['pong', 'PONG'],
  ['data', 'data'],
  ['fail', 'FAIL'],
  ['request', 'vote request'],
  ['vote', 'vote'],
] as const;
/** More nodes are drawn smaller, and without their roles in words. */
const ROOMY_NODES_MAX = 9;
const ARCS_MAX = 64;

type Places = ReadonlyMap<string, Point>;

export function Picture({ session, restart }: { session: Session; restart: () => void }) {
  const { nodes: known, error } = useSession(session, ({ nodes, error }) => ({ nodes, error }));
  const nodes = known ?? [];
  const [selected, select] = useState<string | null>(null);
  const [showsRoutine, showRoutine] = useState(
    () => !matchMedia('(prefers-reduced-motion: reduce)').matches,
  );
  // A node keeps its place when its role changes.
  const places = useMemo(() => placeNodes(nodes), [nodes.length]);
  const colours = useRef<Cluster | null>(null);
  const cluster = new Cluster({ nodes: [], shards: shardsOf(nodes) }, colours.current);
  colours.current = cluster;
  const node = nodes.find(({ name }) => name === selected) ?? nodes.at(0);
  const toggle = (
    <label class="pg-check">
      <input type="checkbox" checked={showsRoutine} onChange={() => showRoutine(!showsRoutine)} />
      Heartbeats
    </label>
  );
  return (
    <Panel
      title="Cluster bus"
      class="pg-picture"
      tools={
        <>
          <Legend />
          {toggle}
        </>
      }
    >
      <div class="pg-stage" data-crowded={nodes.length > ROOMY_NODES_MAX || undefined}>
        <Links nodes={nodes} places={places} cluster={cluster} />
        <Flights {...{ session, places, showsRoutine }} />
        {nodes.map((one) => (
          <NodeButton
            key={one.name}
            {...{ nodes, cluster }}
            node={one}
            place={places.get(one.name) as Point}
            isSelected={one === node}
            onClick={() => select(one.name)}
          />
        ))}
        <LoadCounts session={session} />
        {error !== null ? (
          <div class="pg-cover" role="alert">
            <p class="note" data-tone="failure">
              {error}
            </p>
            <button type="button" class="button primary" onClick={restart}>
              Start again
            </button>
          </div>
        ) : (
          nodes.length === 0 && (
            <p class="pg-cover muted">{known === null ? 'Starting…' : 'There are no nodes yet.'}</p>
          )
        )}
      </div>
      <NodeBar {...{ session, node, nodes }} />
    </Panel>
  );
}

function Legend() {
  return (
    <ul class="pg-legend" aria-label="Colours of messages">
      {LEGEND.map(([kind, text]) => (
        <li key={kind}>
          <span class="dot" style={{ '--tone': `var(${LOOKS[kind].colour})` }} /> {text}
        </li>
      ))}
      <li class="pg-refusing">CLUSTERDOWN</li>
    </ul>
  );
}

function Flights({
  session,
  places,
  showsRoutine,
}: {
  session: Session;
  places: Places;
  showsRoutine: boolean;
}) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const painter = useRef<FlightPainter | null>(null);
  const values = useColours(COLOURS);
  useLayoutEffect(() => {
    const made = new FlightPainter(canvas.current as HTMLCanvasElement, (realMs) =>
      session.clockMs(realMs),
    );
    painter.current = made;
    session.onFlights = (...batch) => made.add(...batch);
    return () => made.close();
  }, [session]);
  useLayoutEffect(() => {
    const colours = new Map(COLOURS.map((name, i) => [name, values[i]]));
    painter.current?.setSurroundings({ places, colours, showsRoutine });
  }, [places, values, showsRoutine]);
  return <canvas ref={canvas} />;
}

/** A line for each pair of nodes. A cut is drawn from the sender to the middle, so that one way can be told from both. */
function Links({
  nodes,
  places,
  cluster,
}: {
  nodes: readonly SceneNode[];
  places: Places;
  cluster: Cluster;
}) {
  const halves = nodes.flatMap((from) =>
    nodes.flatMap((to) => {
      const isCut = from.cutFrom.includes(to.name);
      const isReplication =
        (from.primary === to.name || to.primary === from.name) &&
        from.process !== 'down' &&
        to.process !== 'down';
      const kind = isCut ? 'cut' : isReplication ? 'replication' : 'bus';
      if (from === to || (kind === 'bus' && nodes.length > 2 * ROOMY_NODES_MAX)) return [];
      const [a, b] = [places.get(from.name), places.get(to.name)] as [Point, Point];
      return (
        <line
          key={`${from.name} ${to.name}`}
          data-kind={kind}
          style={cluster.styleOf(from.name)}
          {...{
            x1: `${a.x}%`,
            y1: `${a.y}%`,
            x2: `${(a.x + b.x) / 2}%`,
            y2: `${(a.y + b.y) / 2}%`,
          }}
        />
      );
    }),
  );
  return <svg aria-hidden="true">{halves}</svg>;
}

interface NodeButtonProps {
  readonly node: SceneNode;
  readonly nodes: readonly SceneNode[];
  readonly cluster: Cluster;
  readonly place: Point;
  readonly isSelected: boolean;
  readonly onClick: () => void;
}

/** The ring around a node stands for all slots, and shows those that it claims. */
function NodeButton({ node, nodes, cluster, place, isSelected, onClick }: NodeButtonProps) {
  const ranges = rangesOf(node);
  const role = node.isReplica
    ? `replica of ${node.primary ?? '?'}`
    : formatAmount(countSlots(ranges), 'slot');
  return (
    <button
      type="button"
      class="pg-node"
      style={{ left: `${place.x}%`, top: `${place.y}%`, ...cluster.styleOf(node.name) }}
      data-process={node.process}
      data-role={node.isReplica ? 'replica' : 'primary'}
      data-above={place.y < 40 || undefined}
      data-refusing={isRefusing(node) || undefined}
      aria-pressed={isSelected}
      onClick={onClick}
    >
      <svg viewBox="-26 -26 52 52" aria-hidden="true">
        <circle r="24" />
        {ranges.slice(0, ARCS_MAX).map(([first, last]) => (
          <circle
            key={first}
            r="24"
            class="pg-arc"
            pathLength={SLOT_COUNT}
            stroke-dasharray={`${last - first + 1} ${SLOT_COUNT}`}
            stroke-dashoffset={-first}
          />
        ))}
      </svg>
      <strong>{node.name}</strong>{' '}
      <span class="pg-labels">
        <span class="pg-role">{role}</span>{' '}
        <span class="pg-troubles">
          {troublesOf(node, nodes).map(({ tone, text }) => (
            <span key={text} class="badge" data-tone={tone}>
              {text}{' '}
            </span>
          ))}
        </span>
      </span>
    </button>
  );
}
