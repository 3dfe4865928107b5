// Grows the scenes that the fuzzer plays: a few clients that send commands, right and wrong ones, and misbehave. A scene
// depends on its seed alone.

import { growCommand, numbersFrom } from '../../../packages/commands/test/support/corpus.ts';
import type { ConnectionVerb, Step, Words } from '../../../scripts/testing/scenes/language.ts';
import { growFromTable } from './grow-from-table.ts';
import { KNOWN_DIFFERENCES, sends } from './known-differences.ts';

type Below = (limit: number) => number;

export const CLIENTS = 3;
const STEPS_MIN = 3;
const STEPS_SPAN = 7;

/** What changes the state of a connection, or of another one. Client ids are ID0 to ID2. */
const STATES: readonly string[] = [
  'MULTI', 'MULTI', 'MULTI', 'EXEC', 'EXEC', 'EXEC', 'DISCARD', 'WATCH k1', 'WATCH k1 k2', 'UNWATCH', 'SET k1 1', 'GET k1', 'DEL k1 k2',
  'HELLO 3', 'HELLO 3', 'HELLO 2', 'RESET', 'QUIT', 'SELECT 1', 'SELECT 0', 'PING', 'PING x', 'ECHO x',
  'SUBSCRIBE a', 'SUBSCRIBE a b', 'UNSUBSCRIBE', 'UNSUBSCRIBE a', 'PSUBSCRIBE a*', 'PUNSUBSCRIBE', 'PUNSUBSCRIBE a*', 'SSUBSCRIBE a',
  'SUNSUBSCRIBE', 'SUNSUBSCRIBE b', 'PUBLISH a m', 'PUBLISH a m', 'SPUBLISH a m', 'PUBSUB NUMPAT', 'PUBSUB NUMSUB a b', 'PUBSUB SHARDNUMSUB a',
  'MONITOR', 'CLIENT REPLY OFF', 'CLIENT REPLY ON', 'CLIENT REPLY SKIP', 'CLIENT REPLY SKIP', 'CLIENT ID', 'CLIENT INFO', 'CLIENT LIST',
  'CLIENT LIST ID ID0 ID1', 'CLIENT KILL ID ID0', 'CLIENT KILL ID ID1', 'CLIENT KILL ID ID2 SKIPME no', 'CLIENT UNBLOCK ID0',
  'CLIENT UNBLOCK ID1 ERROR', 'CLIENT UNBLOCK ID2 TIMEOUT', 'CLIENT PAUSE 100000 WRITE', 'CLIENT UNPAUSE', 'CLIENT SETNAME n',
  'CLIENT TRACKING ON', 'CLIENT TRACKING ON', 'CLIENT TRACKING ON NOLOOP', 'CLIENT TRACKING ON OPTIN', 'CLIENT TRACKING ON OPTOUT',
  'CLIENT TRACKING ON BCAST', 'CLIENT TRACKING ON BCAST PREFIX k', 'CLIENT TRACKING ON REDIRECT ID1', 'CLIENT TRACKING ON REDIRECT ID0 BCAST',
  'CLIENT TRACKING OFF', 'CLIENT TRACKINGINFO', 'CLIENT GETREDIR', 'CLIENT CACHING YES', 'CLIENT CACHING NO', 'CLIENT NO-EVICT ON',
  'WAIT 1 0', 'WAIT 1 0', 'WAIT 0 0', 'WAIT 0 10', 'FLUSHALL', 'FLUSHDB', 'SWAPDB 0 1', 'SET k1 v EX 1000', 'MGET k1 k2', 'INCR n',
  'SUBSCRIBE __redis__:invalidate', 'INFO clients',
  'DEL k1', 'DEL k2', 'RPUSH k1 a b', 'RPUSH k2 a b c', 'LPUSH k1 x', 'LPUSH k2 y', 'LPOP k1', 'LMOVE k1 k2 LEFT LEFT', 'RENAME k1 k2',
  'BLPOP k1 0', 'BLPOP k2 0', 'BRPOP k2 k1 0', 'BLMOVE k1 k2 LEFT RIGHT 0', 'BRPOPLPUSH k2 k1 0', 'BLMPOP 0 2 k1 k2 RIGHT COUNT 2',
  'ZADD k1 0.1 a 1e21 b', 'ZINCRBY k1 0.2 a', 'BZPOPMIN k1 k2 0', 'BZMPOP 0 1 k1 MAX', 'SADD k2 b a 3', 'SMEMBERS k2', 'OBJECT ENCODING k2',
  'XADD k1 1-* f v', 'XGROUP CREATE k1 g 0 MKSTREAM', 'XGROUP DESTROY k1 g', 'XREAD BLOCK 0 STREAMS k1 $', 'XREAD BLOCK 0 STREAMS k1 +',
  'XREADGROUP GROUP g c BLOCK 0 STREAMS k1 >', 'HSETEX k2 EX 1000 FIELDS 1 f v', 'HTTL k2 FIELDS 1 f', 'HSCAN k2 0 NOVALUES',
  'SET k1 2 IFEQ 1', 'DELIFEQ k1 1', 'CLIENT CAPA redirect', 'CLIENT LIST NOT-ID ID0 DB 1', 'CLIENT KILL NAME n', 'CLIENT NO-TOUCH ON',
  "EVAL return(server.call('BLPOP',KEYS[1],0)) 1 k1", "EVAL return(redis.call('INCR',KEYS[1])) 1 k1", "EVAL return(redis.pcall('GET','k2')) 0",
  'ACL SETUSER u on nopass ~k1 &a +@all', 'ACL SETUSER u on nopass %R~k* +@all -@dangerous', 'ACL SETUSER u resetkeys resetchannels',
  'ACL SETUSER u (~k2 +@list)', 'ACL SETUSER u -@write', 'HELLO 2 AUTH u p', 'HELLO 3 AUTH u p', 'ACL WHOAMI',
]; // biome-ignore format: a table

/** Bytes that are no commands, or commands as people type them. */
const RAW: readonly string[] = [
  'PING\r\n', 'SET k1 inline\r\n', 'GET k1\n', '\r\n', '\r\n\r\nPING\r\n', '   \r\n', 'SET k1 "a b"\r\nGET k1\r\n', "SET k1 'a\\'b'\r\n",
  'SET k1 "\\x41\\n"\r\nGET k1\r\n', 'SET k1 "open\r\n', 'GET "k1"x\r\n', '*0\r\n', '*-1\r\n', '*1\r\n$4\r\nPING\r\n*0\r\nPING\r\n', '*1\r\n:3\r\n',
  '*x\r\n', '*1\r\n$x\r\n', '*1\r\n$-1\r\n', '*1048577\r\n', '*1\r\n$536870913\r\n', '*2\r\n$3\r\nGET\r\n$2\r\nk1', '*2\r\n$3\r\nGET\r\n$2',
  '*3\r\n$3\r\nSET\r\n$2\r\nk1\r\n$100\r\nabc', '*', '$', 'PING', '*1\r\n$4\r\nPINGxx', '*+1\r\n$4\r\nPING\r\n', '*1\r\n$04\r\nPING\r\n',
  'GET / HTTP/1.1\r\nHost: x\r\n\r\n', 'POST / HTTP/1.1\r\n\r\nSET k1 web\r\n', 'Host: x\r\nSET k1 web\r\n', 'host: x\r\nPING\r\n', 'post\r\nPING\r\n',
  '\x00\x01\x02\r\n', '\xfd\xfe\r\nPING\r\n', 'PING \x00\r\n', '\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03\r\n', 'set k1 a\tb\r\n', '\tPING\t\r\n',
]; // biome-ignore format: a table

const LEAVING: readonly ConnectionVerb[] = ['close', 'reset', 'half-close'];

/** The scene of a seed. */
export function growScene(seed: number): Step[] {
  // Seeds that follow each other would begin alike.
  const below = numbersFrom(Math.imul(seed + 1, 0x9e3779b1) ^ 0x5bd1e995);
  below(2);
  for (;;) {
    const steps = growSteps(below);
    if (mayRunAnother(steps)) continue;
    if (!KNOWN_DIFFERENCES.some(({ applies }) => applies(steps))) return steps;
  }
}

/**
 * What follows half a command may be read as a command of its own. SYNC, from FLUSHALL, would begin a replication. COMMAND, and SCARD at
 * the end of DISCARD, show that the servers have different commands.
 */
function mayRunAnother(steps: readonly Step[]): boolean {
  const hasHalves = steps.some(({ verb }) => verb === 'raw' || verb === 'cut');
  return hasHalves && sends(steps, /\b(sync|command|discard)\b/);
}

function growSteps(below: Below): Step[] {
  const steps: Step[] = [];
  const gone = new Set<number>();
  for (let left = STEPS_MIN + below(STEPS_SPAN); left > 0 && gone.size < CLIENTS; left--) {
    const client = below(CLIENTS);
    if (gone.has(client)) continue;
    const step = growStep(client, below);
    steps.push(step);
    if (LEAVING.includes(step.verb as ConnectionVerb)) gone.add(client);
  }
  return steps;
}

function growStep(client: number, below: Below): Step {
  const chance = below(100);
  if (chance < 8) return { client, verb: LEAVING[below(LEAVING.length)] };
  if (chance < 13) return { client, verb: 'raw', text: RAW[below(RAW.length)] };
  const commands = growCommands(below);
  if (chance < 17) return { client, verb: 'cut', bytes: 1 + below(60), commands };
  if (chance < 20) {
    const first = 1 + below(30);
    return { client, verb: 'pieces', ends: [first, first + 1 + below(30)], commands };
  }
  return { client, verb: 'send', commands };
}

function growCommands(below: Below): Words[] {
  const commands: Words[] = [];
  for (let left = 1 + below(5); left > 0; left--) {
    const kind = below(10);
    const command =
      kind < 6
        ? STATES[below(STATES.length)].split(' ')
        : kind < 8
          ? playable(growCommand(below))
          : growFromTable(below);
    if (command !== null) commands.push(playableMigrate(command));
  }
  return commands.length > 0 ? commands : [['PING']];
}

/**
 * MIGRATE connects to a closed port of this machine, because Valkey takes whatever answers elsewhere for a confirmation. It has a
 * second for it: which step a shorter time ends is chance.
 */
function playableMigrate(command: string[]): string[] {
  if (command.length < 6 || command[0].toLowerCase() !== 'migrate') return command;
  const [name, , , key, database, timeout, ...options] = command;
  const time = /^\d+$/.test(timeout) ? '1000' : timeout;
  return [name, '127.0.0.1', '1', key, database, time, ...options];
}

/** Null for commands whose replies have an order of the server's own, and for what resets the figures that are compared. */
function playable(command: string[] | null): string[] | null {
  const isLeftOut = /^(scan|keys|randomkey|command|shutdown|config resetstat)\b/i;
  return command === null || isLeftOut.test(command.join(' ')) ? null : command;
}
