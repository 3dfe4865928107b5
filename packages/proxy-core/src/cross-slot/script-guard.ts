// The Lua that keeps a script inside its emulated database. It precedes the script's own text, and replaces `redis` by a table whose
// `call` and `pcall` check each command first. So it sees computed names too, and works on nodes of every make.

import { concatBytes, latin1Bytes, startsWith } from '../bytes.ts';
import { withPrefixHint } from './option-hint.ts';

const LF = 0x0a;

/**
 * `__guard(key)` returns the values of {@link NAMES} for the database of that stored key. The node finds the keys of a command; for a user
 * without COMMAND GETKEYS, the first argument counts as the key. In database 0 that is needed only if an argument has a prefix.
 */
const GUARD = `
  local function __guard(ownKey)
    local real, type, byte, match = redis, type, string.byte, string.match
    local function databaseOf(key)
      return type(key) == 'string' and byte(key) == 95 and (match(key, '^__db([1-9])__:') or match(key, '^__db(1[0-5])__:')) or '0'
    end
    local function upper(word) return type(word) == 'string' and string.upper(word) or '' end
    local own = databaseOf(ownKey)
    local crosses = {
      FLUSHDB = true, SELECT = true, MOVE = true, SWAPDB = true, DBSIZE = true, RANDOMKEY = true, CLUSTERSCAN = true,
      KEYS = own ~= '0', SCAN = own ~= '0', PUBLISH = false, SPUBLISH = false }
    local function leaves(name, ...)
      if crosses[name] ~= nil then return crosses[name] end
      local words, isDoubtful = {...}, own ~= '0'
      if name == 'CLUSTER' then return match(upper(words[2]), 'KEYSINSLOT$') end
      if name == 'COPY' then
        for i = 4, #words do
          if upper(words[i]) == 'DB' and (own ~= '0' or tostring(words[i + 1]) ~= '0') then return true end
        end
      elseif name == 'SORT' or name == 'SORT_RO' then
        for i = 3, #words do
          if match(upper(words[i]), '%*') and databaseOf(words[i]) ~= own then return true end
        end
      end
      for i = 2, #words do isDoubtful = isDoubtful or databaseOf(words[i]) ~= '0' end
      if not isDoubtful or #words < 2 then return false end
      local keys = real.pcall('COMMAND', 'GETKEYS', ...)
      if keys.err and not (match(keys.err, 'no key') or match(keys.err, 'Invalid')) then keys = {words[2]} end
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
    local function refusal(name)
      return {err = 'ERR ' .. name .. '${withPrefixHint(' in a script would reach the keys of other databases')}'}
    end
    local function checked(run, raises)
      return function(...)
        local name = upper((...))
        if leaves(name, ...) then return raises and error(refusal(name)) or refusal(name) end
        local reply = run(...)
        if name == 'KEYS' and not reply.err then return ownKeys(reply) end
        if name == 'SCAN' and not reply.err then reply[2] = ownKeys(reply[2]) end
        return reply
      end
    end
    local function unguarded() error(refusal('loadstring, load or getfenv')) end
    local api = setmetatable({call = checked(real.call, true), pcall = checked(real.pcall)}, {__index = real})
    local globals = {redis = api, server = api, loadstring = unguarded, load = unguarded, getfenv = unguarded}
    globals._G = globals
    return api, api, setmetatable(globals, {__index = _G, __newindex = _G}), unguarded, unguarded, unguarded
  end`;

/** The globals through which a script can reach the node's own `redis`. */
const NAMES = 'redis, server, _G, loadstring, load, getfenv';

/** The proxy adds the prefix of the database as the last argument, so one text serves all databases. */
export const SCRIPT_GUARD: Uint8Array = oneLine(
  `${GUARD} local ${NAMES} = __guard(table.remove(ARGV));`,
);

/** Direct clients call functions too, so the first key names the database. While a library is loaded, it has no global but `redis`. */
export const LIBRARY_GUARD: Uint8Array = oneLine(`${GUARD}
  local ${NAMES} = redis
  do
    local real = redis
    local function guarded(run)
      return run and function(keys, args) ${NAMES} = __guard(keys[1]) return run(keys, args) end
    end
    redis = {
      log = real.log, LOG_DEBUG = 0, LOG_VERBOSE = 1, LOG_NOTICE = 2, LOG_WARNING = 3,
      REDIS_VERSION = real.REDIS_VERSION, REDIS_VERSION_NUM = real.REDIS_VERSION_NUM }
    function redis.register_function(first, run, ...)
      if run then return real.register_function(first, guarded(run), ...) end
      first.callback = guarded(first.callback)
      return real.register_function(first)
    end
    server = redis
  end;`);

/** So the lines of the script keep their numbers. */
function oneLine(lua: string): Uint8Array {
  return latin1Bytes(lua.trim().replace(/\s+/g, ' '));
}

/** Puts a guard before the code, behind a first line such as `#!lua`. */
export function withGuard(guard: Uint8Array, source: Uint8Array): Uint8Array {
  const hasHeader = startsWith(source, '#!');
  const at = hasHeader ? source.indexOf(LF) + 1 : 0;
  // A header alone has no code. A library has its guard already if it comes from FUNCTION LIST.
  const isGuarded = guard === LIBRARY_GUARD && guard.every((byte, i) => source[at + i] === byte);
  if ((hasHeader && at === 0) || isGuarded) return source;
  return concatBytes([source.subarray(0, at), guard, source.subarray(at)]);
}
