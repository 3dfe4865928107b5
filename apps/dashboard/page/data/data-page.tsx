// The key browser and the console. The browser changes nothing itself: its buttons put a command into the console.

import { useState } from 'preact/hooks';
import type { ViewProps } from '../panels/props.ts';
import type { Draft } from '../parts/console.tsx';
import { Empty, Panel } from '../parts/panel.tsx';
import { DataConsole } from './data-console.tsx';
import { KeyList } from './key-list.tsx';
import { KeyValue } from './key-value.tsx';

export function DataPage({ view, cluster, canAct }: ViewProps) {
  const [database, setDatabase] = useState(0);
  const [selected, select] = useState<string | null>(null);
  const [draft, propose] = useState<Draft>();
  // Each change of it reads the keys and the value again.
  const [revision, setRevision] = useState(0);
  const refresh = (): void => setRevision((last) => last + 1);
  const shared = { cluster, database, revision };
  return (
    <div class="data">
      <h1 class="visually-hidden">Data</h1>
      <KeyList {...shared} {...{ selected, select, setDatabase, refresh }} />
      {selected === null ? (
        <Panel title="Value">
          <Empty title="No key is selected">Choose one in the list.</Empty>
        </Panel>
      ) : (
        <KeyValue
          key={`${database} ${selected}`}
          {...shared}
          name={selected}
          propose={canAct ? propose : null}
        />
      )}
      <DataConsole {...{ view, database, draft }} onWritten={refresh} />
    </div>
  );
}
