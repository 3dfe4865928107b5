// The users that a configuration declares: `user` lines, and `requirepass` for the password of `default`.
//
// If both name a password for `default`, the later line wins. `nopass` never overrides `requirepass`, and an empty `requirepass` never
// overrides a `user` line: redis-server writes such lines into each file that it rewrites, and they would open the server by mistake.

import { AclError, DEFAULT_USER, type User, Users } from '@slotmesh/acl';
import { encodeText, quoteIfNeeded } from '@slotmesh/conf-file';
import { latin1 } from '@slotmesh/resp';
import type { Extensions } from './extensions.ts';
import { DirectiveError } from './table/directive.ts';
import type { DirectiveName } from './table/names.ts';

/** The directives that the declared users depend on. */
const INPUTS = [
  'requirepass',
  'acl-pubsub-default',
  'databases',
  'cluster-databases',
  'slotmesh-single-shard',
  'cluster-enabled',
];

/** Rules are bytes, and a configuration is UTF-8 text. */
export const bytesOfText = (text: string): string => latin1(encodeText(text));

/** The values of the other directives. */
interface ConfigValues {
  readonly extensions: Extensions;
  readonly passwordSource: string | null;
  text(name: DirectiveName): string;
  number(name: DirectiveName<'number'>): number;
  isOn(name: DirectiveName<'boolean'>): boolean;
}

export class DeclaredUsers {
  /** The next start will have a `requirepass`: it was loaded, or CONFIG REWRITE has written it. */
  startsWithRequirepass = false;
  readonly #config: ConfigValues;
  /** The rules of each `user` line, by the name. */
  readonly #lines = new Map<
    string,
    { readonly rules: readonly string[]; readonly source: object }
  >();
  /** `requirepass` stands after the line of `default`. */
  #isRequirepassLater = false;
  #users: Users | null = null;
  /** A line has been loaded since the users were made. */
  #isStale = true;

  constructor(config: ConfigValues) {
    this.#config = config;
  }

  /** Made when they are first needed, because a later line may change what an earlier one means. */
  get users(): Users {
    const users = this.#set;
    if (!this.#isStale) return users;
    this.#isStale = false;
    users.replaceAll(Array.from(this.#lines, ([name, { rules }]) => users.build(name, rules)));
    const applies =
      this.#isRequirepassLater ||
      this.#config.passwordSource !== null ||
      users.default.passwordHashes.length === 0;
    if (applies && this.#config.text('requirepass') !== '') this.applyRequirepass();
    return users;
  }

  get #set(): Users {
    const config = this.#config;
    this.#users ??= new Users(config.extensions.served.table, {
      get databaseCount() {
        if (!config.isOn('cluster-enabled')) return config.number('databases');
        const wanted = config.isOn('slotmesh-single-shard') ? config.number('databases') : 0;
        return Math.max(config.number('cluster-databases'), wanted);
      },
      allChannelsByDefault: () => config.text('acl-pubsub-default') === 'allchannels',
    });
    return this.#users;
  }

  get hasLines(): boolean {
    return this.#lines.size > 0;
  }

  /**
   * Takes what follows `user` in a line. It overrides a line of another source, because CONFIG REWRITE repeats the users of included files
   * and of the command line. Throws a {@link DirectiveError}. With `mayLoadMore`, unknown commands are left to {@link checkCommands}.
   */
  add(words: readonly string[], source: object, mayLoadMore = false): void {
    const [name, ...rules] = words.map(bytesOfText);
    if (this.#lines.get(name)?.source === source) {
      throw declarationError(
        words[0],
        'Duplicate user found. A user can only be defined once in config files',
      );
    }
    this.#check(name, rules, mayLoadMore);
    this.#lines.set(name, { rules, source });
    if (name === DEFAULT_USER) this.#isRequirepassLater = false;
    this.#isStale = true;
  }

  /** A directive was loaded from a file or the command line. Throws a {@link DirectiveError}. */
  directiveLoaded(name: string): void {
    if (name === 'requirepass') {
      this.#isRequirepassLater = true;
      this.startsWithRequirepass = this.#config.text(name) !== '';
    }
    if (INPUTS.includes(name)) this.#isStale = true;
    // After `allchannels`, a pattern without `resetchannels` before it is an error.
    if (name === 'acl-pubsub-default')
      for (const [user, { rules }] of this.#lines) this.#check(user, rules, true);
  }

  /** Extensions have changed the commands that rules can name. @internal */
  commandsChanged(): void {
    this.#users = null;
    this.#isStale = true;
  }

  /** Checks a line again when all extensions are loaded. Throws a {@link DirectiveError}. @internal */
  checkCommands(words: readonly string[]): void {
    const [name, ...rules] = words.map(bytesOfText);
    this.#check(name, rules, false);
  }

  #check(name: string, rules: readonly string[], mayLoadMore: boolean): void {
    try {
      this.#set.build(name, rules);
    } catch (error) {
      if (!(error instanceof AclError)) throw error;
      if (mayLoadMore && error.reason.includes('Unknown command')) return;
      throw declarationError(name, error.reason);
    }
  }

  /** Makes `requirepass` the only password of `default`. Returns why that was refused, or null. */
  applyRequirepass(): string | null {
    const password = this.#config.text('requirepass');
    try {
      this.users.set(DEFAULT_USER, [
        'resetpass',
        password === '' ? 'nopass' : `>${bytesOfText(password)}`,
      ]);
      return null;
    } catch (error) {
      if (!(error instanceof AclError)) throw error;
      return error.message;
    }
  }

  /** `requirepass` for CONFIG REWRITE: empty if ACL commands have changed the passwords, which a restart must not undo. */
  get requirepassInForce(): string {
    const password = this.#config.text('requirepass');
    const [hash] = this.users.build(DEFAULT_USER, [`>${bytesOfText(password)}`]).passwordHashes;
    const isOnlyPassword = this.users.default.passwordHashes.join() === hash;
    return isOnlyPassword || this.#config.text('aclfile') !== '' ? password : '';
  }

  /** What CONFIG REWRITE writes after `user`, for each user. With an `aclfile` there are no such lines. */
  lines(): string[] {
    return this.#config.text('aclfile') === '' ? this.users.list().map(lineOf) : [];
  }
}

function declarationError(name: string, reason: string): DirectiveError {
  return new DirectiveError(`Error in user declaration '${name}': ${reason}`);
}

function lineOf({ name, rules }: User): string {
  // Redis 7.0 does not write this flag for `default`, and it is on anyway.
  const words = [name, ...rules.filter((rule) => rule !== 'sanitize-payload')];
  const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
  try {
    const texts = words.map((word) =>
      decoder.decode(Uint8Array.from(word, (byte) => byte.charCodeAt(0))),
    );
    return texts.map(quoteIfNeeded).join(' ');
  } catch {
    throw new Error(`the name or a pattern of the user ${name} is not UTF-8: use an aclfile`);
  }
}
