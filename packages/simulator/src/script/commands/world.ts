// Worlds, the nodes in them, time, clients, and what a script looks at.

import { keySlot } from '@slotmesh/crc16-slots';
import { NO_NODE, type NodeIndex, type Topology } from '@slotmesh/topology';
import { InvariantError } from '../../invariants/invariant.ts';
import { routeAt } from '../../tables.ts';
import { ClusterWorld } from '../../world/cluster-world.ts';
import type { Change, ClientRequest, SimNode } from '../../world/contract.ts';
import { CONDITION, healthOf } from '../conditions.ts';
import {
  after,
  badArgument,
  either,
  type Kind,
  meanings,
  oneOf,
  optional,
  pattern,
  phrase,
  ScriptError,
  type Setting,
  setting,
  settings,
  several,
} from '../grammar.ts';
import { NODE, NODES, NUMBER, parseTime, TIME, text } from '../kinds.ts';
import { nameOf } from '../names.ts';
import { type Action, type Commands, command, Stage, type WorldChange } from '../stage.ts';
import { EVENT_KINDS, transcriptLine } from '../transcript.ts';

// ---- worlds ----------------------------------------------------------------------------------------------------------

const SWITCH = meanings({ yes: true, no: false });

const MS: Kind<number> = pattern('TIME', 'a time (250ms, 3s, 2min, 1h, 1d)', (text) => {
  const { amount = -1, unit } = parseTime(text) ?? {};
  return unit === 'ms' && amount >= 0 ? amount : undefined;
});

const rule = <V>(kind: Kind<V>, make: (value: V) => WorldChange['rules']): Setting<WorldChange> => {
  return setting(kind, (value) => ({ rules: make(value) ?? {} }));
};

export const WORLD_SETTINGS: Readonly<Record<string, Setting<WorldChange>>> = {
  timeout: rule(MS, (nodeTimeoutMs) => ({ nodeTimeoutMs })),
  lease: rule(SWITCH, (lease) => ({ lease })),
  short: rule(SWITCH, (shortMessages) => ({ shortMessages })),
  coverage: rule(SWITCH, (requireFullCoverage) => ({ requireFullCoverage })),
  ban: rule(MS, (ms) => ({ blacklistTtlS: ms / 1000 })),
  election: rule(oneOf('redis', 'valkey9'), (electionStrategy) => ({ electionStrategy })),
  recovery: rule(SWITCH, (recoverySilence) => ({ recoverySilence })),
  validity: rule(NUMBER, (replicaValidityFactor) => ({ replicaValidityFactor })),
  migration: rule(SWITCH, (allowReplicaMigration) => ({ allowReplicaMigration })),
  delay: setting(MS, (minMs) => ({ delay: { minMs, meanMs: 0 } })),
  appendfsync: setting(oneOf('always', 'everysec', 'no'), (appendfsync) => ({ appendfsync })),
  codec: setting(SWITCH, (codec) => ({ codec })),
  beyond: setting(oneOf('tcp', 'disk', 'bus'), (assumption) => ({ beyond: [assumption] })),
  seed: setting(NUMBER, (seed) => ({ seed })),
};

export const WORLD_COMMANDS: Commands = {
  world: command([settings('SETTING', WORLD_SETTINGS)], ({ registry }, changes) => {
    return new Stage(registry, changes);
  }),

  cluster: command(
    [NUMBER, optional(after('voters', NUMBER), null), optional(after('replicas', NUMBER), 0)],
    (stage, size, given, replicas) => {
      const voters = given ?? size;
      if (size < 1 || voters + replicas > size) {
        throw badArgument(`${size} nodes cannot be ${voters} voters and ${replicas} replicas`);
      }
      const nodes = stage.startCluster(size, { voters, replicas });
      const set = nodes.map(({ index }) => index);
      const isReady = (node: SimNode): boolean => {
        if (!node.isUp || node.topology.clusterState !== 'ok') return false;
        return node.replication.isPrimary || node.replication.isLinkUp;
      };
      const isAgreed = stage.world.runUntil(() => {
        return nodes.every(isReady) && stage.disagreement(set) === null;
      }, stage.patienceMs);
      if (!isAgreed) throw new ScriptError('NOT_SO', `the cluster: ${stage.disagreement(set)}`);
      stage.takeTranscript();
    },
  ),

  nodes: command([NUMBER], (stage, size) => {
    for (let i = 0; i < size; i++) {
      const { isUp, index } = stage.startAlone();
      if (!isUp) throw new ScriptError('NOT_POSSIBLE', `${nameOf(index)} did not start`);
    }
    stage.takeTranscript();
  }),
};

// ---- what a script looks at ------------------------------------------------------------------------------------------

const ALL_EVENTS = EVENT_KINDS.map(({ name }) => name);
const EVENTS = { ...several(oneOf(...ALL_EVENTS)), usage: 'KIND...' };

const WAIT = either<Action>(
  phrase(['until', CONDITION, optional(after('within', TIME), null)], (holds, limit) => (stage) => {
    const limitMs = limit === null ? stage.patienceMs : stage.ms(limit);
    if (stage.world.runUntil(() => holds(stage) === null, limitMs)) return;
    throw new ScriptError('NOT_SO', `not within ${limitMs} ms: ${holds(stage)}`);
  }),
  phrase([TIME], (time) => (stage) => {
    stage.world.run(stage.ms(time));
  }),
);

/** The kinds of events in the transcript, before and after the command. */
const SELECTION = either<(former: Iterable<string>) => readonly string[]>(
  phrase(['only', EVENTS], (names) => () => names),
  phrase(['all', 'but', EVENTS], (names) => () => {
    return ALL_EVENTS.filter((name) => !names.includes(name));
  }),
  phrase([EVENTS], (names) => (former) => [...former, ...names]),
);

const WAITED = phrase(['wait', NUMBER], (replicas): Partial<ClientRequest> => {
  return { wait: { replicas, timeoutMs: 1000 } };
});

export const OBSERVING_COMMANDS: Commands = {
  wait: command([WAIT], (stage, wait) => wait(stage)),

  expect: command([CONDITION], (stage, holds) => {
    const why = holds(stage);
    if (why !== null) throw new ScriptError('NOT_SO', why);
  }),

  tell: command([SELECTION], ({ transcript }, select) => {
    transcript.kinds = new Set(select(transcript.kinds));
  }),

  show: command([optional(NODES, 'all')], (stage, who) => {
    return stage.nodes(who).map((node) => overview(stage, node));
  }),

  table: command([NODE], (stage, who) => {
    const { topology } = stage.live(who);
    const rows = [...topology.nodes()].map((row): [string, string] => {
      return [stage.ids.of(topology.idOf(row)), tableRow(stage, topology, row)];
    });
    rows.sort(([a], [b]) => (a.length === b.length ? (a < b ? -1 : 1) : a.length - b.length));
    return rows.map(([name, line]) => `  ${name.padEnd(8)}${line}`.trimEnd());
  }),

  audit: command([], ({ monitor, world }) => {
    monitor.atRest();
    const verdict = world instanceof ClusterWorld ? world.custody.verdict() : null;
    if (verdict !== null) throw new InvariantError('W1', -1, verdict);
  }),

  write: command([text('KEY'), NODE, optional(WAITED, {})], (stage, key, who, wait) => {
    const value = stage.world.history.writes.nextValue();
    const reply = write(stage, who, { kind: 'add', slot: keySlot(key), value }, wait);
    return [transcriptLine(nameOf(who), 'write', `${key}: ${reply}`)];
  }),

  delete: command([text('KEY'), NODE], (stage, key, who) => {
    const slot = keySlot(key);
    const [value] = stage.live(who).data.valuesOf(slot);
    if (value === undefined) throw new ScriptError('NOT_POSSIBLE', `${nameOf(who)} has no ${key}`);
    stage.world.history.writes.deletionSent(value);
    const reply = write(stage, who, { kind: 'remove', slot, value });
    return [transcriptLine(nameOf(who), 'delete', `${key}: ${reply}`)];
  }),

  read: command([text('KEY'), NODES], (stage, key, who) => {
    return stage.nodes(who).map(({ index, isUp, data }) => {
      const count = isUp ? data.valuesOf(keySlot(key)).size : 'no connection';
      return transcriptLine(nameOf(index), 'read', `${key}: ${count}`);
    });
  }),
};

/** Returns the reply. */
function write(
  stage: Stage,
  who: number,
  change: Change,
  more: Partial<ClientRequest> = {},
): string {
  const { world, ids } = stage;
  const { slot } = change;
  const node = stage.node(who);
  if (!node.isUp) return 'no connection';
  const route = routeAt(node, { slot, write: true });
  if (route.kind === 'moved') return `moved to ${ids.of(node.topology.idOf(route.node))}`;
  if (route.kind === 'clusterDown') {
    return route.reason === 'slotNotServed' ? 'down, slot not served' : 'down';
  }
  let answer = 'waits';
  const request = { slot, changes: [change], readonlyClient: false, asking: false, ...more };
  node.request(request, ({ kind }) => {
    answer = kind;
  });
  world.run(0);
  return answer;
}

function overview({ ids }: Stage, { index, isUp, topology }: SimNode): string {
  const name = nameOf(index);
  if (!isUp) return transcriptLine(name, 'down', '');
  const { self, currentEpoch, clusterState, size } = topology;
  const troubles = [...topology.nodes()].flatMap((row) => {
    const health = row === self ? 'ok' : healthOf(topology, row);
    return health === 'ok' ? [] : [`${ids.of(topology.idOf(row))} ${health}`];
  });
  const detail = [
    `epoch ${currentEpoch}/${topology.configEpochOf(self)}`.padEnd(14),
    `knows ${size}`.padEnd(10),
    `slots ${topology.slotsOf(self).toString() || 'none'}  `,
    troubles.sort().join(', '),
  ];
  return transcriptLine(name, clusterState, detail.join(''));
}

function tableRow({ ids }: Stage, topology: Topology, row: NodeIndex): string {
  const { host, port } = topology.addressOf(row);
  const primary = topology.primaryOf(row);
  const of = primary === NO_NODE ? '' : ` of ${ids.of(topology.idOf(primary))}`;
  const columns = [
    (topology.isReplica(row) ? `replica${of}` : 'primary').padEnd(14),
    (row === topology.self ? 'myself' : healthOf(topology, row)).padEnd(11),
    (port === 0 ? 'nowhere' : `${host}:${port}`).padEnd(17),
    `epoch ${topology.configEpochOf(row)}`.padEnd(10),
    topology.slotsOf(row).toString(),
  ];
  return columns.join('');
}
