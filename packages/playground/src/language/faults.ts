// The actions on processes, the network and disks.

import { notPossible } from '../errors.ts';
import { CONFIG_PATH, type Node } from '../world/node.ts';
import type { Cut } from '../world/wires.ts';
import { type Rule, rulesWith } from './grammar.ts';
import { LINKS, NODE, NODES, TIME, type Way } from './kinds.ts';
import type { Stage, Task } from './stage.ts';

/** What a line does. A task takes virtual time. */
// biome-ignore lint/suspicious/noConfusingVoidType: most actions are functions without a result
export type Effect = Task | void;

const START_MS_MAX = 60_000;
const rule = rulesWith({ LINKS, NODE, NODES, TIME });

export const FAULTS: readonly Rule<Effect>[] = [
  rule('kill NODES', (_, nodes) => {
    for (const node of nodes) node.kill();
  }),
  rule('start NODES', start),
  rule('restart NODES', (stage, nodes) => {
    for (const node of nodes) node.kill();
    return start(stage, nodes);
  }),
  rule('pause NODES', (_, nodes) => {
    for (const node of nodes) node.pause();
  }),
  rule('resume NODES', (_, nodes) => {
    for (const node of nodes) node.resume();
  }),
  rule('add', (stage) => start(stage, [stage.world.addNode()])),

  rule('cut LINKS', (stage, ways) => setCuts(stage, ways, 'all')),
  rule('cutreplication LINKS', (stage, ways) => setCuts(stage, ways, 'replication')),
  rule('heal [LINKS]', (stage, ways) => {
    if (ways === undefined) stage.world.wires.healAll();
    setCuts(stage, ways ?? [], null);
  }),
  rule('break LINKS', ({ world: { network } }, ways) => {
    for (const socket of [...network.sockets]) {
      const [opener, other] = [socket.process.machine, socket.peer.process.machine];
      if (socket.isOpener && ways.some(([from, to]) => from === opener && to === other)) {
        network.break(socket, [socket, socket.peer]);
      }
    }
  }),
  rule('delay NODES TIME', ({ world }, nodes, delayMs) => {
    for (const { name } of nodes) world.wires.extraDelaysMs.set(name, delayMs);
  }),

  rule('erase NODE nodes.conf|data', (_, node, what) => {
    node.erase((path) => (path === CONFIG_PATH) === (what === 'nodes.conf'));
  }),
  rule('backup NODES', (_, nodes) => {
    for (const node of nodes) node.backUp();
  }),
  rule('restore NODES', (_, nodes) => {
    for (const node of nodes) node.restore();
  }),
];

/** Starts the nodes that are down, and waits until they have read their files. */
function* start(stage: Stage, nodes: readonly Node[]): Task {
  const starting = [...new Set(nodes)].filter(({ isRunning }) => !isRunning);
  for (const node of starting) node.start();
  const isOver = (node: Node): boolean => !node.isRunning || node.server.state === 'running';
  // Meanwhile the clients learn that their old connections are closed.
  yield* stage.wait(stage.world.settings.delayMs);
  yield* stage.until(() => starting.every(isOver), START_MS_MAX);
  const failed = starting.find(({ isRunning }) => !isRunning);
  if (failed !== undefined) notPossible(`${failed.name} does not start: ${failed.log.at(-1)}`);
}

function setCuts({ world }: Stage, ways: readonly Way[], cut: Cut | null): void {
  for (const [from, to] of ways) world.wires.setCut(from, to, cut);
  world.network.release();
}
