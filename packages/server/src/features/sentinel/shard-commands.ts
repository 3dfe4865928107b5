// The commands of the Sentinel port that concern the shard: SENTINEL, ROLE and INFO.
//
// A node that cannot vouch for a primary has to make its clients ask the next Sentinel. Each question needs another answer for that:
//
//   get-master-addr-by-name   a closed connection. Predis takes null for final, and redis-rb 4 every error.
//   replicas                  the same, at a node that knows no shard.
//   masters                   the flag s_down. redis-py would raise an error without asking another Sentinel.
//   master                    an error, if this node hears no majority. After s_down node-redis asks the same Sentinel again.

import type { ReplyWriter } from '@slotmesh/resp';
import { NO_NODE } from '@slotmesh/topology';
import { ok, type Row } from './connection-commands.ts';
import type { SentinelParts } from './parts.ts';
import type { SentinelClient } from './sentinel-client.ts';
import {
  addressOf,
  type Fields,
  primaryFields,
  replicaFields,
  type Shown,
  sentinelFields,
} from './wording.ts';

export const NO_SINGLE_SHARD =
  'This node is in no single shard, so it names no primary. See CLUSTER SINGLE-SHARD';
const UNKNOWN_NAME = 'ERR No such master with that name';
const NOT_KNOWN = 'IDONTKNOW This node knows no serving primary. Ask another Sentinel';

export interface Question {
  readonly client: SentinelClient;
  readonly args: readonly string[];
  readonly parts: SentinelParts;
  /** Null unless the cluster is a single shard. */
  readonly shown: Shown | null;
}

/** Returns the error to answer, or null after it has written the reply. */
type Answer = (question: Question) => string | null;
type NamedAnswer = (shown: Shown, client: SentinelClient, parts: SentinelParts) => string | null;

/** The questions for the primary, with their older and their newer name. They wait during a failover. */
export const PRIMARY_QUESTIONS: ReadonlyMap<string, Row<Answer>> = new Map<string, Row<Answer>>([
  ['sentinel|get-master-addr-by-name', [orClose(primaryAddress), 1, 1]],
  ['sentinel|get-primary-addr-by-name', [orClose(primaryAddress), 1, 1]],
  ['sentinel|master', [named(primary), 1, 1]],
  ['sentinel|primary', [named(primary), 1, 1]],
  ['sentinel|masters', [primaries, 0, 0]],
  ['sentinel|primaries', [primaries, 0, 0]],
]);

export const SHARD_COMMANDS: ReadonlyMap<string, Row<Answer>> = new Map<string, Row<Answer>>([
  ...PRIMARY_QUESTIONS,
  ['sentinel|replicas', [orClose(named(replicas)), 1, 1]],
  ['sentinel|slaves', [orClose(named(replicas)), 1, 1]],
  ['sentinel|sentinels', [named(sentinels), 1, 1]],
  ['sentinel|ckquorum', [named(checkQuorum), 1, 1]],
  ['sentinel|failover', [named(failOver), 1, 1]],
  ['sentinel|myid', [myId, 0, 0]],
  ['sentinel|help', [help, 0, 0]],
  ['role', [role, 0, 0]],
  ['info', [info, 0, Number.POSITIVE_INFINITY]],
]);

/** Closes the connection instead of answering IDONTKNOW. */
function orClose(answer: Answer): Answer {
  return (question) => {
    const error = answer(question);
    if (error !== NOT_KNOWN) return error;
    question.client.session.closeAfterReply = true;
    return null;
  };
}

/** For a subcommand whose argument is the name of the primary. */
function named(answer: NamedAnswer): Answer {
  return ({ client, args, parts, shown }) => {
    if (shown === null) return withoutShard(parts);
    return args[0] === shown.name ? answer(shown, client, parts) : UNKNOWN_NAME;
  };
}

/** A node that has lost its folder learns of the shard, and then of its mode. */
function withoutShard({ cluster }: SentinelParts): string {
  const isNew = cluster.topology.ownerOf(0) === NO_NODE || cluster.automation?.notReadyReason;
  return isNew ? NOT_KNOWN : `ERR ${NO_SINGLE_SHARD}`;
}

function writeFields(reply: ReplyWriter, fields: Fields): null {
  reply.map(fields.length);
  for (const field of fields) for (const word of field) reply.text(String(word));
  return null;
}

function writeList(reply: ReplyWriter, list: readonly Fields[]): null {
  reply.array(list.length);
  for (const fields of list) writeFields(reply, fields);
  return null;
}

function writeTexts(reply: ReplyWriter, texts: readonly string[]): null {
  reply.array(texts.length);
  for (const text of texts) reply.text(text);
  return null;
}

function primaryAddress({ client: { reply }, args, parts, shown }: Question): string | null {
  if (shown === null) return withoutShard(parts);
  if (args[0] === shown.name && shown.isServing) {
    return writeTexts(reply, [shown.hostOf(shown.primary), String(shown.primary.port)]);
  }
  // If a majority has lost the primary, no Sentinel knows better. Predis would drop each that closes the connection.
  const { primary, heardCount, quorum } = shown;
  const isInformed = heardCount >= quorum && primary.report !== null && !primary.isSelf;
  if (args[0] === shown.name && !isInformed) return NOT_KNOWN;
  reply.nullArray();
  return null;
}

function primary(shown: Shown, { reply }: SentinelClient): string | null {
  if (shown.isServing || shown.heardCount >= shown.quorum) {
    return writeFields(reply, primaryFields(shown));
  }
  return 'NOQUORUM This node hears neither a serving primary nor a majority. Ask another Sentinel';
}

function primaries({ client, shown }: Question): null {
  return writeList(client.reply, shown === null ? [] : [primaryFields(shown)]);
}

function replicas(shown: Shown, { reply }: SentinelClient): null {
  const announced = shown.replicas.filter(({ report }) => report?.isAnnounced !== false);
  return writeList(
    reply,
    announced.map((replica) => replicaFields(shown, replica)),
  );
}

function sentinels(shown: Shown, { reply }: SentinelClient): null {
  return writeList(
    reply,
    shown.sentinels.map((sentinel) => sentinelFields(shown, sentinel)),
  );
}

function checkQuorum(shown: Shown, { reply }: SentinelClient, parts: SentinelParts): string | null {
  const usable = `${shown.heardCount} usable Sentinels.`;
  if (!parts.cluster.core.reliesOnKeepers) {
    return `NOQUORUM ${usable} A single shard fails over only with durable writes`;
  }
  if (shown.heardCount < shown.quorum) {
    return `NOQUORUM ${usable} Not enough available Sentinels to reach the majority and authorize a failover`;
  }
  reply.simple(`OK ${usable} Quorum and failover authorization can be reached`);
  return null;
}

/** A manual failover, which loses no write. A replica takes over itself, and a primary asks its best replica. */
function failOver(shown: Shown, client: SentinelClient, parts: SentinelParts): string | null {
  const { cluster, server, log } = parts;
  if (!server.processor.logins.mayRun(...client.login, ['CLUSTER', 'FAILOVER'])) {
    return client.session.authenticated
      ? 'NOPERM SENTINEL FAILOVER needs a user who may run CLUSTER FAILOVER'
      : 'NOAUTH Authentication required.';
  }
  const { core } = cluster;
  if (core.isTakingOver || core.seeksSuccessor) return 'INPROG Failover already in progress';
  const hasReplica = shown.replicas.some((one) => one.isHeard && one.report?.state === 'replica');
  const noReplica = 'NOGOODSLAVE No suitable replica to promote';
  if (!shown.isServing || !hasReplica) return noReplica;
  const { isSelf } = shown.primary;
  const outcome = cluster.execute(
    isSelf ? { kind: 'seekSuccessor', isWanted: true } : { kind: 'failover', mode: 'graceful' },
  );
  if (!outcome.ok) return outcome.text;
  if (isSelf && !core.seeksSuccessor) return noReplica;
  log.notice(`Failover requested by SENTINEL FAILOVER from ${client.session.address}`);
  return ok(client);
}

function myId({ client, parts }: Question): null {
  const { topology } = parts.cluster;
  client.reply.text(topology.idOf(topology.self));
  return null;
}

function help({ client }: Question): null {
  const lines = [...SHARD_COMMANDS]
    .filter(([name]) => name.startsWith('sentinel|'))
    .map(([name, [, least]]) => `${name.split('|')[1].toUpperCase()}${' <name>'.repeat(least)}`);
  return writeTexts(client.reply, ['SENTINEL <subcommand> [<name>]. Subcommands are:', ...lines]);
}

function role({ client: { reply }, shown }: Question): null {
  reply.array(2);
  reply.text('sentinel');
  return writeTexts(reply, shown === null ? [] : [shown.name]);
}

/** It needs no login, so it says nothing about the process or the data. */
function info({ client, args, parts, shown }: Question): null {
  const { cluster, server } = parts;
  const sections = {
    Server: [
      `redis_version:${server.processor.announcedVersion}`,
      ...['server_name:slotmesh', 'redis_mode:sentinel', 'server_mode:sentinel'],
      `run_id:${cluster.runId}`,
      `tcp_port:${server.config.number('slotmesh-sentinel-port')}`,
    ],
    Clients: [`connected_clients:${cluster.sentinel?.listener.clientCount}`],
    Sentinel: [
      `sentinel_masters:${Number(shown !== null)}`,
      ...['sentinel_tilt:0', 'sentinel_running_scripts:0', 'sentinel_scripts_queue_length:0'],
      ...(shown === null ? [] : [primaryLine(shown)]),
    ],
  };
  const wanted = args.map((name) => name.toLowerCase());
  const wantsAll =
    wanted.length === 0 || wanted.some((one) => /^(all|default|everything)$/.test(one));
  const texts = Object.entries(sections)
    .filter(([title]) => wantsAll || wanted.includes(title.toLowerCase()))
    .map(([title, lines]) => `# ${title}\r\n${lines.join('\r\n')}\r\n`);
  if (texts.length === 0) client.reply.text('');
  else client.reply.verbatim('txt', texts.join('\r\n'));
  return null;
}

function primaryLine(shown: Shown): string {
  return (
    `master0:name=${shown.name},status=${shown.isServing ? 'ok' : 'sdown'},` +
    `address=${addressOf(shown, shown.primary)},slaves=${shown.replicas.length},` +
    `sentinels=${shown.sentinels.length + 1}`
  );
}
