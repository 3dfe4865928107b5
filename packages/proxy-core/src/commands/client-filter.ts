// The options with which CLIENT LIST and CLIENT KILL choose clients, as in Valkey 9. A client must match all of them.

import type { Arguments } from '@slotmesh/resp';
import { integerAt, textAt, wordAt } from './arguments.ts';
import type { Client, ProxyFacts } from './rule.ts';

const SYNTAX_ERROR = 'ERR syntax error';
const TYPES = new Set(['normal', 'master', 'primary', 'replica', 'slave', 'pubsub']);
/** The letters of the field `flags` in CLIENT LIST. All clients of the proxy are shown as normal ones. */
const FLAGS = /^[OSMPxbtRBdcuAUreTIiEN]*$/;

/** Whether a client is meant. */
export type Filter = (client: Client) => boolean;

/** Returns the error if the value is wrong. */
type Option = (value: string, proxy: ProxyFacts) => Filter | string;

const equals =
  (field: (client: Client) => string): Option =>
  (value) =>
  (client) =>
    field(client) === value;

const olderThan =
  (name: string, field: 'connectedMs' | 'activeMs'): Option =>
  (value, { time }) => {
    if (!/^-?\d{1,15}$/.test(value)) return `ERR ${name} is not an integer or out of range`;
    if (Number(value) <= 0) return `ERR ${name} should be greater than 0`;
    return (client) => time.monotonicMs() - client[field] >= Number(value) * 1000;
  };

/** Each of them also exists with `not-` before its name. */
const OPTIONS: ReadonlyMap<string, Option> = new Map(
  Object.entries<Option>({
    addr: equals(addressOf),
    laddr: equals(localAddressOf),
    ip: equals(({ connection }) => connection.remoteAddress),
    name: equals(({ name }) => name),
    'lib-name': equals(({ libraryName }) => libraryName),
    'lib-ver': equals(({ libraryVersion }) => libraryVersion),
    // Only the nodes know which users exist.
    user: (name, { settings }) =>
      settings.passLogin || name === 'default'
        ? ({ userName }) => userName === name
        : `ERR No such user '${name}'`,
    type: (type) =>
      TYPES.has(type.toLowerCase())
        ? () => type.toLowerCase() === 'normal'
        : `ERR Unknown client type '${type}'`,
    db: (value) =>
      /^\d{1,9}$/.test(value)
        ? ({ database }) => database === Number(value)
        : 'ERR DB is not an integer or out of range',
    flags: (flags) =>
      FLAGS.test(flags)
        ? () => /^N*$/.test(flags)
        : `ERR Unknown flags found in the provided filter: ${flags}`,
    capa: (letters) =>
      /^r*$/.test(letters)
        ? ({ capabilities }) => letters === '' || capabilities === 'r'
        : `ERR Unknown capa found in the provided filter: ${letters}`,
  }),
);
const AGES: ReadonlyMap<string, Option> = new Map([
  ['maxage', olderThan('maxage', 'connectedMs')],
  ['idle', olderThan('idle', 'activeMs')],
]);

export function addressOf({ connection }: Client): string {
  return `${connection.remoteAddress}:${connection.remotePort}`;
}

export function localAddressOf({ connection }: Client): string {
  return `${connection.localAddress}:${connection.localPort}`;
}

/** Reads the options from argument 2 on. `skipsMe` is the default of SKIPME. Returns the error if one is wrong. */
export function filterOf(
  proxy: ProxyFacts,
  args: Arguments,
  me: Client | null,
  skipsMe: boolean,
): Filter | string {
  const filters = new Map<string, Filter>();
  if (skipsMe) filters.set('skipme', (client) => client !== me);
  for (let i = 2; i < args.count; ) {
    const word = wordAt(args, i++);
    const name = word.replace(/^not-/, '');
    let filter: Filter | string;
    if (name === 'id') {
      const ids: number[] = [];
      for (; i < args.count && integerAt(args, i) !== null; i++) ids.push(Number(textAt(args, i)));
      const wanted = new Set(ids);
      // An ID without a number must not stand for all clients.
      if (ids.length === 0) filter = SYNTAX_ERROR;
      else if (ids.some((id) => id < 1)) filter = 'ERR client-id should be greater than 0';
      else filter = ({ id }) => wanted.has(id);
    } else if (i === args.count) filter = SYNTAX_ERROR;
    else if (word === 'skipme') filter = skipFilter(wordAt(args, i++), me);
    else {
      const option = OPTIONS.get(name) ?? AGES.get(word);
      filter = option?.(textAt(args, i++), proxy) ?? SYNTAX_ERROR;
    }
    if (typeof filter === 'string') return filter;
    const matches = filter;
    filters.set(word, name === word ? matches : (client) => !matches(client));
  }
  const demands = [...filters.values()];
  return (client) => demands.every((demand) => demand(client));
}

function skipFilter(value: string, me: Client | null): Filter | string {
  if (value !== 'yes' && value !== 'no') return SYNTAX_ERROR;
  return (client) => value === 'no' || client !== me;
}
