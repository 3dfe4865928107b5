// The filters of CLIENT LIST and CLIENT KILL, as in Valkey 9, for a node and for the proxy. A client has to pass all of them. Most have an
// opposite, such as NOT-NAME.

import type { Arguments } from '@slotmesh/resp';

/** Whether a client is meant. */
export type ClientFilter<Client> = (client: Client) => boolean;

/** What the filters look at. A text that is null matches nothing. */
export interface ClientFields<Client> {
  readonly id: (client: Client) => number;
  readonly texts: ReadonlyMap<string, (client: Client) => string | null>;
  /** `normal`, `replica`, `primary` or `pubsub`. No filter has any other type. */
  readonly type: (client: Client) => string;
  readonly user: (client: Client) => string;
  readonly database: (client: Client) => number;
  /** The letters of CLIENT LIST. */
  readonly flags: (client: Client) => string;
  readonly capa: (client: Client) => string;
}

/** One call of CLIENT LIST or CLIENT KILL. */
export interface ClientQuery<Client> {
  readonly args: Arguments;
  /** An argument in the encoding of the clients' texts, as an error quotes it, and as an integer. */
  readonly textOf: (args: Arguments, i: number) => string;
  readonly printedOf: (args: Arguments, i: number) => string;
  readonly integerOf: (args: Arguments, i: number) => number | bigint | null;
  readonly fields: ClientFields<Client>;
  readonly caller: Client | null;
  /** The default of SKIPME. */
  readonly skipsCaller: boolean;
  /** Whether ID without a number is an error. Otherwise it matches no client. */
  readonly needsId: boolean;
  readonly databaseCount: number;
  readonly mayHaveId: (id: number) => boolean;
  readonly mayHaveUser: (name: string) => boolean;
  readonly ageMs: (client: Client) => number;
  readonly idleMs: (client: Client) => number;
}

const SYNTAX_ERROR = 'ERR syntax error';
const TYPES: ReadonlyMap<string, string> = new Map([
  ['normal', 'normal'],
  ['slave', 'replica'],
  ['replica', 'replica'],
  ['pubsub', 'pubsub'],
  ['master', 'primary'],
  ['primary', 'primary'],
]);
const LETTERS = { flags: /^[OSMPxbtRBdcuAUreTIiEN]*$/, capa: /^r*$/ };
const INT_MAX = 0x7fff_ffff;

/** Reads the filters behind the subcommand. Returns the error if one is wrong. */
export function readClientFilters<Client>(
  query: ClientQuery<Client>,
): ClientFilter<Client> | string {
  const { args, fields, caller } = query;
  /** By name. A repeated filter replaces the earlier one, but ids add up. */
  const filters = new Map<string, ClientFilter<Client>>();
  const ids = { id: new Set<number>(), 'not-id': new Set<number>() };
  if (query.skipsCaller) filters.set('skipme', (client) => client !== caller);
  for (let i = 2; i < args.count; ) {
    const word = query.textOf(args, i++).toLowerCase();
    let filter: ClientFilter<Client> | string;
    if (word === 'id' || word === 'not-id') {
      const first = i;
      for (; i < args.count; i++) {
        const id = query.integerOf(args, i);
        if (id === null) break;
        if (id < 1) return 'ERR client-id should be greater than 0';
        // A command may name millions of ids.
        if (query.mayHaveId(Number(id))) ids[word].add(Number(id));
      }
      if (i === first && query.needsId) return SYNTAX_ERROR;
      filter = (client) => ids[word].has(fields.id(client));
    } else filter = i === args.count ? SYNTAX_ERROR : readFilter(query, word, i++);
    if (typeof filter === 'string') return filter;
    const passes = filter;
    filters.set(word, word.startsWith('not-') ? (client) => !passes(client) : passes);
  }
  const all = [...filters.values()];
  return (client) => all.every((passes) => passes(client));
}

/** The filter `word` without its NOT, whose value is argument `i`. */
function readFilter<Client>(
  query: ClientQuery<Client>,
  word: string,
  i: number,
): ClientFilter<Client> | string {
  const { args, fields, databaseCount } = query;
  const text = query.textOf(args, i);
  const number = query.integerOf(args, i);
  if (word === 'skipme') {
    if (text.toLowerCase() === 'yes') return (client) => client !== query.caller;
    return text.toLowerCase() === 'no' ? () => true : SYNTAX_ERROR;
  }
  if (word === 'maxage' || word === 'idle') {
    if (number === null) return `ERR ${word} is not an integer or out of range`;
    if (number <= 0) return `ERR ${word} should be greater than 0`;
    const passedMs = word === 'idle' ? query.idleMs : query.ageMs;
    return (client) => passedMs(client) >= Number(number) * 1000;
  }
  const name = word.replace(/^not-/, '');
  switch (name) {
    case 'type': {
      const type = TYPES.get(text.toLowerCase());
      if (type === undefined) return `ERR Unknown client type '${query.printedOf(args, i)}'`;
      return (client) => fields.type(client) === type;
    }
    case 'user':
      if (!query.mayHaveUser(text)) return `ERR No such user '${query.printedOf(args, i)}'`;
      return (client) => fields.user(client) === text;
    case 'db':
      if (number === null || number > INT_MAX || number < -INT_MAX - 1) {
        return `ERR ${word.toUpperCase()} is not an integer or out of range`;
      }
      if (number < 0 || number >= databaseCount) {
        return `ERR ${word.toUpperCase()} number should be between 0 and ${databaseCount - 1}`;
      }
      return (client) => fields.database(client) === number;
    case 'flags':
    case 'capa': {
      if (!LETTERS[name].test(text)) {
        const filter = word === name ? 'provided' : word.toUpperCase();
        return `ERR Unknown ${name} found in the ${filter} filter: ${query.printedOf(args, i)}`;
      }
      const wanted = [...new Set(text)];
      return (client) => wanted.every((letter) => fields[name](client).includes(letter));
    }
    default: {
      const field = fields.texts.get(name);
      return field === undefined ? SYNTAX_ERROR : (client) => field(client) === text;
    }
  }
}
