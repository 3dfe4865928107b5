import { useMemo, useState } from 'preact/hooks';
import { formatDuration, formatTime } from '../model/format.ts';
import { Empty, Panel, Scroller } from '../parts/panel.tsx';
import { Segmented } from '../parts/segmented.tsx';
import type { ViewProps } from './props.ts';

const ORDERS = [
  { value: 'atMs', label: 'Newest' },
  { value: 'durationMs', label: 'Slowest' },
] as const;

/** A new command moves every row, so a long table takes much of the time of an update. */
const ROWS_SHOWN = 15;

export function SlowCommands({ view: { slowCommands }, cluster }: ViewProps) {
  const [order, setOrder] = useState<(typeof ORDERS)[number]['value']>('atMs');
  const [showsAll, setShowsAll] = useState(false);
  return useMemo(() => {
    const sorted = slowCommands.toSorted((a, b) => b[order] - a[order] || b.id - a.id);
    const shown = showsAll ? sorted : sorted.slice(0, ROWS_SHOWN);
    const tools = <Segmented label="Order" options={ORDERS} value={order} onChange={setOrder} />;
    return (
      <Panel title="Slow commands" class="slow" tools={sorted.length > 0 && tools}>
        {sorted.length === 0 ? (
          <Empty title="No slow command">
            A command appears here if it takes longer than <code>slowlog-log-slower-than</code>.
          </Empty>
        ) : (
          <Scroller label="Table of slow commands">
            <table>
              <thead>
                <tr>
                  <th>Time</th>
                  <th class="number">Duration</th>
                  <th class="command">Command and keys</th>
                  <th>Node</th>
                  <th>Client</th>
                </tr>
              </thead>
              <tbody>
                {shown.map(({ id, atMs, durationMs, command, keys, node, client, clientName }) => (
                  <tr key={id}>
                    <td class="muted">{formatTime(atMs)}</td>
                    <td class="number">{formatDuration(durationMs)}</td>
                    <td class="command">
                      <code>
                        <strong>{command}</strong> <bdi>{keys.join(' ')}</bdi>
                      </code>
                    </td>
                    <td>{cluster.nameOf(node)}</td>
                    <td class="client">
                      <bdi>{clientName}</bdi> <span class="muted">{client}</span>
                    </td>
                  </tr>
                ))}
              </tbody>
            </table>
            {sorted.length > ROWS_SHOWN && (
              <button type="button" class="button small" onClick={() => setShowsAll(!showsAll)}>
                {showsAll ? 'Show fewer commands' : `Show all ${sorted.length} commands`}
              </button>
            )}
          </Scroller>
        )}
      </Panel>
    );
  }, [slowCommands, cluster, order, showsAll]);
}
