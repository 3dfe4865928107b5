// CONFIG: the directives, which the app owns, behind glob patterns and all-or-nothing changes.

import type { GlobPattern } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { latin1Bytes, latin1Of } from '../../bytes/bytes.ts';
import { patternAt } from '../../data/argument-readers.ts';
import { LOADING, SYNTAX_ERROR } from '../../data/errors.ts';
import type { CommandContext } from '../../engine/context.ts';
import { awaitDefinitions, awaitSettings, storedSettings } from '../../engine/definitions.ts';
import { lookupOf } from '../../services/settings.ts';

/** As the first pair of CONFIG SET, with the value `cluster`, it has the cluster store the others. So that takes no further right.
 * The value `cluster-only` refuses directives that belong to each node. */
const SCOPE = 'slotmesh-scope';
/** The reply to it if some of the directives belong to each node. */
const PARTLY = 'PARTLY';

/** A BOM at the start of a value is part of it. */
const UTF8 = new TextDecoder('utf-8', { ignoreBOM: true });
const STRICT_UTF8 = new TextDecoder('utf-8', { fatal: true });

/** A decoder takes longer than the rest of CONFIG SET. */
function isAscii({ buffer, starts, ends }: Arguments, i: number): boolean {
  for (let at = starts[i]; at < ends[i]; at++) if (buffer[at] >= 0x80) return false;
  return true;
}

function isText(args: Arguments, i: number): boolean {
  if (isAscii(args, i)) return true;
  try {
    STRICT_UTF8.decode(args.buffer.subarray(args.starts[i], args.ends[i]));
    return true;
  } catch {
    return false;
  }
}

function textOf(args: Arguments, i: number): string {
  if (isAscii(args, i)) return latin1Of(args, i);
  return UTF8.decode(args.buffer.subarray(args.starts[i], args.ends[i]));
}

export function configGetCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const { config } = context.server.ports;
  const lookup = lookupOf(config);
  /** By lower-case name, so that nothing is shown twice. A name that was asked for is shown as it was written. */
  const found = new Map<string, readonly [shown: string, value: string]>();
  for (let i = 2; i < args.count; i++) {
    const word = textOf(args, i);
    if (isGlob(word)) {
      const pattern = patternAt(context, args, i, { ignoreCase: true });
      if (pattern === null) return;
      addMatches(found, config.entries(), pattern);
    } else {
      const name = word.toLowerCase();
      const value = lookup(name) ?? config.hiddenValue?.(name);
      if (value !== undefined && !found.has(name)) found.set(name, [word, value]);
    }
  }
  reply.map(found.size);
  for (const [shown, value] of [...found.values()].sort(byName)) {
    reply.text(shown);
    reply.text(value);
  }
}

function byName(a: readonly string[], b: readonly string[]): number {
  return a[0] < b[0] ? -1 : 1;
}

function isGlob(word: string): boolean {
  return word.includes('*') || word.includes('?') || word.includes('[');
}

function addMatches(
  found: Map<string, readonly [shown: string, value: string]>,
  entries: Iterable<readonly [name: string, value: string]>,
  pattern: GlobPattern,
): void {
  for (const [name, value] of entries) {
    if (!found.has(name) && pattern.matches(latin1Bytes(name))) found.set(name, [name, value]);
  }
}

export function configSetCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  if (args.count % 2 === 1) {
    context.error(SYNTAX_ERROR);
    return;
  }
  const pairs: [name: string, value: string][] = [];
  for (let i = 2; i < args.count; i += 2) pairs.push([textOf(args, i), textOf(args, i + 1)]);
  // The files that are being loaded must stay where they are.
  if (
    context.server.availability.isLoading &&
    pairs.some(([name]) => name.toLowerCase() === 'dir')
  ) {
    context.error(LOADING);
    return;
  }
  // Directives hold text. Decoding would change other bytes, and a changed password locks its clients out.
  const binary = pairs.find((_, i) => !isText(args, 3 + 2 * i));
  const { config } = context.server.ports;
  const isForCluster =
    pairs.length > 1 && pairs[0][0] === SCOPE && /^cluster(-only)?$/.test(pairs[0][1]);
  const stored = isForCluster ? storedSettings(context) : null;
  const names = pairs[0][1] === 'cluster-only' ? pairs.slice(1).map(([name]) => name) : [];
  const refusal = stored && (stored.refusal ?? stored.problemOf(names));
  if (refusal) {
    context.error(`ERR ${refusal}`);
    return;
  }
  if (stored !== null) pairs.shift();
  const outcome =
    binary === undefined
      ? (stored ?? config).set(pairs, context.session.isLocal)
      : ({ kind: 'failed', name: binary[0], reason: 'the value is not UTF-8 text' } as const);
  switch (outcome.kind) {
    case 'ok': {
      context.server.readSettings();
      if (pairs.some(([name]) => /^requirepass$/i.test(name))) awaitDefinitions(context, 'users');
      if (stored !== null) awaitSettings(context);
      const others = pairs.map(([name]) => name).filter((name) => !/^requirepass$/i.test(name));
      reply.simple(stored?.problemOf(others) ? PARTLY : 'OK');
      return;
    }
    case 'unknown':
      context.error(`ERR Unknown option or number of arguments for CONFIG SET - '${outcome.name}'`);
      return;
    case 'failed':
      context.error(
        `ERR CONFIG SET failed (possibly related to argument '${outcome.name}') - ${outcome.reason}`,
      );
  }
}

export function configRewriteCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  rewriteConfig(context, reply, false);
}

export function rewriteConfig(
  context: CommandContext,
  reply: ReplyWriter,
  withDefaults: boolean,
): void {
  const outcome = context.server.ports.config.rewrite(withDefaults);
  switch (outcome.kind) {
    case 'ok':
      reply.simple('OK');
      return;
    case 'noFile': {
      const unsaved = storedSettings(context)?.unsaved();
      const more = unsaved ? `, and the cluster has not stored ${unsaved.join(', ')}` : '';
      if (unsaved?.length === 0) reply.simple('OK');
      else context.error(`ERR The server is running without a config file${more}`);
      return;
    }
    case 'failed':
      context.error(`ERR Rewriting config file: ${outcome.reason}`);
  }
}

export function configResetstatCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  context.server.stats.reset();
  context.server.observer.restartSampling();
  context.server.slotStats?.reset();
  context.server.memory.resetCounts();
  context.server.ports.keyspace.resetCounts();
  context.server.outsideCounters.reset();
  context.server.ports.server.resetStats();
  context.server.ports.cluster?.resetStats?.();
  reply.simple('OK');
}
