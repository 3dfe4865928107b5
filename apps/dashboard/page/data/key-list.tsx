import type { TargetedSubmitEvent } from 'preact';
import { useState } from 'preact/hooks';
import type { KeyPage, KeyRow, Refused } from '../../src/data/messages.ts';
import { Problem } from '../dialogs/dialog.tsx';
import { patternOf } from '../model/bytes.ts';
import type { Cluster } from '../model/cluster.ts';
import { formatAge, formatAmount, formatBytes } from '../model/format.ts';
import { Empty, Panel, Scroller } from '../parts/panel.tsx';
import { ask, useAnswer } from './ask.ts';
import { Bytes } from './bytes.tsx';
import { Pager } from './pager.tsx';

const TYPES = ['string', 'hash', 'list', 'set', 'zset', 'stream', 'ReJSON-RL', 'MBbloom--'];
const NAME_BYTES_SHOWN = 200;
/** A search continues by itself until it has this many keys, or has looked at about two million. */
const KEYS_WANTED = 25;
const REQUESTS_MAX = 20;

interface KeyListProps {
  readonly cluster: Cluster;
  readonly database: number;
  readonly revision: number;
  readonly selected: string | null;
  readonly select: (key: string) => void;
  readonly setDatabase: (database: number) => void;
  readonly refresh: () => void;
}

export function KeyList(props: KeyListProps) {
  const { database, revision } = props;
  const [filter, setFilter] = useState({ pattern: '', type: '' });
  const [cursors, setCursors] = useState<readonly string[]>(['']);
  const request = { ...filter, database, cursor: cursors.at(-1)! };
  const { answer, reason, isLoading } = useAnswer<KeyPage>(
    (signal) => search(request, signal),
    [request, revision],
  );
  const onSubmit = (event: TargetedSubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const field = (name: string): string => String(new FormData(event.currentTarget).get(name));
    setFilter({ pattern: patternOf(field('pattern')), type: field('type') });
    setCursors(['']);
    props.setDatabase(Number(field('database')));
    props.refresh();
  };
  const { keys = [], problems = [], next = null } = answer ?? {};
  return (
    <Panel title="Keys" class="key-list" summary="of all shards">
      <SearchForm onSubmit={onSubmit} />
      {reason !== null && <Problem text={reason} />}
      {problems.length > 0 && <Problem text={`Keys may be missing. ${problems.join('; ')}`} />}
      {keys.length > 0 && <KeyTable key={request.cursor} {...props} keys={keys} />}
      {answer?.keys.length === 0 && !isLoading && (
        <Empty title={cursors.length > 1 ? 'No more keys found' : 'No key found'}>
          {next === null
            ? 'A pattern matches whole names, and * stands for any text.'
            : 'Next continues the search.'}
        </Empty>
      )}
      <Pager cursors={cursors} next={isLoading ? null : next} onChange={setCursors}>
        <span role="status">
          {isLoading
            ? 'Searching…'
            : answer && `Page ${cursors.length}: ${formatAmount(keys.length, 'key')}`}
        </span>
      </Pager>
    </Panel>
  );
}

async function search(
  request: Parameters<typeof ask<'keys'>>[1],
  signal: AbortSignal,
): Promise<KeyPage | Refused> {
  const keys: KeyRow[] = [];
  const problems: string[] = [];
  let next: string | null = request.cursor;
  for (let i = 0; i < REQUESTS_MAX && next !== null && keys.length < KEYS_WANTED; i++) {
    const page: KeyPage | Refused = await ask('keys', { ...request, cursor: next }, signal);
    if ('reason' in page) return page;
    keys.push(...page.keys);
    problems.push(...page.problems);
    next = page.next;
  }
  return { keys: keys.sort((a, b) => (a.name.bytes < b.name.bytes ? -1 : 1)), problems, next };
}

function SearchForm({
  onSubmit,
}: {
  onSubmit: (event: TargetedSubmitEvent<HTMLFormElement>) => void;
}) {
  // The console uses the database too, so the field must never show one that is not in use.
  const submit = ({ target }: Event): void => (target as HTMLInputElement).form?.requestSubmit();
  return (
    <form class="search" onSubmit={onSubmit}>
      <input
        class="input"
        name="pattern"
        aria-label="Pattern"
        placeholder="user:*"
        autocomplete="off"
        autocapitalize="none"
        spellcheck={false}
      />
      <select class="input" name="type" aria-label="Type" onChange={submit}>
        <option value="">any type</option>
        {TYPES.map((type) => (
          <option key={type}>{type}</option>
        ))}
      </select>
      <label class="muted">
        Database{' '}
        <input
          class="input"
          name="database"
          type="number"
          min="0"
          placeholder="0"
          onChange={submit}
        />
      </label>
      <button type="submit" class="button primary">
        Search
      </button>
    </form>
  );
}

function KeyTable({ keys, cluster, selected, select }: KeyListProps & Pick<KeyPage, 'keys'>) {
  return (
    <Scroller label="Table of keys">
      <table>
        <thead>
          <tr>
            <th>Key</th>
            <th>Type</th>
            <th class="number">Size</th>
            <th class="number">Expires in</th>
            <th class="number">Slot</th>
            <th>Owner</th>
          </tr>
        </thead>
        <tbody>
          {keys.map(({ name, facts }, i) => (
            <tr key={i} aria-current={name.bytes === selected}>
              <td>
                <button
                  type="button"
                  disabled={name.bytes.length < name.length}
                  onClick={() => select(name.bytes)}
                >
                  <Bytes value={name} shownMax={NAME_BYTES_SHOWN} />
                </button>
              </td>
              <td>{facts?.type ?? 'unknown'}</td>
              <td class="number">{facts?.memoryBytes && formatBytes(facts.memoryBytes)}</td>
              <td class="number">
                {facts && (facts.ttlMs === null ? 'never' : formatAge(facts.ttlMs))}
              </td>
              <td class="number">{facts?.slot}</td>
              <td>{facts && <Owner cluster={cluster} slot={facts.slot} />}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Scroller>
  );
}

function Owner({ cluster, slot }: { cluster: Cluster; slot: number }) {
  const id = cluster.ownerOf(slot)?.primary;
  if (id === undefined) return <>none</>;
  return (
    <span style={cluster.styleOf(id)}>
      <span class="swatch" /> {cluster.nameOf(id)}
    </span>
  );
}
