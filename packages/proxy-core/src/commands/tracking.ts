// CLIENT TRACKING and its relatives, with the errors of Valkey. The proxy tracks the keys itself: see `pubsub/tracker.ts`.

import { type Arguments, latin1, type ReplyWriter } from '@slotmesh/resp';
import { integerAt, wordAt } from '../protocol/arguments.ts';
import { hasClient, Redirect } from '../pubsub/invalidations.ts';
import { Tracker, type TrackingMode } from '../pubsub/tracker.ts';
import type { Task } from '../runtime/task.ts';
import type { Client, CommandRules } from './rule.ts';

const SYNTAX_ERROR = 'ERR syntax error';
const OTHER_MODE =
  'before disabling tracking for this client, and then re-enabling it with a different mode.';
/** A new prefix is compared with all others of its client. */
const PREFIXES_MAX = 1024;
/** The heap for a prefix that no other client has, without its characters. */
const PREFIX_BYTES = 256;

export const TRACKING_RULES: CommandRules = {
  'client|tracking': { kind: 'local', waits: true, prepare, run: track },
  'client|caching': { kind: 'local', run: setCaching },
  'client|trackinginfo': { kind: 'local', run: describe },
  'client|getredir': {
    kind: 'local',
    run: (client, _args, reply) => reply.integer(redirectIdOf(client)),
  },
};

interface Request {
  readonly flags: Set<string>;
  readonly prefixes: string[];
  redirectId: number | null;
}

export function redirectIdOf({ tracker }: Client): number {
  return tracker === null ? -1 : (tracker.redirect?.id ?? 0);
}

function* prepare({ proxy, tracker }: Client, args: Arguments): Task<string | null> {
  const request = requestOf(args);
  if (typeof request === 'string') return request;
  if (request.redirectId !== null && !(yield* hasClient(proxy, request.redirectId))) {
    return 'ERR The client ID you want redirect to does not exist';
  }
  if (wordAt(args, 2) !== 'on') return wordAt(args, 2) === 'off' ? null : SYNTAX_ERROR;
  return (
    conflictOf(request, tracker?.mode) ??
    problemOfPrefixes(request.prefixes, tracker?.prefixes ?? []) ??
    (yield* proxy.tracking.feed.untilComplete())
  );
}

/** {@link prepare} has checked the arguments. */
function track(client: Client, args: Arguments, reply: ReplyWriter): void {
  const isOn = wordAt(args, 2) === 'on';
  if (!isOn) client.stopTracking();
  const problem = isOn ? turnOn(client, requestOf(args) as Request) : null;
  if (problem === null) reply.simple('OK');
  else reply.error(problem);
}

function turnOn(client: Client, { flags, prefixes, redirectId }: Request): string | null {
  const [mode = 'default'] = flags as Set<TrackingMode>;
  if (mode === 'bcast' && prefixes.length === 0 && !client.tracker?.hasPrefixOf(''))
    prefixes.push('');
  const bytes = prefixes.reduce((sum, { length }) => sum + PREFIX_BYTES + 2 * length, 0);
  const problem = client.memory.take(bytes, 'these prefixes');
  if (problem !== null) return problem;
  client.tracker ??= new Tracker(client.proxy.tracking, client, mode);
  const { tracker } = client;
  tracker.mode = mode;
  tracker.hasException = false;
  tracker.redirect = redirectId === null ? null : new Redirect(client.proxy, client, redirectId);
  tracker.addPrefixes(prefixes, bytes);
  return null;
}

/** The options, or the error. */
function requestOf(args: Arguments): Request | string {
  const request: Request = { flags: new Set(), prefixes: [], redirectId: null };
  for (let i = 3; i < args.count; i++) {
    const word = wordAt(args, i);
    if (/^(bcast|optin|optout|noloop)$/.test(word)) request.flags.add(word);
    else if (++i === args.count) return SYNTAX_ERROR;
    else if (word === 'prefix')
      request.prefixes.push(latin1(args.buffer, args.starts[i], args.ends[i]));
    else if (word !== 'redirect') return SYNTAX_ERROR;
    else if (request.redirectId !== null)
      return 'ERR A client can only redirect to a single other client';
    else {
      request.redirectId = integerAt(args, i);
      if (request.redirectId === null) return 'ERR value is not an integer or out of range';
    }
  }
  return request;
}

function conflictOf({ flags, prefixes }: Request, before: TrackingMode | undefined): string | null {
  const [isBroadcast, optsIn, optsOut] = ['bcast', 'optin', 'optout'].map((one) => flags.has(one));
  if (flags.has('noloop'))
    return 'ERR NOLOOP is not available through the proxy: nodes do not report which client has changed a key';
  if (!isBroadcast && prefixes.length > 0)
    return 'ERR PREFIX option requires BCAST mode to be enabled';
  if (before !== undefined && (before === 'bcast') !== isBroadcast)
    return `ERR You can't switch BCAST mode on/off ${OTHER_MODE}`;
  if (isBroadcast && (optsIn || optsOut))
    return 'ERR OPTIN and OPTOUT are not compatible with BCAST';
  if (optsIn && optsOut) return "ERR You can't specify both OPTIN mode and OPTOUT mode";
  const switches = (optsIn && before === 'optout') || (optsOut && before === 'optin');
  return switches ? `ERR You can't switch OPTIN/OPTOUT mode ${OTHER_MODE}` : null;
}

function problemOfPrefixes(added: readonly string[], existing: readonly string[]): string | null {
  if (added.length + existing.length > PREFIXES_MAX)
    return `ERR the proxy tracks up to ${PREFIXES_MAX} prefixes for a client`;
  for (const [i, prefix] of added.entries()) {
    const overlaps = (other: string): boolean =>
      other.startsWith(prefix) || prefix.startsWith(other);
    const old = existing.find(overlaps);
    const other = old ?? added.slice(i + 1).find(overlaps);
    if (other === undefined) continue;
    const kind = old === undefined ? 'another provided' : 'an existing';
    return `ERR Prefix '${prefix}' overlaps with ${kind} prefix '${other}'. Prefixes for a single client must not overlap.`;
  }
  return null;
}

function setCaching({ tracker }: Client, args: Arguments, reply: ReplyWriter): void {
  const word = wordAt(args, 2);
  const mode = word === 'yes' ? 'optin' : 'optout';
  if (tracker === null) {
    reply.error(
      'ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled',
    );
  } else if (word !== 'yes' && word !== 'no') reply.error(SYNTAX_ERROR);
  else if (tracker.mode !== mode) {
    reply.error(
      `ERR CLIENT CACHING ${word.toUpperCase()} is only valid when tracking is enabled in ${mode.toUpperCase()} mode.`,
    );
  } else {
    tracker.hasException = true;
    reply.simple('OK');
  }
}

function describe(client: Client, _args: Arguments, reply: ReplyWriter): void {
  const { tracker } = client;
  const flags = [tracker === null ? 'off' : 'on'];
  if (tracker !== null && tracker.mode !== 'default') flags.push(tracker.mode);
  if (tracker?.hasException) flags.push(tracker.mode === 'optin' ? 'caching-yes' : 'caching-no');
  if (tracker?.redirect?.isBroken) flags.push('broken_redirect');
  const prefixes = [...(tracker?.prefixes ?? [])].sort();
  reply.map(3);
  reply.text('flags');
  reply.set(flags.length);
  for (const flag of flags) reply.text(flag);
  reply.text('redirect');
  reply.integer(redirectIdOf(client));
  reply.text('prefixes');
  reply.array(prefixes.length);
  for (const prefix of prefixes) reply.latin1(prefix);
}
