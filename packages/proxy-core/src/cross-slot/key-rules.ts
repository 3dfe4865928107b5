// Where the keys of each command are, as text for the guard of scripts. The guard reads it if the user may not call COMMAND GETKEYS.
//
// Commands with the same rule share it, as in ` DEL MGET =r,1,-1,1`. A command whose only key is its first argument is left out.
// A rule has these parts, joined by semicolons:
//
//   r,FIRST,LAST,STEP     a range; a negative LAST counts from the end
//   n,AT,0,STEP           as many keys as argument AT says
//   EXTENT,FROM,WORD,1    what follows WORD: `one`, `all` or `firstHalf`

import {
  COMMANDS,
  type Command,
  CommandFlag,
  CommandTable,
  type KeySpec,
} from '@slotmesh/command-table';

const BUILT_IN = new CommandTable(COMMANDS).all;
const BUILT_IN_NAMES: ReadonlySet<string> = new Set(BUILT_IN.map(({ fullName }) => fullName));
/** No specification describes their options. The guard checks the patterns of BY and GET itself. */
const SORT_RULES: ReadonlyMap<string, string> = new Map([
  ['sort', 'r,1,1,1;one,2,STORE,1'],
  ['sort_ro', 'r,1,1,1'],
]);
const learnedRules = new WeakMap<CommandTable, string>();

/** Defines `keysByRules(name, words)`. It needs `upper`, `match` and `learned`, the result of {@link learnedKeyRules}. */
export const KEYS_BY_RULES: string = `
  local function keysByRules(name, words)
    local rules, keys = '${rulesOf(BUILT_IN)}' .. learned, {}
    local function add(first, last, step)
      for i = first + 1, math.min(last + 1, #words), step do keys[#keys + 1] = words[i] end
    end
    local at = rules:find(' ' .. name .. '|' .. upper(words[2]) .. ' ', 1, true) or rules:find(' ' .. name .. ' ', 1, true)
    if not at then return {words[2]} end
    for kind, a, b, step in match(rules, ' =(%S*)', at):gmatch('(%a+),(%d+),([^,]+),(%d+)') do
      if kind == 'r' then add(a, b + 0 < 0 and #words + b or b, step)
      elseif kind == 'n' then add(a + 1, a + (tonumber(words[a + 1] or 0) or 0) * step, step)
      else
        for i = a + 1, #words do
          if upper(words[i]) == b then add(i, kind == 'one' and i or kind == 'all' and #words or (#words + i) / 2 - 1, 1) end
        end
      end
    end
    return keys
  end`;

/** The rules for the commands of extensions, modules and newer servers. They are empty, or begin with a space. */
export function learnedKeyRules(table: CommandTable | null): string {
  if (table === null) return '';
  const rules =
    learnedRules.get(table) ??
    rulesOf(table.all.filter(({ fullName }) => !BUILT_IN_NAMES.has(fullName)));
  learnedRules.set(table, rules);
  return rules;
}

function rulesOf(commands: readonly Command[]): string {
  const namesByRule = new Map<string, string>();
  for (const { fullName, keys, onlyKey, parent, flags, arity } of commands) {
    if (onlyKey === 1 || arity === 1 || flags & CommandFlag.noScript) continue;
    // The empty rule of its container applies.
    if (parent !== null && keys.length === 0) continue;
    const rule = SORT_RULES.get(fullName) ?? keys.map(partOf).join(';');
    namesByRule.set(rule, `${namesByRule.get(rule) ?? ''} ${fullName.toUpperCase()}`);
  }
  return Array.from(namesByRule, ([rule, names]) => `${names} =${rule}`).join('');
}

/** Where a specification is unclear, the part covers too many arguments rather than too few. */
function partOf(spec: KeySpec): string {
  switch (spec.kind) {
    case 'range':
      return `r,${spec.first},${spec.last},${spec.step}`;
    case 'counted':
      return `n,${spec.countAt},0,${spec.step ?? 1}`;
    case 'afterWord':
      return `${spec.extent},${Math.max(spec.from, 1)},${spec.word.toUpperCase()},1`;
    case 'unspecified':
      return 'r,1,-1,1';
  }
}
