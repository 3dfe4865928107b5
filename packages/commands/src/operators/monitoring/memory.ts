// MEMORY: what a key costs, and what the process uses memory for.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord } from '../../bytes/bytes.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../data/errors.ts';
import { peekForRead } from '../../data/lookup.ts';
import type { CommandContext } from '../../engine/context.ts';
import { allocatorFigures, ratioOf } from '../../services/statistics/allocator-figures.ts';

/** SAMPLES is about values with elements; a string is measured as a whole. */
export function memoryUsageCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  for (let i = 3; i < args.count; i += 2) {
    if (!isWord(args, i, 'SAMPLES') || i + 1 === args.count) {
      context.error(SYNTAX_ERROR);
      return;
    }
    const samples = integerOf(args, i + 1);
    if (samples === null || samples < 0) {
      context.error(samples === null ? NOT_AN_INTEGER : SYNTAX_ERROR);
      return;
    }
  }
  if (peekForRead(context, args, 2)) reply.integer(context.database.foundMemoryBytes);
  else reply.null();
}

type Figures = readonly (readonly [name: string, value: number])[];

/** Shares, which a client gets as doubles; all other figures are whole numbers. */
const DOUBLES: ReadonlySet<string> = new Set([
  'dataset.percentage',
  'peak.percentage',
  'allocator-fragmentation.ratio',
  'allocator-rss.ratio',
  'rss-overhead.ratio',
  'fragmentation',
]);

export function memoryStatsCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  const facts = context.server.ports.server.facts();
  const memory = context.server.memory.measure();
  const allocator = allocatorFigures(context.server.keyspace, facts, memory);
  const { used, startup } = memory;
  const filled = [...context.server.databases.entries()].filter(
    ([, database]) => database.size > 0,
  );
  const keys = filled.reduce((sum, [, { size }]) => sum + size, 0);
  const before: Figures = [
    ['peak.allocated', memory.peak],
    ['total.allocated', used],
    ['startup.allocated', startup],
    ['replication.backlog', memory.backlog],
    ['clients.slaves', memory.replicas],
    ['clients.normal', memory.clients],
    ['cluster.links', memory.clusterLinks],
    ['aof.buffer', memory.fileBuffers],
    ['lua.caches', 0],
    ['functions.caches', 0],
  ];
  const after: Figures = [
    ['overhead.total', memory.overhead],
    ['keys.count', keys],
    ['keys.bytes-per-key', keys === 0 ? 0 : Math.floor((used - startup) / keys)],
    ['dataset.bytes', memory.dataset],
    ['dataset.percentage', 100 * ratioOf(memory.dataset, used - startup)],
    ['peak.percentage', 100 * ratioOf(used, memory.peak)],
    ['allocator.allocated', allocator.allocated],
    ['allocator.active', allocator.active],
    ['allocator.resident', allocator.resident],
    ['allocator-fragmentation.ratio', allocator.fragmentationRatio],
    ['allocator-fragmentation.bytes', allocator.fragmentationBytes],
    ['allocator-rss.ratio', allocator.residentRatio],
    ['allocator-rss.bytes', allocator.residentBytes],
    ['rss-overhead.ratio', allocator.processRatio],
    ['rss-overhead.bytes', allocator.processBytes],
    ['fragmentation', ratioOf(facts.memoryResident, used)],
    ['fragmentation.bytes', facts.memoryResident - used],
  ];
  reply.map(before.length + filled.length + after.length);
  writeFigures(reply, before);
  for (const [number, { indexBytes, expiryBytes }] of filled) {
    const figures: Figures = [
      ['overhead.hashtable.main', indexBytes],
      ['overhead.hashtable.expires', expiryBytes],
      // The index is by slot already.
      ['overhead.hashtable.slot-to-keys', 0],
    ];
    reply.text(`db.${number}`);
    reply.map(figures.length);
    writeFigures(reply, figures);
  }
  writeFigures(reply, after);
}

function writeFigures(reply: ReplyWriter, figures: Figures): void {
  for (const [name, value] of figures) {
    reply.text(name);
    if (DOUBLES.has(name)) reply.double(value);
    else reply.integer(value);
  }
}

/** With less than this in use, figures say more about the server than about its data. */
const DIAGNOSED_BYTES_MIN = 5 * 1024 * 1024;
const MUCH_PER_CLIENT_BYTES = 200 * 1024;
const MUCH_PER_REPLICA_BYTES = 10 * 1024 * 1024;

/** Looks for what redis-server looks for, where it can be seen from here. */
export function memoryDoctorCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  const { used, peak, clients, replicas, notCounted } = context.server.memory.measure();
  const { memoryResident, heapHeld } = context.server.ports.server.facts();
  const { maxMemoryBytes } = context.server.ports.keyspace.memoryLimit;
  const replicaCount = context.server.availability.replicationFacts.replicas.length;
  const clientCount = context.server.clients.size - replicaCount;
  const lines: string[] = [];
  if (used < DIAGNOSED_BYTES_MIN) {
    lines.push('This instance is empty or uses very little memory: there is nothing to diagnose.');
  } else {
    if (peak > used * 1.5) {
      lines.push(
        `Peak memory: the instance once used ${peak} bytes, and uses ${used} now. The process may hold more memory than it needs; MEMORY PURGE gives back what it can.`,
      );
    }
    if (memoryResident - heapHeld > used * 1.4) {
      lines.push(
        `High fragmentation: ${memoryResident} bytes are resident, ${heapHeld} of them for the runtime, and ${used} are in use.`,
      );
    }
    if (clientCount > 0 && clients / clientCount > MUCH_PER_CLIENT_BYTES) {
      lines.push(
        `Big client buffers: ${clients} bytes for ${clientCount} clients. Look at tot-mem in CLIENT LIST; maxmemory-clients sets a limit.`,
      );
    }
    if (replicaCount > 0 && replicas / replicaCount > MUCH_PER_REPLICA_BYTES) {
      lines.push(`Big replica buffers: ${replicas} bytes for ${replicaCount} replicas.`);
    }
    if (maxMemoryBytes > 0 && used - notCounted > maxMemoryBytes * 0.9) {
      lines.push(`Close to the limit: ${used} bytes are in use, maxmemory is ${maxMemoryBytes}.`);
    }
    if (lines.length === 0) lines.push('Nothing about the memory of this server looks wrong.');
  }
  reply.verbatim('txt', `${lines.join('\n')}\n`);
}

export function memoryMallocStatsCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  reply.verbatim('txt', context.server.ports.server.allocatorReport());
}

export function memoryPurgeCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  const { keyspace, ports } = context.server;
  keyspace.collections.forgetMemory();
  ports.server.purgeMemory();
  reply.simple('OK');
}
