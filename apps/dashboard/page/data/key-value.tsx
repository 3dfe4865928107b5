import { useState } from 'preact/hooks';
import type { ValuePage } from '../../src/data/messages.ts';
import { Problem } from '../dialogs/dialog.tsx';
import { wordOf } from '../model/bytes.ts';
import { formatAge, formatAmount } from '../model/format.ts';
import type { Draft } from '../parts/console.tsx';
import { Empty, Panel, Scroller } from '../parts/panel.tsx';
import { ask, useAnswer } from './ask.ts';
import { Bytes } from './bytes.tsx';
import { Pager } from './pager.tsx';

interface Layout {
  readonly unit: string;
  readonly columns: readonly string[];
  /** The command that changes a value. */
  readonly write: string;
  /** What the user may jump to. Hashes and sets have no order. */
  readonly position?: string;
}

const LAYOUTS: ReadonlyMap<string, Layout> = new Map([
  ['string', { unit: 'byte', columns: [], write: 'SETRANGE', position: 'byte' }],
  ['list', { unit: 'element', columns: ['Index', 'Element'], write: 'LSET', position: 'index' }],
  [
    'zset',
    { unit: 'member', columns: ['Rank', 'Member', 'Score'], write: 'ZADD', position: 'rank' },
  ],
  ['set', { unit: 'member', columns: ['Member'], write: 'SADD' }],
  ['hash', { unit: 'field', columns: ['Field', 'Value'], write: 'HSET' }],
  ['stream', { unit: 'message', columns: ['ID', 'Field', 'Value'], write: 'XADD', position: 'ID' }],
  ['ReJSON-RL', { unit: 'byte', columns: [], write: 'JSON.SET' }],
  ['MBbloom--', { unit: 'item', columns: ['Property', 'Value'], write: 'BF.ADD' }],
]);

interface KeyValueProps {
  readonly name: string;
  readonly database: number;
  readonly revision: number;
  /** Null if the page may not write. */
  readonly propose: ((draft: Draft) => void) | null;
}

export function KeyValue({ name, database, revision, propose }: KeyValueProps) {
  const [cursors, setCursors] = useState<readonly string[]>(['']);
  const cursor = cursors.at(-1)!;
  const {
    answer: page,
    reason,
    isLoading,
  } = useAnswer<ValuePage>(
    (signal) => ask('value', { key: name, database, cursor }, signal),
    [cursor, revision],
  );
  const layout = LAYOUTS.get(page?.type ?? '');
  const drafts = page && layout ? draftsOf(wordOf(name), page, layout) : {};
  const tools =
    propose &&
    Object.entries(drafts).map(([label, draft]) => (
      <button
        key={label}
        type="button"
        class="button small"
        title="Puts the command into the console"
        onClick={() => propose({ ...draft })}
      >
        {label}
      </button>
    ));
  return (
    <Panel
      title="Value"
      class="key-value"
      summary={page && layout ? summaryOf(page, layout) : ''}
      tools={tools}
    >
      <h3>
        <Bytes value={{ bytes: name, length: name.length }} shownMax={500} />
      </h3>
      {reason !== null && <Problem text={reason} />}
      {page && <Contents key={cursor} page={page} layout={layout} />}
      {(cursors.length > 1 || page?.next) && (
        <Pager
          cursors={cursors}
          next={isLoading ? null : (page?.next ?? null)}
          onChange={setCursors}
        >
          {layout?.position && (
            <label key={cursor}>
              From {layout.position}{' '}
              <input
                class="input"
                defaultValue={cursor || '0'}
                onChange={(event) => setCursors([...cursors, event.currentTarget.value.trim()])}
              />
            </label>
          )}
        </Pager>
      )}
    </Panel>
  );
}

function summaryOf({ type, length, ttlMs }: ValuePage, { unit }: Layout): string {
  const expiry = ttlMs === null ? '' : ` · expires in ${formatAge(ttlMs)}`;
  return `${type} · ${formatAmount(length ?? 0, unit)}${expiry}`;
}

/** SET is offered only with the whole string, or it would drop the other pages. */
function draftsOf(
  key: string,
  { type, rows, length }: ValuePage,
  { write }: Layout,
): Record<string, Draft> {
  const isWhole = type === 'string' && rows[0][0].length === length;
  return {
    Edit: isWhole
      ? {
          before: `SET ${key} "`,
          selected: wordOf(rows[0][0].bytes).slice(1, -1),
          after: '" KEEPTTL',
        }
      : { before: `${write} ${key} ` },
    Expire: { before: `EXPIRE ${key} `, selected: '3600' },
    Delete: { before: `UNLINK ${key}` },
  };
}

function Contents({
  page: { type, rows },
  layout,
}: {
  page: ValuePage;
  layout: Layout | undefined;
}) {
  if (type === 'none')
    return <Empty title="The key does not exist">It was deleted, or has expired.</Empty>;
  if (layout === undefined)
    return <Empty title={`The page cannot show a ${type}`}>Use slotmesh cli.</Empty>;
  const isText = layout.columns.length === 0;
  if (isText && rows.length === 0)
    return (
      <Empty title="The document may be too large to show">
        Read a part of it in the console: JSON.GET with a path.
      </Empty>
    );
  return (
    <Scroller label="Contents">
      {isText ? (
        <p>
          <Bytes value={rows[0][0]} />
        </p>
      ) : (
        <table>
          <thead>
            <tr>
              {layout.columns.map((column) => (
                <th key={column}>{column}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map((row, i) => (
              <tr key={i}>
                {layout.columns.map((column, j) => (
                  <td key={column}>
                    <Bytes value={row[j]} />
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </Scroller>
  );
}
