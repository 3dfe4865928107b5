// The kinds of arguments. Their notation is that of the simulator's scripts.

import { splitArguments } from '@slotmesh/conf-file';
import { SlotRangeError, SlotSet } from '@slotmesh/crc16-slots';
import { lineParser } from '@slotmesh/memory-host';
import { badSyntax, notPossible } from '../errors.ts';
import type { Node } from '../world/node.ts';
import { durationMs } from '../world/settings.ts';
import { PROXY, type World } from '../world/world.ts';
import { type Kind, word } from './grammar.ts';

/** One direction between two machines. */
export type Way = readonly [from: string, to: string];

const WAIT_MS_MAX = 3_600_000;
const RANGE = '[A-Z](?:-[A-Z])?';
const SIDE = `(?:others|(?:${PROXY}|${RANGE})(?:,(?:${PROXY}|${RANGE}))*)`;
export const NUMBER = '\\d{1,15}(?:\\.\\d+)?';
const { either, several } = lineParser;

function nodesIn(world: World, range: string): Node[] {
  const [first, last = first] = range
    .split('-')
    .map((name) => world.nodes.indexOf(world.node(name)));
  if (last < first) badSyntax(`the range ${range} runs backwards`);
  return world.nodes.slice(first, last + 1);
}

export const NODE: Kind<Node> = {
  syntax: word('[A-Z]'),
  read: (name) => (stage) => stage.world.node(name),
};

/** `all` means the nodes that pass the test. */
export function nodesKind(isAmongAll: (node: Node) => boolean): Kind<readonly Node[]> {
  return {
    syntax: either(word('all'), several(word(RANGE))),
    read: (text) => {
      return ({ world }) => {
        if (text === 'all') return world.nodes.filter(isAmongAll);
        return text.split(/ +/).flatMap((range) => nodesIn(world, range));
      };
    },
  };
}

export const NODES: Kind<readonly Node[]> = nodesKind(() => true);

export const LINKS: Kind<readonly Way[]> = {
  syntax: several(word(`${SIDE}<?>${SIDE}`)),
  read: (text) => (stage) => text.split(/ +/).flatMap((link) => waysOf(stage.world, link)),
};

function waysOf(world: World, link: string): Way[] {
  const sides = link.split(/<?>/);
  const named = (side: string): string[] =>
    side.split(',').flatMap((range) => {
      if (range === 'others') return [];
      return range === PROXY ? PROXY : nodesIn(world, range).map(({ name }) => name);
    });
  const others = world.nodes
    .map(({ name }) => name)
    .filter((name) => !sides.flatMap(named).includes(name));
  const [from, to] = sides.map((side) => (side === 'others' ? others : named(side)));
  const ways = from.flatMap((a) => to.filter((b) => b !== a).map((b): Way => [a, b]));
  return link.includes('<') ? [...ways, ...ways.map(([a, b]): Way => [b, a])] : ways;
}

export const TIME: Kind<number> = {
  syntax: word('\\d+(?:\\.\\d+)?(?:ms|s|min|NT)'),
  read: (text) => {
    return ({ world }) => {
      const timeouts = Number.parseFloat(text) * world.settings.timeoutMs;
      const ms = text.endsWith('NT') ? Math.round(timeouts) : durationMs(text);
      return ms <= WAIT_MS_MAX ? ms : notPossible(`${text} is longer than the limit of 60min`);
    };
  },
};

export const N: Kind<number> = {
  syntax: word(NUMBER),
  read: (text) => () => Number(text),
};

export const SLOTS: Kind<SlotSet> = {
  syntax: several(word('\\d+(?:-\\d+)?')),
  read: (text) => {
    try {
      const slots = SlotSet.parse(text);
      return () => slots;
    } catch (error) {
      if (!(error instanceof SlotRangeError)) throw error;
      return badSyntax(error.message);
    }
  },
};

export const TEXT: Kind<string> = {
  syntax: word(`"(?:[^"\\\\]|\\\\.)*"|'[^']*'|[^ "']+`),
  read: (quoted) => {
    const [text] = splitArguments(quoted) ?? badSyntax('the quotes are not balanced');
    return (stage) => stage.expand(text);
  },
};
