// The commands of JSON and Bloom filters, which slotmesh and Redis 8 have by default. A page must not load their code for its hints, so
// they are listed here. A test compares names and flags with a server's.

import type { ArgumentSpec, CommandFacts } from '@slotmesh/command-table';

/** The summary of each command by its syntax. `a|b` is a choice of words, `[...]` is optional, `a...` and `(a b)...` are repeated. */
type Summaries = Readonly<Record<string, string>>;

const READS: Summaries = {
  'bf.card key': 'Counts the items of a Bloom filter',
  'bf.debug key': 'Describes each layer of a Bloom filter',
  'bf.exists key item': 'Returns whether an item may be in a Bloom filter',
  'bf.info key [CAPACITY|SIZE|FILTERS|ITEMS|EXPANSION]': 'Describes a Bloom filter',
  'bf.mexists key item...': 'Returns for each item whether it may be in a Bloom filter',
  'bf.scandump key iterator': 'Returns the next chunk of a Bloom filter',
  'json.arrindex key path value [start] [stop]': 'Finds a value in an array',
  'json.arrlen key [path]': 'Returns the length of an array',
  'json.debug MEMORY|HELP [key] [path]': 'Returns the size of a value',
  'json.get key [INDENT text] [NEWLINE text] [SPACE text] [path]...': 'Returns values as JSON',
  'json.mget key... path': 'Returns a value of several documents',
  'json.objkeys key [path]': 'Returns the names in an object',
  'json.objlen key [path]': 'Counts the members of an object',
  'json.resp key [path]': 'Returns a value as nested replies',
  'json.strlen key [path]': 'Returns the length of a string',
  'json.type key [path]': 'Returns the type of a value',
};

const WRITES: Summaries = {
  'bf.add key item': 'Adds an item to a Bloom filter',
  'bf.insert key [CAPACITY count] [ERROR rate] [EXPANSION factor] [NOCREATE] [NONSCALING] ITEMS item...':
    'Adds items to a Bloom filter, with the settings for a new one',
  'bf.loadchunk key iterator data': 'Restores a chunk of BF.SCANDUMP',
  'bf.madd key item...': 'Adds items to a Bloom filter',
  'bf.reserve key error-rate capacity [EXPANSION factor] [NONSCALING]': 'Creates a Bloom filter',
  'json.arrappend key path value...': 'Appends values to an array',
  'json.arrinsert key path index value...': 'Inserts values into an array',
  'json.arrpop key [path] [index]': 'Removes and returns an element of an array',
  'json.arrtrim key path start stop': 'Keeps only a range of an array',
  'json.clear key [path]': 'Empties arrays and objects, and sets numbers to 0',
  'json.del key [path]': 'Deletes values',
  'json.forget key [path]': 'Deletes values, as JSON.DEL does',
  'json.merge key path value': 'Applies a merge patch',
  'json.mset (key path value)...': 'Sets values in several documents',
  'json.numincrby key path number': 'Adds to a number',
  'json.nummultby key path number': 'Multiplies a number',
  'json.numpowby key path number': 'Raises a number to a power',
  'json.set key path value [NX|XX]': 'Sets a value, or creates a document',
  'json.strappend key [path] value': 'Appends to a string',
  'json.toggle key path': 'Inverts a boolean',
};

/** Their rows, without the positions of keys. */
export function moduleCommands(): CommandFacts[] {
  return [...rowsOf(READS, 'readonly'), ...rowsOf(WRITES, 'write')];
}

function rowsOf(summaries: Summaries, flags: string): CommandFacts[] {
  return Object.entries(summaries).map(([syntax, summary]) => {
    const [{ name }, ...specs] = specsOf(syntax);
    const required = syntax.replace(/ \[.*?\]/g, '').split(' ').length;
    const arity = /\[|\.{3}/.test(syntax) ? -required : required;
    const module = name.startsWith('bf.') ? 'bloom' : 'json';
    return {
      name,
      arity,
      flags,
      summary,
      arguments: specs,
      since: '8.0.0',
      group: 'generic',
      module,
    };
  });
}

function specsOf(syntax: string): ArgumentSpec[] {
  const parts = syntax.matchAll(/(?:\[(.*?)\]|\((.*?)\)|(\S+?))(\.{3})?(?: |$)/g);
  return Array.from(parts, ([, optional, group, word, dots]) => ({
    ...specOf(optional ?? group ?? word),
    flags: [optional && 'optional', dots && 'multiple'].filter(Boolean).join(' '),
  }));
}

function specOf(name: string): ArgumentSpec {
  const [, token, value] = /^([A-Z]+)(?: (.*))?$/.exec(name) ?? [];
  if (token !== undefined)
    return { name: value ?? name, type: value ? 'string' : 'pure-token', token };
  if (name.includes('|')) return { name, type: 'oneof', arguments: name.split('|').map(specOf) };
  if (name.includes(' ')) return { name, type: 'block', arguments: specsOf(name) };
  return { name, type: name === 'key' ? 'key' : 'string' };
}
