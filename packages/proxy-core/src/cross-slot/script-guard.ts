// The Lua that keeps a script inside its emulated database. It precedes the script's own text, and replaces `redis` by a table whose
// `call` and `pcall` check each command first. So it sees computed names too, and works on nodes of every make.

import { latin1 } from '@slotmesh/resp';
import { TEXT_BYTES_MAX } from '../protocol/arguments.ts';
import { concatBytes, latin1Bytes, startsWith } from '../runtime/bytes.ts';
import { withPrefixHint } from '../settings/option-hint.ts';
import { KEYS_BY_RULES } from './key-rules.ts';

const LF = 0x0a;
/** DBSIZE scans for the keys of other databases, which blocks the node. On a node with more keys it counts all databases. */
const COUNTED_KEYS_MAX = 10_000;
/** RANDOMKEY scans after it has drawn this many keys of other databases. */
const DRAWS_MAX = 16;

/** The guards of all releases begin like this, and those of libraries end like this. */
const START = 'local function __guard(';
const LIBRARY_END = 'server = redis end;';

/** The globals through which a script can reach the node's own `redis`. */
const NAMES = 'redis, server, _G, loadstring, load, getfenv';
/** Matches every use of {@link NAMES} other than the reading of a field of `redis` or `server`. */
const REFLECTS = /\b(_G|load|loadstring|getfenv|(redis|server)(?!\.))\b/;

/**
 * The first part of `__guard(key, learned)`, which returns the values of {@link NAMES} for the database of that stored key. The node finds
 * the keys of a command, or else `key-rules.ts` does. In database 0 that is needed only if an argument has a prefix.
 * It must not spell out its call of SCAN, because `findCall` searches the guarded text.
 */
const CHECKS = `
  ${START}ownKey, learned)
    local real, type, byte, match = redis, type, string.byte, string.match
    local function databaseOf(key)
      return type(key) == 'string' and byte(key) == 95 and (match(key, '^__db([1-9])__:') or match(key, '^__db(1[0-5])__:')) or '0'
    end
    local function upper(word) return type(word) == 'string' and string.upper(word) or '' end
    local own = databaseOf(ownKey)
    local isPrefixed = own ~= '0'
    local crosses = {
      FLUSHDB = true, MOVE = true, SWAPDB = true, PUBLISH = false, SPUBLISH = false,
      KEYS = isPrefixed, SCAN = isPrefixed, CLUSTERSCAN = isPrefixed, DBSIZE = isPrefixed, RANDOMKEY = isPrefixed }
    ${KEYS_BY_RULES}
    local function leaves(name, ...)
      if crosses[name] ~= nil then return crosses[name] end
      local words, isDoubtful = {...}, isPrefixed
      if name == 'SELECT' then return isPrefixed or tostring(words[2]) ~= '0' end
      if name == 'CLUSTER' then return isPrefixed and match(upper(words[2]), 'KEYSINSLOT$') end
      if name == 'COPY' then
        for i = 4, #words do
          if upper(words[i]) == 'DB' and (isPrefixed or tostring(words[i + 1]) ~= '0') then return true end
        end
      elseif name == 'SORT' or name == 'SORT_RO' then
        for i = 3, #words do
          if match(upper(words[i]), '%*') and databaseOf(words[i]) ~= own then return true end
        end
      end
      for i = 2, #words do isDoubtful = isDoubtful or databaseOf(words[i]) ~= '0' end
      if not isDoubtful or #words < 2 then return false end
      local keys = real.pcall('COMMAND', 'GETKEYS', ...)
      if keys.err and not (match(keys.err, 'no key') or match(keys.err, '^ERR Invalid')) then keys = keysByRules(name, words) end
      for i = 1, #keys do
        if databaseOf(keys[i]) ~= own then return true end
      end
    end
    local function ownKeys(keys)
      local kept = {}
      for i = 1, #keys do
        if databaseOf(keys[i]) == own then kept[#kept + 1] = keys[i] end
      end
      return kept
    end
    local function scan(pattern, visit)
      local name, page = 'SCAN', {'0'}
      repeat
        page = real.pcall(name, page[1], 'MATCH', pattern, 'COUNT', 1000)
      until page.err or visit(page[2]) or page[1] == '0'
      return page.err and page
    end
    local function ownPart(name, reply, _, word)
      if name == 'KEYS' or upper(word) == 'GETKEYSINSLOT' then return ownKeys(reply) end
      if name == 'SCAN' or name == 'CLUSTERSCAN' then
        reply[2] = ownKeys(reply[2])
      elseif name == 'DBSIZE' and reply <= ${COUNTED_KEYS_MAX} then
        scan('__db*', function(keys) reply = reply - #keys + #ownKeys(keys) end)
      elseif name == 'RANDOMKEY' then
        for i = 1, ${DRAWS_MAX} do
          if databaseOf(reply) == own then return reply end
          reply = real.call(name)
        end
        return scan('*', function(keys) reply = ownKeys(keys)[1] or false return reply end) or reply
      end
      return reply
    end
    local lists = {KEYS = true, SCAN = true, CLUSTERSCAN = true, CLUSTER = true, DBSIZE = true, RANDOMKEY = true}
    local function isError(reply) return type(reply) == 'table' and reply.err end
    local function refusal(name)
      return {err = 'ERR ' .. name .. '${withPrefixHint(' in a script would reach the keys of other databases')}'}
    end
    local function checked(run, raises)
      return function(...)
        local name = upper((...))
        if leaves(name, ...) then return raises and error(refusal(name)) or refusal(name) end
        local reply = run(...)
        if not lists[name] or isError(reply) then return reply end
        reply = ownPart(name, reply, ...)
        return raises and isError(reply) and error(reply) or reply
      end
    end
    local api = setmetatable({call = checked(real.call, true), pcall = checked(real.pcall)}, {__index = real})`;

const PLAIN_GUARD = `${CHECKS} return api, api end`;

/**
 * Copies `redis` and `_G`, so that `rawget` and `pairs` see their fields. That takes time in each run, so only a script that matches
 * {@link REFLECTS} gets this guard. Loaded code is compiled twice: as it is for its errors, and then in the scope of {@link NAMES}.
 */
const REFLECTING_GUARD = `${CHECKS}
    local globals = {}
    local ours = setmetatable({redis = api, server = api, _G = globals}, {__index = _G})
    local function values() return api, api, globals, ours.loadstring, ours.load, ours.getfenv end
    function ours.loadstring(text, name)
      local chunk, problem = loadstring(text, name)
      if not chunk then return nil, problem end
      return assert(loadstring('local ${NAMES} = ... return function(...) ' .. text .. '\\nend', name or text))(values())
    end
    function ours.load(read, name)
      local pieces = {}
      local function record() local piece = read() pieces[#pieces + 1] = piece return piece end
      local chunk, problem = load(type(read) == 'function' and record or read, name)
      if not chunk then return nil, problem end
      return ours.loadstring(table.concat(pieces), name or '=(load)')
    end
    function ours.getfenv(level)
      level = level or 1
      local found = getfenv(type(level) == 'number' and level > 0 and level + 1 or level)
      return found == getfenv(1) and globals or found
    end
    for name in pairs(real) do api[name] = api[name] end
    for name in pairs(_G) do globals[name] = ours[name] end
    setmetatable(globals, {__index = ours, __newindex = _G})
    return values()
  end`;

const [PLAIN, REFLECTING] = [PLAIN_GUARD, REFLECTING_GUARD].map(oneLine);

/** The proxy adds the prefix of the database and the learned key rules as the last argument, so one text serves all clients. */
const FOR_SCRIPT = oneLine(
  `; local ${NAMES} = __guard(string.match(table.remove(ARGV), '(%S*)(.*)'));`,
);

/** Direct clients call functions too, so the first key names the database. While a library is loaded, it has no global but `redis`. */
const FOR_LIBRARY = oneLine(`
  local ${NAMES} = redis
  do
    local real = redis
    local function guarded(run)
      return run and function(keys, args) ${NAMES} = __guard(keys[1], __learned) return run(keys, args) end
    end
    redis = {
      log = real.log, LOG_DEBUG = 0, LOG_VERBOSE = 1, LOG_NOTICE = 2, LOG_WARNING = 3,
      REDIS_VERSION = real.REDIS_VERSION, REDIS_VERSION_NUM = real.REDIS_VERSION_NUM }
    function redis.register_function(first, run, ...)
      if run then return real.register_function(first, guarded(run), ...) end
      first.callback = guarded(first.callback)
      return real.register_function(first)
    end
  ${LIBRARY_END}`);

/** So the lines of the script keep their numbers. */
function oneLine(lua: string): Uint8Array {
  return latin1Bytes(lua.trim().replace(/\s+/g, ' '));
}

export function guardedScript(source: Uint8Array): Uint8Array {
  return withCode(source, (code) => [guardOf(code), FOR_SCRIPT, code]);
}

/** `keyRules`: see `learnedKeyRules`. A library that comes from FUNCTION LIST has a guard already, which is replaced. */
export function guardedLibrary(source: Uint8Array, keyRules: string): Uint8Array {
  const learned = latin1Bytes(`; local __learned = ${JSON.stringify(keyRules)};`);
  return withCode(source, (given) => {
    const end = startsWith(given, START) ? headOf(given).indexOf(LIBRARY_END) : -1;
    const code = end < 0 ? given : given.subarray(end + LIBRARY_END.length);
    return [guardOf(code), learned, FOR_LIBRARY, code];
  });
}

/** Replaces the code, which follows a first line such as `#!lua`. A header alone has no code. */
function withCode(source: Uint8Array, change: (code: Uint8Array) => Uint8Array[]): Uint8Array {
  const hasHeader = startsWith(source, '#!');
  const at = hasHeader ? source.indexOf(LF) + 1 : 0;
  if (hasHeader && at === 0) return source;
  return concatBytes([source.subarray(0, at), ...change(source.subarray(at))]);
}

function guardOf(code: Uint8Array): Uint8Array {
  return code.length > TEXT_BYTES_MAX || REFLECTS.test(headOf(code)) ? REFLECTING : PLAIN;
}

function headOf(code: Uint8Array): string {
  return latin1(code, 0, Math.min(code.length, TEXT_BYTES_MAX));
}
