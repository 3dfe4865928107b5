// Runs the common commands once on a scratch keyspace, when a node becomes busy.
//
// V8 compiles a function at its first call, and optimizes it for the branches that it has seen. So after a bulk load, the first scripts,
// sorted sets and streams would meet hundreds of functions without code, and would discard the optimized code of the hot path. All clients
// would wait for that at once. The rehearsal spreads that work over a second, and shares no state with the server.

import { Session } from '@slotmesh/commands';
import { CommandProcessor, type Ports } from '@slotmesh/commands/internal';
import { MemoryKeyspace } from '@slotmesh/keyspace';
import { CommandDecoder, encodeCommand, ReplyWriter } from '@slotmesh/resp';

/** A node that has run fewer commands is a test or a toy, and is spared the work. */
export const REHEARSE_AFTER_COMMANDS = 20_000;
/** V8 collects type feedback only after a few calls. The collections also outgrow their compact form. */
const ROUNDS = 12;
/** In the first round a step is one command, because it compiles. */
const COMMANDS_PER_STEP = 12;
const PAUSE_MS = 4;

const SCRIPT = `local count = redis.call('INCR', KEYS[1])
  if count == 1 then redis.call('PEXPIRE', KEYS[1], ARGV[1]) end
  local items = {}
  for i, name in ipairs(redis.call('ZRANGE', KEYS[2], 0, 2)) do items[#items + 1] = name .. i end
  redis.pcall('ZREMRANGEBYSCORE', KEYS[2], 0, tonumber(ARGV[1]) - 1000.5)
  if redis.call('GET', KEYS[3]) == ARGV[1] then return redis.call('DEL', KEYS[3]) end
  return {count, string.format('%d', count), cjson.decode(cjson.encode({items = items})).items}`;

/** `#` stands for the number of the round, and `TEXT` for a longer value. */
const COMMANDS = `SET s# TEXT; SET t TEXT EX 100; SET l# # NX PX 100; GET t; GET none; MGET t none; MSET a 1 b 2; INCR a; INCRBY b 5;
  EXISTS t; EXPIRE a 100; PEXPIRE b 100000; TTL a; TYPE a; DEL s#; UNLINK b; SCAN 0;
  HSET h f# TEXT n #; HGET h n; HMGET h n none; HINCRBY h n 1; HGETALL h; HDEL h n;
  LPUSH q TEXT; RPUSH q TEXT #; LRANGE q 0 2; LLEN q; RPOP q; LMOVE q r LEFT RIGHT; LPOP r; LTRIM q 0 5;
  SADD i #; SADD m TEXT# #; SISMEMBER m #; SMEMBERS m; SCARD i; SREM m #;
  ZADD z #.25 m# 3 n#; ZADD y #.5 TEXT#; ZINCRBY z 2 m#; ZINCRBY y 1.5 TEXT#; ZSCORE z m#; ZRANK y TEXT#; ZCARD z;
  ZREVRANGE y 0 9 WITHSCORES; ZRANGEBYSCORE z 0 +inf LIMIT 0 3; ZREM z n#;
  XADD x MAXLEN ~ 5 * f TEXT; XGROUP CREATE x g# 0; XREADGROUP GROUP g# c COUNT 2 STREAMS x >; XACK x g# 1-1; XLEN x;
  XREVRANGE x + - COUNT 3; XREAD COUNT 2 STREAMS x 0; MULTI; INCR a; GET a; EXEC; EVAL SCRIPT 3 c z t 1000; PUBLISH news TEXT; PING`;

/** The commands of all rounds. */
export function* rehearsedCommands(): Generator<{ round: number; words: string[] }> {
  for (let round = 0; round < ROUNDS; round++) {
    for (const line of COMMANDS.split(';')) {
      const filled = line.trim().replaceAll('#', `${round}`).replaceAll('TEXT', 'text'.repeat(40));
      yield { round, words: filled.split(' ').map((word) => (word === 'SCRIPT' ? SCRIPT : word)) };
    }
  }
}

const ignore = (): void => undefined;

function scratchPorts(): Ports {
  const unused = (): never => {
    throw new Error('The rehearsal has no such port');
  };
  const nowUs = (): number => performance.now() * 1000;
  return {
    clock: {
      wallMs: Date.now,
      wallUs: () => Date.now() * 1000,
      monotonicUs: nowUs,
      startUs: nowUs,
    },
    random: () => 0,
    keyspace: new MemoryKeyspace({ databases: 1, bySlot: false, hashKey: { low: 1, high: 2 } }),
    auth: { required: false, verify: unused, passwordHashes: () => [], randomBytes: unused },
    config: { entries: () => [], set: unused, rewrite: unused },
    server: {
      ...{ facts: unused, shutdown: unused, abortShutdown: unused, resetStats: unused },
      ...{ httpRequest: unused, purgeMemory: unused, allocatorReport: unused },
      ...{ commandThrew: ignore, clientEvicted: ignore, later: ignore, scriptLogged: ignore },
    },
    debug: { allowed: 'no', sleep: unused, log: ignore },
    cluster: null,
  };
}

/** Returns a function that runs a command on a new, empty keyspace, and returns the reply. */
export function openScratch(): (words: readonly string[]) => Uint8Array {
  const processor = new CommandProcessor(scratchPorts());
  const session = new Session({
    ...{ id: 1, address: '', localAddress: '', isLocal: true, isUnixSocket: false, isTls: false },
    ...{ nowMs: Date.now(), authenticated: true, reply: new ReplyWriter() },
    transport: {
      ...{ wake: ignore, flush: ignore, close: ignore, resume: ignore },
      ...{ inputBytes: 0, outputBytes: 0, descriptor: -1 },
    },
  });
  processor.connect(session);
  const decoder = new CommandDecoder();
  return (words) => {
    decoder.push(encodeCommand(words));
    while (decoder.next()) processor.execute(session, decoder);
    return session.reply.take();
  };
}

/** Begins the rehearsal. `guard` runs each step, and catches what it throws. */
export function rehearse(guard: (step: () => void) => void): void {
  const run = openScratch();
  const commands = rehearsedCommands();
  const step = (): void => {
    for (let i = 0; i < COMMANDS_PER_STEP; i++) {
      const { done, value } = commands.next();
      if (done) return;
      run(value.words);
      if (value.round === 0) break;
    }
    setTimeout(guard, PAUSE_MS, step).unref();
  };
  setTimeout(guard, PAUSE_MS, step).unref();
}
