// The values that a scenario can look at. Each is a text; conditions that compare numbers convert it.

import { type BusMessage, busMessageBytes, NodeFlag } from '@slotmesh/cluster-bus';
import { lineParser } from '@slotmesh/memory-host';
import type { Topology } from '@slotmesh/topology';
import { rawText } from '../clients/reply-text.ts';
import type { Exchange } from '../clients/terminal.ts';
import { notPossible } from '../errors.ts';
import { CONFIG_PATH, type Node } from '../world/node.ts';
import type { MessageCount } from '../world/traffic.ts';
import { PROXY, type World } from '../world/world.ts';
import { type Bound, type Kind, type Rule, readBy, rulesWith, wordKind } from './grammar.ts';
import { NODE, NODES } from './kinds.ts';

const rule = rulesWith({
  NODE,
  NODES,
  KIND: wordKind('ping|pong|meet|fail|update|request|vote|publish|any'),
  MACHINE: wordKind(`[A-Z]|${PROXY}`),
  CONNECTION: wordKind(`(?:[A-Z]|${PROXY})(?::[1-9])?`),
  NAME: wordKind('[\\w.-]+'),
});

export const VALUES: readonly Rule<string | number>[] = [
  rule('reply [of CONNECTION]', ({ terminal }, connection) => {
    if (connection === undefined) return replyText(terminal.last);
    const [target, session = 1] = connection.split(':');
    return replyText(terminal.lastOf(target, Number(session)));
  }),
  rule('field NAME', ({ terminal }, name) => {
    const lines = replyText(terminal.last).split(/\r?\n/);
    return lines.find((line) => line.startsWith(`${name}:`))?.slice(name.length + 1) ?? 'missing';
  }),
  rule('redirections', ({ terminal }) => terminal.last.redirections.join(' ') || 'none'),
  rule('file NODE', (_, { disk }) => new TextDecoder().decode(disk.files.get(CONFIG_PATH))),
  rule('log NODE', (_, { log }) => log.join('\n')),
  rule('id NODE', (_, { id }) => id),
  rule('keys NODE', (_, { keyCount }) => keyCount),
  rule('slots NODE', (_, node) => read(node, (table) => table.slotsOf(table.self).count)),
  rule('epoch NODE', (_, node) => read(node, (table) => table.currentEpoch)),
  rule('config epoch NODE', (_, node) => read(node, (table) => table.configEpochOf(table.self))),
  rule('offset NODE', (_, node) => read(node, () => node.server.replication.offset)),
  rule('elapsed', ({ world, markMs }) => world.time.nowMs - markMs),
  rule('messages KIND [from NODES] [to NODES]', ({ world }, ...filter) => {
    return messages(world, ...filter).reduce((sum, { count }) => sum + count, 0);
  }),
  rule('message KIND [from NODES] [to NODES]', ({ world }, ...filter) => {
    const latest = messages(world, ...filter).at(-1);
    return latest === undefined ? 'none' : describe(latest.last, world);
  }),
  rule('connections MACHINE NODE', ({ world }, machine, { name }) => {
    const between = [...world.network.sockets].filter((socket) => {
      const { peer } = socket;
      return socket.process.machine === machine && peer.process.machine === name && peer.isOpen;
    });
    return between.length;
  }),
  rule('load acknowledged|failed|lost|moved|asked|slowest', ({ load }, name) => load.counts[name]),
  rule('report', ({ tool }) => tool.report.join('\n')),
];

export const VALUE: Kind<string> = {
  syntax: lineParser.either(...VALUES),
  read: (text) => {
    const bound = readBy(VALUES, text) as Bound<string | number>;
    return (stage) => String(bound(stage));
  },
};

function replyText({ reply }: Exchange): string {
  return reply === undefined ? 'pending' : rawText(reply);
}

function read(node: Node, value: (table: Topology) => number): number {
  return value(node.cluster?.topology ?? notPossible(`${node.name} is down`));
}

function messages(
  { traffic }: World,
  kind: string,
  senders: readonly Node[] | undefined,
  receivers: readonly Node[] | undefined,
): MessageCount[] {
  const has = (nodes: readonly Node[] | undefined, name: string): boolean =>
    nodes?.some((node) => node.name === name) ?? true;
  return traffic.counts.filter((one) => {
    return (
      (kind === 'any' || one.kind === kind) && has(senders, one.from) && has(receivers, one.to)
    );
  });
}

/** The fields of a message as lines of `name:value`, with the names of nodes in place of their ids. */
function describe(message: BusMessage, { nodes }: World): string {
  const nameOf = (id: string): string => nodes.find((node) => node.id === id)?.name ?? id;
  const healthOf = (flags: number): string =>
    flags & NodeFlag.fail ? 'fail' : flags & NodeFlag.pfail ? 'pfail' : 'ok';
  const { header } = message;
  const fields = {
    type: message.kind,
    bytes: busMessageBytes(message),
    ...(header !== null && {
      sender: nameOf(header.sender),
      currentEpoch: header.currentEpoch,
      configEpoch: header.configEpoch,
      offset: header.offset,
      slots: header.slots,
    }),
    ...('node' in message && { about: nameOf(message.node) }),
    ...('gossip' in message && {
      gossip: message.gossip
        .map(({ node, flags }) => `${nameOf(node)}=${healthOf(flags)}`)
        .join(' '),
    }),
  };
  return Object.entries(fields)
    .map(([name, value]) => `${name}:${value}`)
    .join('\n');
}
