// CPU time of library functions in scripts, beside redis-server.

import assert from 'node:assert/strict';
import { formatNs, interleave, ratio, type TableRow, table } from '../../../scripts/bench-kit.ts';
import { ask } from '../../../scripts/testing/clients/resp-connection.ts';
import {
  type RedisServer,
  redisServerVersion,
  startRedis,
} from '../../../scripts/testing/redis-server.ts';
import { Lua, LuaTable } from '../src/index.ts';

const JOB = `{"id":"4711","name":"email","data":{"to":"someone@example.com","subject":"Hello","tags":["a","b"]},
  "opts":{"attempts":3,"delay":0,"priority":5,"removeOnComplete":true},"timestamp":1700000000123,"progress":0.25}`;

/** Each program runs its last line ARGV[1] times, and returns a number. */
const PROGRAMS: readonly (readonly [name: string, setup: string, line: string])[] = [
  ['cjson.decode of a job', `local job = [[${JOB}]]`, 's = s + cjson.decode(job).opts.attempts'],
  ['cjson.encode of a job', `local job = cjson.decode([[${JOB}]])`, 's = s + #cjson.encode(job)'],
  [
    'cjson.decode of 100 numbers',
    `local list = '[' .. ('12345,'):rep(99) .. '1]'`,
    's = s + #cjson.decode(list)',
  ],
  [
    'cmsgpack, both ways',
    `local job = cjson.decode([[${JOB}]])`,
    's = s + cmsgpack.unpack(cmsgpack.pack(job)).opts.attempts',
  ],
  ['string.format', '', "s = s + #string.format('%s:%d:%.2f', 'job', i, i / 7)"],
  ['gsub with a pattern', '', "s = s + #string.gsub('rate:limit:user:42', '[:%d]+', '-')"],
  [
    'gsub with a function',
    '',
    "s = s + #string.gsub('a=1,b=2', '(%w)=(%d)', function(k, v) return v .. k end)",
  ],
  ['match with captures', '', "s = s + #string.match('user:42:profile', '^(%w+):(%d+)')"],
  ['gmatch', '', "for word in string.gmatch('one two three', '%a+') do s = s + #word end"],
  [
    'find and sub',
    '',
    "s = s + #string.sub('queue:jobs', string.find('queue:jobs', ':', 1, true) + 1)",
  ],
  ['tostring and tonumber', '', 's = s + tonumber(tostring(i + 0.5))'],
];

/** CPU time of redis-server for a script, and its result. */
async function runReal(
  server: RedisServer,
  script: string,
  size: number,
): Promise<[number, string]> {
  const cpuSeconds = async (): Promise<number> => {
    const info = await ask(server.port, 'INFO', 'cpu');
    return Number(/used_cpu_user_main_thread:([\d.]+)/.exec(info)?.[1]);
  };
  const before = await cpuSeconds();
  const result = await ask(server.port, 'EVAL', script, 0, size);
  return [((await cpuSeconds()) - before) * 1e9, result];
}

/** Prints the table. Each program is run once in redis-server and in rounds here. */
export async function run({ quick = false } = {}): Promise<void> {
  const size = quick ? 10 : 100_000;
  const server = redisServerVersion() === null ? null : await startRedis();
  const rows: TableRow[] = [];
  for (const [name, setup, line] of PROGRAMS) {
    const script = `${setup} local s = 0 for i = 1, tonumber(ARGV[1]) do ${line} end return s`;
    const lua = new Lua({ memoryMaxBytes: Infinity });
    lua.globals.set('ARGV', new LuaTable([String(size)]));
    lua.protectGlobals(['ARGV']);
    const program = lua.compile(script, '@user_script');
    const [ours] = await interleave({
      quick,
      rounds: 5,
      warmUpRounds: 2,
      cases: [{ name, operations: size, run: () => lua.call(program) }],
    });
    const row = { program: name, ours: formatNs(ours!.cpuNsPerOperation) };
    if (server === null) rows.push(row);
    else {
      const [ns, result] = await runReal(server, script, size);
      assert.equal(String(Math.trunc(Number(lua.call(program)))), result);
      const theirs = ns / size;
      rows.push({
        ...row,
        'redis-server': formatNs(theirs),
        faster: ratio(ours!.cpuNsPerOperation, theirs),
      });
    }
  }
  await server?.stop();
  table(rows);
}
