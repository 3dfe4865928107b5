// DEBUG: hooks for tests, ours and those of the real servers, closed unless `enable-debug-command` opens them.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { NO_NODE } from '@slotmesh/topology';
import { integerOf, isWord, latin1Of, printedOf } from '../../bytes/bytes.ts';
import { countAt, patternAt } from '../../data/argument-readers.ts';
import { NOT_AN_INTEGER } from '../../data/errors.ts';
import type { CommandContext } from '../../engine/context.ts';
import { writeHelp } from '../../engine/help.ts';
import { scriptsOf } from '../../scripting/scripts.ts';
import { debugSlotMigration } from '../cluster/slot-migrations.ts';
import { answerWhenDone } from '../replication/persistence.ts';
import { rewriteConfig } from './config.ts';
import { debugDigest, debugDigestValue, debugObject, debugPopulate } from './debug-data.ts';
import { debugProtocol } from './debug-protocol.ts';
import { debugLoadaof, debugReload } from './debug-reload.ts';

const NOT_CLUSTER = 'ERR Debug option only available for cluster mode enabled setup!';
const UTF8 = new TextDecoder();
/** A shutdown waits for the delayed write. */
const WRITE_DELAY_MS_MAX = 60_000;
const ANY = Number.POSITIVE_INFINITY;

type Subcommand = (context: CommandContext, args: Arguments, reply: ReplyWriter) => void;

interface DebugRow {
  readonly name: string;
  /** How many arguments follow the subcommand, at least and at most. */
  readonly least: number;
  readonly most: number;
  readonly usage: string;
  readonly summary: string;
  readonly run: Subcommand;
}

function ok(_context: CommandContext, _args: Arguments, reply: ReplyWriter): void {
  reply.simple('OK');
}

function changeId(context: CommandContext, _args: Arguments, reply: ReplyWriter): void {
  context.server.replication?.changeId();
  reply.simple('OK');
}

function allowInspection(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  scriptsOf(context.server).runner.calls.allowsInspection = latin1Of(args, 2) !== '0';
  reply.simple('OK');
}

/** Subcommands in the order of HELP. */
const SUBCOMMANDS: readonly DebugRow[] = [
  row('AOF-FLUSH-SLEEP', 1, 1, '<microseconds>', 'Delays each write to the append-only file.', delayWrites),
  row('CHANGE-REPL-ID', 0, 0, '', 'Takes a new replication ID, so that no replica can go on.', changeId),
  row('CLIENT-ENFORCE-REPLY-LIST', 1, 1, '<0|1>', 'Does nothing: a client has one buffer for replies.', ok),
  row('CLOSE-CLUSTER-LINK-ON-PACKET-DROP', 1, 1, '<0|1>',
    'Closes the link of a cluster packet that the filter drops.', closeOnDrop),
  row('CLUSTERLINK', 3, 3, 'KILL <to|from|all> <node-id>',
    'Closes the cluster bus connections to a node, from it, or both.', killLinks),
  row('CONFIG-REWRITE-FORCE-ALL', 0, 0, '', 'As CONFIG REWRITE, but also writes the defaults.',
    (context, _args, reply) => rewriteConfig(context, reply, true)),
  row('CRASH-AND-RECOVER', 0, 1, '[<milliseconds>]', 'Ends the server without saving, and starts it again after a delay.',
    restart(false)),
  row('DICT-RESIZING', 1, 1, '<0|1>', 'Does nothing: no table is resized at once.', ok),
  row('DIGEST', 0, 0, '', 'Prints a digest of all data.', (context, _args, reply) =>
    debugDigest(context, reply)),
  row('DIGEST-VALUE', 0, ANY, '<key> [<key> ...]', 'Prints the digests of values.', debugDigestValue),
  row('DISABLE-CLUSTER-RANDOM-PING', 1, 1, '<0|1>', 'Stops or starts pinging a random node each second.',
    clusterOption('noRandomPing')),
  row('DISABLE-CLUSTER-RECONNECTION', 1, 1, '<0|1>', 'Stops or starts opening cluster bus connections.',
    clusterOption('noReconnection')),
  row('DROP-CLUSTER-PACKET-FILTER', 1, 1, '<packet-type>',
    'Drops the cluster packets of one type: -1 for none, -2 for all.', dropPackets),
  row('ERROR', 1, 1, '<message>', 'Answers with an error.', (context, args) =>
    context.error(latin1Of(args, 2))),
  row('JMAP', 0, 0, '', 'Does nothing: there is no Java here.', ok),
  row('LOADAOF', 0, 0, '', 'Replaces all data by those of the append-only file.', debugLoadaof),
  row('LOG', 1, 1, '<message>', 'Writes a message to the log.', log),
  row('OBJECT', 1, 1, '<key>', 'Tells how a value is stored.', debugObject),
  row('PAUSE-CRON', 1, 1, '<0|1>', 'Stops or resumes the periodic work, such as timeouts and expiry.', pauseTimers),
  row('POPULATE', 1, 3, '<count> [<prefix>] [<size>]', 'Creates keys.', debugPopulate),
  row('PROTOCOL', 1, 1, '<type>', 'Answers with a value of a type.', debugProtocol),
  row('QUICKLIST-PACKED-THRESHOLD', 1, 1, '<size>', 'Does nothing: lists have nodes of their own sizes.', ok),
  row('RELOAD', 0, ANY, '[NOSAVE] [NOFLUSH] [MERGE]', 'Writes all data as an RDB file in memory and loads it. NOSAVE loads the data file instead.',
    debugReload),
  row('REPLYBUFFER', 2, 2, '<PEAK-RESET-TIME|RESIZING> <value>',
    'Does nothing: reply buffers are sized by what they hold.', replyBuffer),
  row('RESTART', 0, 1, '[<milliseconds>]', 'Rewrites the configuration file, shuts down, and starts again after a delay.',
    restart(true)),
  row('SET-ACTIVE-EXPIRE', 1, 1, '<0|1>', 'Stops or starts deleting keys that have expired.',
    setActiveExpire),
  row('SET-DISABLE-DENY-SCRIPTS', 1, 1, '<0|1>', 'Lets scripts call DEBUG, CLIENT LIST and CLIENT INFO.',
    allowInspection),
  row('SET-SKIP-CHECKSUM-VALIDATION', 1, 1, '<0|1>', 'Lets RESTORE take payloads whose checksum is zero.',
    setChecksumOptional),
  row('SLEEP', 1, 1, '<seconds>', 'Stops the server for a time, which may have decimals.', sleep),
  row('SLOTMIGRATION', 2, 2, '<PREVENT-PAUSE|PREVENT-FAILOVER> <0|1>',
    'Stops atomic migrations from this node before they hold writes back, or before the target takes the slots.', debugSlotMigration),
  row('STRINGMATCH-LEN', 2, 2, '<text> <pattern>', 'Tells whether a pattern matches: 1 or 0.', match),
]; // biome-ignore format: a table

function row(
  name: string,
  least: number,
  most: number,
  usage: string,
  summary: string,
  run: Subcommand,
): DebugRow {
  return { name, least, most, usage, summary, run };
}

export function debugCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  if (isWord(args, 1, 'HELP') && args.count === 2) {
    const lines = SUBCOMMANDS.flatMap(({ name, usage, summary }) => [
      `${name} ${usage}`.trimEnd(),
      `    ${summary}`,
    ]);
    writeHelp(reply, 'debug', lines);
    return;
  }
  const more = args.count - 2;
  const found = SUBCOMMANDS.find(
    ({ name, least, most }) => isWord(args, 1, name) && more >= least && more <= most,
  );
  if (found === undefined) context.subcommandError(printedOf(args, 1, 128));
  else found.run(context, args, reply);
}

function sleep(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  context.server.ports.debug.sleep(secondsOf(args, 2));
  reply.simple('OK');
}

/** The client waits, and gets a reply only if the restart fails. */
function restart(isOrderly: boolean): Subcommand {
  return (context, args) => {
    const { debug } = context.server.ports;
    const delayMs = args.count > 2 ? integerOf(args, 2) : 0;
    if (delayMs === null) context.error(NOT_AN_INTEGER);
    else if (context.isInner) context.error('ERR a restart is not allowed inside a transaction');
    else {
      answerWhenDone(context, (done) => {
        const failed = (): void => done('ERR failed to restart the server. Check server logs.');
        if (debug.restart === undefined) failed();
        else debug.restart(isOrderly, Math.max(0, Number(delayMs)), failed);
      });
    }
  };
}

function delayWrites(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const delayUs = countAt(context, args, 2, 0, 'ERR value is out of range, must be positive');
  if (delayUs === null) return;
  context.server.appendOnly?.delayWrites?.(Math.min(Number(delayUs) / 1000, WRITE_DELAY_MS_MAX));
  reply.simple('OK');
}

function log(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  context.server.ports.debug.log(UTF8.decode(args.buffer.subarray(args.starts[2], args.ends[2])));
  reply.simple('OK');
}

function closeOnDrop(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  context.server.ports.cluster?.closeLinkOnPacketDrop(isOn(args, 2));
  reply.simple('OK');
}

function clusterOption(name: 'noReconnection' | 'noRandomPing'): Subcommand {
  return (context, args, reply) => {
    context.server.ports.cluster?.setDebugOption?.(name, isOn(args, 2));
    reply.simple('OK');
  };
}

function setActiveExpire(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  context.server.dataset.activeExpire = isOn(args, 2);
  reply.simple('OK');
}

function pauseTimers(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  context.server.ports.debug.pauseTimers?.(isOn(args, 2));
  reply.simple('OK');
}

function setChecksumOptional(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  context.server.dataset.isChecksumOptional = isOn(args, 2);
  reply.simple('OK');
}

function replyBuffer(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  if (isWord(args, 2, 'PEAK-RESET-TIME') || isWord(args, 2, 'RESIZING')) reply.simple('OK');
  else context.subcommandError(printedOf(args, 1, 128));
}

function match(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const pattern = patternAt(context, args, 3);
  if (pattern === null) return;
  const text = args.buffer.subarray(args.starts[2], args.ends[2]);
  reply.integer(pattern.matches(text) ? 1 : 0);
}

/** As the C library reads it: what is no number is 0. */
function secondsOf(args: Arguments, i: number): number {
  const seconds = Number(latin1Of(args, i));
  return Number.isFinite(seconds) && seconds > 0 ? seconds : 0;
}

function isOn(args: Arguments, i: number): boolean {
  const value = integerOf(args, i);
  return value !== null && value !== 0;
}

function dropPackets(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const type = integerOf(args, 2);
  if (type === null) {
    context.error(NOT_AN_INTEGER);
    return;
  }
  context.server.ports.cluster?.dropPackets(Number(type));
  reply.simple('OK');
}

function killLinks(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const { cluster } = context.server.ports;
  if (!isWord(args, 2, 'KILL')) {
    context.subcommandError(printedOf(args, 1, 128));
    return;
  }
  if (cluster === null) {
    context.error(NOT_CLUSTER);
    return;
  }
  const node = cluster.topology.find(latin1Of(args, 4));
  if (node === NO_NODE) {
    context.error(`ERR Unknown node ${printedOf(args, 4)}`);
    return;
  }
  if (node === cluster.topology.self) {
    context.error('ERR Cannot free cluster link(s) to myself');
    return;
  }
  const direction = (['to', 'from', 'all'] as const).find((word) =>
    isWord(args, 3, word.toUpperCase()),
  );
  if (direction === undefined) {
    context.error(`ERR Unknown direction ${printedOf(args, 3)}`);
    return;
  }
  cluster.killLinks(direction, node);
  reply.simple('OK');
}
