// CLIENT TRACKING and what belongs to it: whose reads are remembered, and who is told of changes.

import { TextSet } from '@slotmesh/machine/internal';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord, latin1Of } from '../../bytes/bytes.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../data/errors.ts';
import type { CommandContext } from '../../engine/context.ts';
import { prefixBytes } from '../../sessions/prefixes.ts';
import type { TrackingOptions, TrackingState } from '../../sessions/tracking-state.ts';

const OTHER_MODE =
  'before disabling tracking for this client, and then re-enabling it with a different mode.';

interface TrackingRequest extends TrackingOptions {
  readonly prefixes: readonly string[];
}

export function clientTrackingCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const { session } = context;
  const { tracking, keyEvents, clientBudget } = context.server;
  const refusal = clientBudget.refusal(session, bytesOfPrefixes(args), 'these prefixes');
  if (refusal !== null) {
    context.error(refusal);
    return;
  }
  const request = requestOf(context, args);
  if (request === null) return;
  if (isWord(args, 2, 'ON')) {
    const problem =
      conflictOf(request, session.tracking) ?? prefixConflictOf(request, session.tracking);
    if (problem !== null) {
      context.error(problem);
      return;
    }
    const { prefixes, ...options } = request;
    tracking.turnOn(session, options, prefixes);
  } else if (isWord(args, 2, 'OFF')) {
    tracking.turnOff(session);
  } else {
    context.error(SYNTAX_ERROR);
    return;
  }
  clientBudget.count(session);
  keyEvents.update();
  reply.simple('OK');
}

function bytesOfPrefixes(args: Arguments): number {
  let bytes = 0;
  for (let i = 3; i + 1 < args.count; i++) {
    if (isWord(args, i, 'PREFIX')) bytes += prefixBytes(args.ends[++i] - args.starts[i]);
  }
  return bytes;
}

/** Null: the client has been told what is wrong. */
function requestOf(context: CommandContext, args: Arguments): TrackingRequest | null {
  const request = {
    broadcast: false,
    optIn: false,
    optOut: false,
    noLoop: false,
    redirectId: 0,
    prefixes: [] as string[],
  };
  for (let i = 3; i < args.count; i++) {
    const hasMore = i + 1 < args.count;
    if (isWord(args, i, 'REDIRECT') && hasMore) {
      if (request.redirectId !== 0) {
        context.error('ERR A client can only redirect to a single other client');
        return null;
      }
      const id = redirectionOf(context, args, ++i);
      if (id === null) return null;
      request.redirectId = id;
    } else if (isWord(args, i, 'PREFIX') && hasMore) request.prefixes.push(latin1Of(args, ++i));
    else if (isWord(args, i, 'BCAST')) request.broadcast = true;
    else if (isWord(args, i, 'OPTIN')) request.optIn = true;
    else if (isWord(args, i, 'OPTOUT')) request.optOut = true;
    else if (isWord(args, i, 'NOLOOP')) request.noLoop = true;
    else {
      context.error(SYNTAX_ERROR);
      return null;
    }
  }
  return request;
}

function redirectionOf(context: CommandContext, args: Arguments, i: number): number | null {
  const id = integerOf(args, i);
  if (id === null) {
    context.error(NOT_AN_INTEGER);
    return null;
  }
  if (context.server.clients.get(Number(id)) === undefined) {
    context.error('ERR The client ID you want redirect to does not exist');
    return null;
  }
  return Number(id);
}

/** What does not go together, or not with the mode that the client is in; null = nothing. */
function conflictOf(request: TrackingRequest, before: TrackingState | null): string | null {
  const { broadcast, optIn, optOut, prefixes } = request;
  if (!broadcast && prefixes.length > 0) {
    return 'ERR PREFIX option requires BCAST mode to be enabled';
  }
  if (before !== null && before.options.broadcast !== broadcast) {
    return `ERR You can't switch BCAST mode on/off ${OTHER_MODE}`;
  }
  if (broadcast && (optIn || optOut)) return 'ERR OPTIN and OPTOUT are not compatible with BCAST';
  if (optIn && optOut) return "ERR You can't specify both OPTIN mode and OPTOUT mode";
  if (before !== null && ((optIn && before.options.optOut) || (optOut && before.options.optIn))) {
    return `ERR You can't switch OPTIN/OPTOUT mode ${OTHER_MODE}`;
  }
  return null;
}

/** No key may have two prefixes of one client, or it would hear of it twice. */
function prefixConflictOf(
  { broadcast, prefixes }: TrackingRequest,
  before: TrackingState | null,
): string | null {
  if (!broadcast) return null;
  const overlapping = overlappingPrefixes([...prefixes]);
  const first = prefixes.findIndex(
    (prefix) => overlapping.has(prefix) || before?.prefixes.overlapping(prefix) !== undefined,
  );
  if (first < 0) return null;
  const prefix = prefixes[first];
  const overlaps = (other: string): boolean => other.startsWith(prefix) || prefix.startsWith(other);
  const old = before?.prefixes.overlapping(prefix);
  const other =
    old === undefined
      ? `another provided prefix '${prefixes.slice(first + 1).find(overlaps)}'`
      : `an existing prefix '${old}'`;
  return `ERR Prefix '${prefix}' overlaps with ${other}. Prefixes for a single client must not overlap.`;
}

/** Those that begin another one or begin with another one. In sorted order, a prefix is directly followed by all that begin with it. */
function overlappingPrefixes(prefixes: string[]): TextSet {
  const overlapping = new TextSet();
  let shortest: string | null = null;
  for (const prefix of prefixes.sort()) {
    if (shortest !== null && prefix.startsWith(shortest)) overlapping.add(shortest).add(prefix);
    else shortest = prefix;
  }
  return overlapping;
}

export function clientCachingCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const { tracking } = context.session;
  if (tracking === null) {
    context.error(
      'ERR CLIENT CACHING can be called only when the client is in tracking mode ' +
        'with OPTIN or OPTOUT mode enabled',
    );
  } else if (isWord(args, 2, 'YES')) {
    if (!tracking.options.optIn) {
      context.error('ERR CLIENT CACHING YES is only valid when tracking is enabled in OPTIN mode.');
      return;
    }
    tracking.caching = 'yes';
    reply.simple('OK');
  } else if (isWord(args, 2, 'NO')) {
    if (!tracking.options.optOut) {
      context.error('ERR CLIENT CACHING NO is only valid when tracking is enabled in OPTOUT mode.');
      return;
    }
    tracking.caching = 'no';
    reply.simple('OK');
  } else {
    context.error(SYNTAX_ERROR);
  }
}

export function clientGetredirCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  reply.integer(context.session.tracking?.options.redirectId ?? -1);
}

export function clientTrackinginfoCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  const { tracking } = context.session;
  const flags = tracking === null ? ['off'] : flagsOf(tracking);
  const prefixes = tracking?.prefixes ?? new Set<string>();
  reply.map(3);
  reply.text('flags');
  reply.set(flags.length);
  for (const flag of flags) reply.text(flag);
  reply.text('redirect');
  reply.integer(tracking?.options.redirectId ?? -1);
  reply.text('prefixes');
  reply.array(prefixes.size);
  for (const prefix of prefixes) reply.latin1(prefix);
}

function flagsOf({ options, caching, redirectBroken }: TrackingState): string[] {
  const flags: readonly (readonly [name: string, isSet: boolean])[] = [
    ['on', true],
    ['bcast', options.broadcast],
    ['optin', options.optIn],
    ['caching-yes', options.optIn && caching === 'yes'],
    ['optout', options.optOut],
    ['caching-no', options.optOut && caching === 'no'],
    ['noloop', options.noLoop],
    ['broken_redirect', redirectBroken],
  ];
  return flags.filter(([, isSet]) => isSet).map(([name]) => name);
}
