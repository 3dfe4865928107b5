// Q9. At the end of a run every node rewrites its configuration and stops. It must start from that file with the same data, users and
// settings.

import { keySlot } from '@slotmesh/crc16-slots';
import { latin1, type Reply } from '@slotmesh/resp';
import type { Server } from '@slotmesh/server';
import { InvariantError } from '../invariants/invariant.ts';
import { liveValue, stateOf } from '../judge/key-state.ts';
import { textOf } from '../judge/replies.ts';
import { replicationBoundMs } from '../liveness/bounds.ts';
import type { Wait } from '../liveness/drill.ts';
import { changed } from '../liveness/restart.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import { CONFIG_FILE, firstConfigFile, syncsDefinitions } from '../world/directives.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { drawDirectives } from './draws.ts';
import { AT_THE_END } from './table.ts';

const RULES = ['on', '>a "b"', '~"#\\*', '%R~é*', '+@read', '-get', 'db=0', '(~b* &c +config|get)'];

export function* lastRestart(world: ClusterWorld): Generator<Wait, void> {
  const { options } = world;
  const dice = world.dice('last restart');
  const withinMs = replicationBoundMs(options) + options.replication.shutdownTimeoutMs;
  const nodes = world.upNodes();
  const untilAll = (lack: (node: SimulatedNode) => string | false): Wait => {
    const line = (node: SimulatedNode, text = lack(node)) => text && `node ${node.index} ${text}`;
    return { rule: 'Q9', withinMs, ask: () => nodes.map((one) => line(one)).find(Boolean) || null };
  };
  yield untilAll((node) => (node.isPaused || node.isBusy || node.isLoading) && 'stays busy');
  const replies = new Map<SimulatedNode, Reply>();
  const rewrite = (node: SimulatedNode, commands: string[][] = []): void =>
    node.send([...commands, ['CONFIG', 'REWRITE']], (reply) => replies.set(node, reply));
  const sources = new Set(nodes.filter(isSource));
  for (const node of nodes) {
    node.appendDisk.put(CONFIG_FILE, firstConfigFile(options));
    // One by one, because durable writes refuse some of them.
    const drawn = drawDirectives(options, AT_THE_END, `end/${node.index}`);
    const commands = drawn.map((pair) => ['CONFIG', 'SET', ...pair]);
    const user = ['ACL', 'SETUSER', "o'neill", ...dice.sample(RULES, dice.below(RULES.length))];
    if (!syncsDefinitions(options)) commands.push(user);
    world.note('config-rewrite', JSON.stringify(commands.flat().join(' ')), node);
    rewrite(node, commands);
  }
  /** A primary that is demoted during its final save has saved the data that it had as a primary. */
  const asPrimary = new Map<SimulatedNode, [facts: string, atMs: number]>();
  yield untilAll((node) => {
    // A primary that is replaced closes the connections whose replies it holds.
    if (!replies.has(node) && !isSource(node) && sources.delete(node)) rewrite(node);
    if (replies.get(node) !== 'OK') return `cannot rewrite: ${textOf(replies.get(node) ?? null)}`;
    const atMs = node.server.clocks.wallMs();
    if (isSource(node) && !node.isShuttingDown)
      asPrimary.set(node, [factsOf(node.server, atMs), atMs]);
    // Replicas stop last, because what they receive during their final save is not in the file.
    if (!node.isLoading && (isSource(node) || !nodes.some(isSource))) node.shutDown(dice);
    return node.isUp && 'does not stop';
  });
  // Each node runs alone, so that no other can replace what it has lost.
  for (const node of nodes) {
    const before = node.server;
    node.start();
    yield untilAll((one) => one.isUp && one.server.state !== 'running' && 'does not load its data');
    if (!node.isUp) throw new InvariantError('Q9', node.index, 'does not start from its own files');
    const nowMs = Math.max(before.clocks.wallMs(), node.server.clocks.wallMs());
    // A cache must start without any key.
    let fault = changed(factsOf(before, nowMs, options.cache), factsOf(node.server, nowMs));
    const former = !options.cache && before.replication.role === 'replica' && asPrimary.get(node);
    if (fault !== null && former) fault = changed(former[0], factsOf(node.server, former[1]));
    if (fault !== null) throw new InvariantError('Q9', node.index, `was restarted, and ${fault}`);
    node.stop('killed', dice);
  }
}

const isSource = ({ isUp, server }: SimulatedNode): boolean =>
  isUp && server.replication.role !== 'replica';

/** Settings, users, libraries and the keys that have not expired at `nowMs`; one a line, sorted. */
function factsOf(
  { config, processor, keyspace }: Server,
  nowMs: number,
  skipsKeys = false,
): string {
  const facts: unknown[] = [
    ...config.entries(),
    ...[...AT_THE_END.keys()].map((name) => [name, config.hiddenValue(name)]),
    ...config.renamedCommands.names,
    ...config.users.list().map(({ line }) => line),
    // A cache has no data file. Its synchronized libraries return only when its shard serves.
    ...(config.isOn('slotmesh-disposable') ? [] : processor.libraryStore().list()),
  ];
  for (const [database, keys] of skipsKeys ? [] : keyspace.databases.entries()) {
    const names: Uint8Array[] = [];
    let cursor = 0n;
    do cursor = keys.scan(cursor, 1000, -1, 0, (name) => names.push(name));
    while (cursor !== 0n);
    for (const name of names) {
      const slot = config.isOn('cluster-enabled') ? keySlot(name) : 0;
      const state = stateOf({ keyspace, database, slot }, latin1(name), nowMs);
      if (liveValue(state, nowMs) !== '') facts.push([database, latin1(name), state]);
    }
  }
  const lines = facts.map((fact) => JSON.stringify(fact));
  return lines.sort().join('\n');
}
