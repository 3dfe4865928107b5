// The commands of JSON, Bloom filters and the leaderboard. Their declarations do not say what a valid path or document is, so each has templates.
// `@` is a key, `#` a small number, and `~` a text that makes a value longer than one chunk of the server.

import { type Command, CommandTable } from '@slotmesh/command-table';
import type { Dice } from '../random.ts';
import type { Step } from './operation.ts';

export const EXTENSION_TYPES = ['json', 'bf', 'board'] as const;

const DOCUMENT = '{"n":#,"s":"#","a":[#,{"n":0.#}],"b":true}';
const WRITES = `json.set @ $ ${DOCUMENT}; json.set @ . ${DOCUMENT} NX; json.set @ $.m# [#]; json.set @ $.s "~"
  json.mset @ $ ${DOCUMENT} @ $ ${DOCUMENT}; json.mset @ $.n # @ .m#.x #; json.merge @ $ {"m#":null,"n":#}; json.del @ $.a[#]; json.del @
  json.forget @ $.m#; json.clear @ $.a; json.toggle @ $.b; json.numincrby @ $..n #; json.nummultby @ .n 1.#; json.numpowby @ $.n 2
  json.strappend @ $.s "#"; json.arrappend @ $.a # #; json.arrinsert @ $.* 1 #; json.arrpop @ .a; json.arrtrim @ $.a 1 #
  json.del @ $.a[?!(@<#)]; json.numincrby @ $.a[::-2,0] #; json.arrappend @ $[?length(@)<#] #
  bf.reserve @ 0.1 1; bf.reserve @ 0.1 2 NONSCALING; bf.reserve @ 0.01 15000; bf.add @ ##; bf.madd @ # ## ###; bf.loadchunk @ 3 ##
  bf.insert @ CAPACITY 2 ITEMS # ##; bf.insert @ CAPACITY 1 EXPANSION 12000 ITEMS ##
  board.score @ @ a #; board.score @ @ p# ##; board.close @ @`;
const READS = `json.get @; json.get @ $..n $.a; json.mget @ @ $.n; json.type @ $.*; json.strlen @ $.s; json.arrlen @ .a
  json.arrindex @ $.a #; json.objkeys @; json.objlen @ $; json.resp @ $.a; json.get @ $.a.length()*#
  bf.exists @ #; bf.mexists @ # ##; bf.card @; bf.info @; bf.debug @; bf.scandump @ 0; board.top @`;

const TEMPLATES = `${WRITES};${READS}`.split(/\s*[;\n]\s*/).map((text) => text.split(' '));

export const EXTENSION_COMMANDS: readonly Command[] = new CommandTable(
  [...new Set(TEMPLATES.map(([name]) => name))].map((name) => {
    const flags = WRITES.includes(`${name} `) ? 'write' : 'readonly';
    return { name, arity: -2, flags, since: '', group: 'generic', module: name.split('.')[0] };
  }),
).all;

export function drawFromTemplate(command: Command, dice: Dice, drawKey: () => string): Step {
  const template = dice.pick(TEMPLATES.filter(([name]) => name === command.fullName));
  const filled = (sign: string) => (sign === '#' ? `${dice.below(10)}` : 'x'.repeat(17_000));
  const words = template.map((word) => (word === '@' ? drawKey() : word.replace(/[#~]/g, filled)));
  return { command, words, keys: [...new Set(words.filter((_, i) => template[i] === '@'))] };
}
