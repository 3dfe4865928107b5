// What `check` shows: the primaries with their slots and keys, and the findings.

import {
  type DurableState,
  durableStateOf,
  type Finding,
  type SurveyedNode,
} from '@slotmesh/operator';
import {
  crossingsOf,
  crossingsText,
  type ExtensionVersion,
  extensionVersionsOf,
  isSingleShard,
  lostWritesNotes,
  setupNotes,
} from '@slotmesh/operator/internal';
import { keyCountOf } from '@slotmesh/slot-migration';

export interface PrimaryInfo {
  readonly address: string;
  readonly id: string;
  readonly slots: number;
  readonly keys: number;
  /** Those that answer and have a link to the primary. */
  readonly replicas: number;
  /** Missing without durable writes. */
  readonly durable?: DurableState;
}

/** The tool also looks for an unfinished restore or rewind of some keys, which no survey shows. */
export interface ToolFinding extends Omit<Finding, 'code'> {
  readonly code: Finding['code'] | 'RESTORE_UNFINISHED' | 'RUN_UNFINISHED';
}

export interface HealthReport {
  readonly status: 'ok' | Finding['severity'];
  /** Those that answer. */
  readonly primaries: readonly PrimaryInfo[];
  readonly findings: readonly ToolFinding[];
  /** The messages of the failures. */
  readonly problems: readonly string[];
  /** Findings that do not count for the status. Missing if there are none. */
  readonly notes?: readonly ToolFinding[];
  /** Only of a single shard: how often each command has crossed slots since the primary's start. */
  readonly crossSlotCalls?: Readonly<Record<string, number>>;
  /** Missing if the nodes have only bundled extensions. */
  readonly extensions?: readonly ExtensionVersion[];
}

/**
 * Scripts wait for the status `ok`, and waiting changes no placement. So its risks are notes, unless `isPlacementStrict`. The automation
 * may be waiting for such a script, as in a rolling restart, so that is a note too.
 */
export function healthReportOf(
  nodes: readonly SurveyedNode[],
  all: readonly ToolFinding[],
  isPlacementStrict = false,
): HealthReport {
  const notes = all.filter(
    ({ code }) =>
      code === 'AUTOMATION_WAITS' ||
      code === 'RUN_UNFINISHED' ||
      (code === 'SINGLE_POINT_OF_FAILURE' && !isPlacementStrict),
  );
  notes.push(...lostWritesNotes(nodes), ...setupNotes(nodes));
  const findings = all.filter((one) => !notes.includes(one));
  const isWorkingReplicaOf = (id: string) => (node: SurveyedNode) =>
    node.primary === id && node.report?.info.get('master_link_status') === 'up';
  const primaries = nodes.flatMap(({ id, name, primary, slots, report }) => {
    if (primary !== null || report === null) return [];
    const keys = keyCountOf(report.info);
    const replicas = nodes.filter(isWorkingReplicaOf(id)).length;
    const durable = durableStateOf(report.info, nodes);
    return { address: name, id, slots: slots.count, keys, replicas, ...(durable && { durable }) };
  });
  const problems = findings.filter((one) => one.severity === 'failure').map((one) => one.message);
  const status = problems.length > 0 ? 'failure' : findings.length > 0 ? 'warning' : 'ok';
  const extensions = extensionVersionsOf(nodes);
  return {
    ...{ status, primaries, findings, problems },
    ...(notes.length > 0 && { notes }),
    ...(extensions.length > 0 && { extensions }),
    ...(nodes.some(isSingleShard) && { crossSlotCalls: Object.fromEntries(crossingsOf(nodes)) }),
  };
}

const VERDICTS = {
  ok: 'The cluster is in order.',
  warning: 'The cluster works, but needs attention.',
  failure: 'The cluster is not in order.',
};

const DURABLE_COLUMNS = ['durable', 'members', 'waiting'];

function durableCells(state: DurableState | undefined): string[] {
  if (state === undefined) return ['off', '-', '-'];
  return [state.isDown ? 'down' : state.mode, `${state.members.length}`, `${state.waitingReplies}`];
}

function singleShardLines({ crossSlotCalls }: HealthReport): string[] {
  if (crossSlotCalls === undefined) return [];
  const text = crossingsText(Object.entries(crossSlotCalls)) || 'none';
  return [`This is a single shard. Calls across slots, which more shards would refuse: ${text}.`];
}

/** More nodes than this are counted, and not named. */
const NAMED_NODES_MAX = 3;

function extensionLines({ extensions = [] }: HealthReport): string[] {
  return extensions.map(({ name, version, types, addresses }) => {
    const typeTexts = types.map((type) => `, type ${type.name} version ${type.version}`);
    const nodes =
      addresses.length > NAMED_NODES_MAX ? `${addresses.length} nodes` : addresses.join(', ');
    return `Extension ${name} version ${version}${typeTexts.join('')}: on ${nodes}.`;
  });
}

/** The lines for people. */
export function healthLines(report: HealthReport): string[] {
  const { status, primaries, findings, notes = [] } = report;
  const isDurable = primaries.some(({ durable }) => durable !== undefined);
  const rows = [
    ['primary', 'slots', 'keys', 'replicas', ...(isDurable ? DURABLE_COLUMNS : []), 'node id'],
    ...primaries.map(({ address, slots, keys, replicas, durable, id }) => [
      address,
      ...[slots, keys, replicas].map(String),
      ...(isDurable ? durableCells(durable) : []),
      id,
    ]),
  ];
  const widths = rows[0].map((_, column) => Math.max(...rows.map((row) => row[column].length)));
  const table = rows.map((row) =>
    row
      .map((cell, i) => cell.padEnd(widths[i]))
      .join('  ')
      .trimEnd(),
  );
  const linesOf = (kind: string, { message, advice }: ToolFinding) => [
    `${kind}: ${message}`,
    `         ${advice}`,
  ];
  const list = [
    ...findings.flatMap((one) => linesOf(one.severity, one)),
    ...notes.flatMap((one) => linesOf('note', one)),
  ];
  return [
    ...table,
    ...singleShardLines(report),
    ...extensionLines(report),
    ...list,
    VERDICTS[status],
  ];
}
