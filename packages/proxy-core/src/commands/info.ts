// INFO: the text of one node, in which figures of the whole cluster are sums over the primaries.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { infoOf, textOf } from '@slotmesh/resp/internal';
import { decodeReply, merge, sum } from '../protocol/merge-replies.ts';
import type { Task } from '../runtime/task.ts';
import type { CommandRules, NodesCall, ProxyFacts } from './rule.ts';

/** Fields of which each node reports its share. */
const SUMMED = new Set([
  ...['used_memory', 'used_memory_rss', 'used_memory_dataset', 'maxmemory'],
  ...['total_commands_processed', 'instantaneous_ops_per_sec', 'keyspace_hits', 'keyspace_misses'],
  ...['expired_keys', 'evicted_keys', 'total_net_input_bytes', 'total_net_output_bytes'],
  ...['pubsub_channels', 'pubsub_patterns', 'total_error_replies'],
]);
const BUDGET_FIELDS = ['memory_budget', 'memory_budget_used', 'memory_budget_refusals'];
const DATABASE = /^db\d+\b/;
const UNITS = 'BKMGTP';

export const INFO_RULES: CommandRules = {
  info: { kind: 'nodes', run: info, inWorker: writeBudget },
};

function* info(call: NodesCall): Task<Uint8Array> {
  const replies = yield* call.sendToAll();
  const facts = yield* factsOf(call);
  return merge(
    replies,
    (_values, writer) => {
      const texts = replies.map((reply) => textOf(decodeReply(reply)));
      writer.verbatim('txt', mergeInfo([withBudgetFields(texts[0]), ...texts.slice(1)], facts));
    },
    call.client.protocol,
  );
}

/** The values of {@link BUDGET_FIELDS} for one worker. */
function writeBudget({ budget }: ProxyFacts, _args: Arguments, reply: ReplyWriter): void {
  const values = [budget.limitBytes, budget.usedBytes, budget.refusals];
  reply.array(values.length);
  for (const value of values) reply.integer(value);
}

/** Nodes of other makes do not have these fields. The proxy's then begin the section on memory. */
function withBudgetFields(text: string): string {
  if (text.includes(`\n${BUDGET_FIELDS[0]}:`)) return text;
  const lines = BUDGET_FIELDS.map((name) => `${name}:0\r\n`).join('');
  return text.replace('# Memory\r\n', (heading) => heading + lines);
}

/** Fields that tell about the proxy. Clients see one server that is not part of a cluster. */
function* factsOf({ client, askWorkers }: NodesCall): Task<ReadonlyMap<string, string>> {
  const { port, settings } = client.proxy;
  const budget = decodeReply(sum(yield* askWorkers())) as number[];
  return new Map([
    ...BUDGET_FIELDS.map((name, i): [string, string] => [name, String(budget[i])]),
    ['redis_mode', 'standalone'],
    // In Valkey.
    ['server_mode', 'standalone'],
    ['cluster_enabled', '0'],
    ['role', 'master'],
    ['tcp_port', String(port)],
    ['connected_clients', String(yield* client.proxy.countClients())],
    ['maxclients', String(settings.maxClients)],
    ['availability_zone', settings.availabilityZone ?? ''],
  ]);
}

/** The first text with sums, and with the values of `facts`. */
export function mergeInfo(texts: readonly string[], facts: ReadonlyMap<string, string>): string {
  const nodes = texts.map((text) => infoOf(text));
  const total = (name: string) =>
    nodes.reduce((sum, fields) => sum + Number(fields.get(name) ?? 0), 0);
  const lines = texts[0].split('\r\n').map((line) => {
    const [, name, value] = /^([^#:]+):(.*)$/.exec(line) ?? [];
    if (name === undefined) return line;
    const measured = name.replace(/_human$/, '');
    if (facts.has(name)) return `${name}:${facts.get(name)}`;
    if (!SUMMED.has(measured)) return `${name}:${value}`;
    return `${name}:${measured === name ? total(name) : humanBytes(total(measured))}`;
  });
  const names = new Set(nodes.flatMap((fields) => [...fields.keys()]));
  const databases = [...names]
    .filter((name) => DATABASE.test(name))
    .sort((a, b) => Number(a.slice(2)) - Number(b.slice(2)))
    .map((name) => `${name}:${keyspaceOf(nodes.flatMap((fields) => fields.get(name) ?? []))}\r\n`);
  const text = lines.filter((line) => !DATABASE.test(line)).join('\r\n');
  return text.replace(/# Keyspace\r\n/, (heading) => heading + databases.join(''));
}

/** `keys=3,expires=1,avg_ttl=1000`. The average counts keys that expire. */
function keyspaceOf(databases: readonly string[]): string {
  let keys = 0;
  let expires = 0;
  let ttlSum = 0;
  for (const database of databases) {
    const [, some, expiring, ttl] =
      /^keys=(\d+),expires=(\d+),avg_ttl=(\d+)/.exec(database)?.map(Number) ?? [];
    keys += some;
    expires += expiring;
    ttlSum += expiring * ttl;
  }
  return `keys=${keys},expires=${expires},avg_ttl=${expires && Math.round(ttlSum / expires)}`;
}

/** In the format of Redis, such as `1.50M`. */
function humanBytes(bytes: number): string {
  const unit = Math.min(UNITS.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return unit === 0 ? `${bytes}B` : `${(bytes / 1024 ** unit).toFixed(2)}${UNITS[unit]}`;
}
