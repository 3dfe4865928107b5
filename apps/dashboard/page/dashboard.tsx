// The whole page. It keeps the view, and the dialog that is open; the panels only draw.

import { applyUpdate, EMPTY_VIEW, type View } from '@slotmesh/observer';
import type { ComponentChildren, ComponentType } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { Dialogs } from './dialogs/dialogs.tsx';
import type { DialogRequest } from './dialogs/request.ts';
import { Cluster } from './model/cluster.ts';
import { formatTime } from './model/format.ts';
import { Health } from './panels/health.tsx';
import { Migrations } from './panels/migrations.tsx';
import { Nodes } from './panels/nodes.tsx';
import type { ViewProps } from './panels/props.ts';
import { Slots } from './panels/slots.tsx';
import { SlowCommands } from './panels/slow-commands.tsx';
import { Timeline } from './panels/timeline.tsx';
import { Totals } from './panels/totals.tsx';
import { Icon } from './parts/icon.tsx';
import { Segmented } from './parts/segmented.tsx';
import { ThemeSwitch } from './parts/theme.tsx';
import type { Source } from './source.ts';

export interface DashboardProps {
  /** Another object starts another subscription. */
  readonly source: Source;
  /** Stands beside the product's name. */
  readonly name?: string;
  /** Replaces the "Live" mark in the top bar. */
  readonly toolbar?: ComponentChildren;
  /** Stands between the top bar and the panels, at full width. */
  readonly panel?: ComponentChildren;
  /** A second page, which the top bar offers. */
  readonly dataPage?: ComponentType<ViewProps>;
}

const PAGES = [
  { value: '', label: 'Cluster' },
  { value: '#data', label: 'Data' },
];

export function Dashboard(props: DashboardProps) {
  const { source, name = 'Dashboard', toolbar, panel, dataPage: DataPage } = props;
  const [hash, goTo] = useHash();
  const showsData = DataPage !== undefined && hash === '#data';
  // No key is read before the user asks. From then on the page keeps its state while it is hidden.
  const hasShownData = useRef(false);
  hasShownData.current ||= showsData;
  const { view, isLost } = useView(source);
  const cluster = useCluster(view);
  const [dialog, open] = useState<DialogRequest | null>(null);
  const canAct = view.allowsActions && !isLost;
  const shared = { view, cluster, canAct, open };
  const isStale = isLost || view.health.status === 'unreachable';
  return (
    <div class="dashboard">
      <header class="top">
        <div class="bar">
          <img src="icon.svg" alt="" width="22" height="22" />
          <strong>slotmesh</strong>
          <span class="muted">{name}</span>
          {DataPage && (
            <Segmented label="Page" options={PAGES} value={showsData ? hash : ''} onChange={goTo} />
          )}
          <div class="tools">
            {toolbar ?? <LinkState isLost={isLost} hasView={view !== EMPTY_VIEW} />}
            <ThemeSwitch />
          </div>
        </div>
        {isLost && <LostBanner view={view} />}
      </header>
      <main>
        {panel}
        {DataPage && hasShownData.current && (
          <div hidden={!showsData}>
            <DataPage {...shared} />
          </div>
        )}
        <div class="panels" hidden={showsData} data-stale={isStale || undefined}>
          <Health {...shared} isLost={isLost} />
          {view.nodes.length > 0 && !showsData && (
            <>
              <Totals {...shared} />
              <div class="side">
                <Timeline {...shared} />
                <Migrations {...shared} />
              </div>
              <Slots {...shared} />
              <Nodes {...shared} />
              <SlowCommands {...shared} />
            </>
          )}
        </div>
      </main>
      {dialog && <Dialogs {...shared} request={dialog} source={source} />}
    </div>
  );
}

function useHash(): [string, (hash: string) => void] {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const follow = (): void => setHash(location.hash);
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, []);
  const goTo = (next: string): void => {
    location.hash = next;
    setHash(next);
  };
  return [hash, goTo];
}

function useView(source: Source) {
  const [state, setState] = useState({ view: EMPTY_VIEW, isLost: false });
  useEffect(
    () =>
      source.subscribe(
        (update) => setState(({ view }) => ({ view: applyUpdate(view, update), isLost: false })),
        () => setState(({ view }) => ({ view, isLost: true })),
      ),
    [source],
  );
  return state;
}

function useCluster({ nodes, shards }: View): Cluster {
  const last = useRef<Cluster | null>(null);
  last.current = useMemo(() => new Cluster({ nodes, shards }, last.current), [nodes, shards]);
  return last.current;
}

function LinkState({ isLost, hasView }: { isLost: boolean; hasView: boolean }) {
  const [tone, text] = isLost
    ? ['failure', 'Offline']
    : hasView
      ? ['ok', 'Live']
      : ['muted', 'Connecting'];
  return (
    <span class="badge" data-tone={tone}>
      <span class="dot" />
      {text}
    </span>
  );
}

function LostBanner({ view }: { view: View }) {
  return (
    <p class="lost" role="alert">
      <Icon name="failure" />
      <span>
        <strong>The dashboard's server does not answer.</strong>{' '}
        {view !== EMPTY_VIEW && `You see the cluster as it was at ${formatTime(view.atMs)}. `}
        The page reconnects by itself.
      </span>
    </p>
  );
}
