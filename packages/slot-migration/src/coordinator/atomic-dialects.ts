// The commands with which servers move slots atomically. slotmesh and Valkey 9 share their commands but not the protocol
// between the nodes, and Redis 8.4 has its own. So both nodes have to be of one product.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { ClusterAccess, Command, Order } from './cluster-access.ts';
import { infoOf, recordsOf, textOf } from './replies.ts';
import { errorOf } from './reply-errors.ts';
import { type ServerKind, serverKindOf } from './server-kind.ts';
import type { ClusterReply, ClusterTask } from './task.ts';

/** An atomic migration, as the node that leads it lists it. */
export interface AtomicJob {
  readonly name: string;
  readonly slots: SlotSet;
  readonly state: 'connecting' | 'running' | 'done' | 'failed' | 'cancelled';
  /** Why it has failed, or what it waits for. */
  readonly message: string;
  /** Only slotmesh reports it. */
  readonly keysDone: number;
}

export interface AtomicDialect {
  /** The node that takes the commands. */
  readonly leader: 'source' | 'target';
  /** Whether the leader retries a failed migration until it is cancelled. */
  readonly retries: boolean;
  readonly list: Command;
  start(slots: SlotSet, target: string): Command;
  cancel(job: AtomicJob): Command;
  /** Null for a migration that another node leads. */
  jobOf(field: (name: string) => string): AtomicJob | null;
}

const STATES: ReadonlyMap<string, AtomicJob['state']> = new Map([
  ['connecting', 'connecting'],
  ['success', 'done'],
  ['completed', 'done'],
  ['failed', 'failed'],
  ['cancelled', 'cancelled'],
  ['canceled', 'cancelled'],
]);

const MIGRATESLOTS: AtomicDialect = {
  leader: 'source',
  retries: false,
  list: ['CLUSTER', 'GETSLOTMIGRATIONS'],
  start: (slots, target) => [
    ...['CLUSTER', 'MIGRATESLOTS', 'SLOTSRANGE'],
    ...boundsOf(slots),
    ...['NODE', target],
  ],
  cancel: () => ['CLUSTER', 'CANCELSLOTMIGRATIONS'],
  jobOf(field) {
    if (field('operation') !== 'EXPORT') return null;
    return {
      name: field('name'),
      slots: SlotSet.parse(field('slot_ranges')),
      state: STATES.get(field('state')) ?? 'running',
      message: field('message').trim().replace(/\.$/, ''),
      keysDone: Number(field('keys_done')),
    };
  },
};

const MIGRATION_IMPORT: AtomicDialect = {
  leader: 'target',
  retries: true,
  list: ['CLUSTER', 'MIGRATION', 'STATUS', 'ALL'],
  start: (slots) => ['CLUSTER', 'MIGRATION', 'IMPORT', ...boundsOf(slots)],
  cancel: ({ name }) => ['CLUSTER', 'MIGRATION', 'CANCEL', 'ID', name],
  jobOf(field) {
    if (field('operation') !== 'import') return null;
    return {
      name: field('id'),
      slots: SlotSet.parse(field('slots')),
      state: STATES.get(field('state')) ?? 'running',
      message: field('last_error').trim(),
      keysDone: 0,
    };
  },
};

function boundsOf(slots: SlotSet): string[] {
  return slots.ranges().flatMap(({ start, end }) => [String(start), String(end)]);
}

function dialectOf({ product, version }: ServerKind): AtomicDialect | null {
  if (product === 'Redis') return version >= 804 ? MIGRATION_IMPORT : null;
  return product === 'slotmesh' || version >= 900 ? MIGRATESLOTS : null;
}

/** Null if slots have to move key by key between such servers. */
export function commonDialect(source: ServerKind, target: ServerKind): AtomicDialect | null {
  return source.product === target.product && dialectOf(target) !== null ? dialectOf(source) : null;
}

/** The migrations in a reply to `dialect.list`. An error has none. */
export function jobsOf(dialect: AtomicDialect, reply: ClusterReply): AtomicJob[] {
  return recordsOf(reply).flatMap((fields) => {
    return dialect.jobOf((name) => textOf(fields.get(name))) ?? [];
  });
}

export function isRunning({ state }: AtomicJob): boolean {
  return state === 'connecting' || state === 'running';
}

/**
 * The slots of all atomic migrations that are running, also those of other clients. Needs a recent look at the cluster.
 * @throws MigrationError with `needsAll`, if a primary cannot answer now
 */
export function* slotsInFlight(
  cluster: ClusterAccess,
  { needsAll = false }: { readonly needsAll?: boolean } = {},
): ClusterTask<SlotSet> {
  function* ask(orders: readonly Order[]): ClusterTask<readonly ClusterReply[]> {
    const replies = yield* cluster.exchange(orders);
    for (const [i, { node, commands }] of orders.entries()) {
      const error = errorOf(replies[i], cluster.nameOf(node), commands[0]);
      if (needsAll && error?.isPassing) throw error;
    }
    return replies;
  }
  const primaries = [...cluster.views.keys()];
  const infos = yield* ask(primaries.map((node) => ({ node, commands: [['INFO', 'server']] })));
  const leaders = primaries.flatMap((node, i) => {
    const dialect = dialectOf(serverKindOf(infoOf(infos[i])));
    return dialect === null ? [] : [{ node, dialect, commands: [dialect.list] }];
  });
  const replies = yield* ask(leaders);
  return leaders
    .flatMap(({ dialect }, i) => jobsOf(dialect, replies[i]))
    .filter(isRunning)
    .reduce((all, { slots }) => all.union(slots), SlotSet.EMPTY);
}
