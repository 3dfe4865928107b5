// `aclfile`: read at the start and by ACL LOAD, written by ACL SAVE. Its users replace all others, `default` and its `requirepass` too.
// So a file that would open a server which has a password is refused.

import { AclError, DEFAULT_USER, formatAclFile, parseAclFile, type User } from '@slotmesh/acl';
import type { AclFilePort } from '@slotmesh/commands';
import { errorText, fileFailureText } from '../error-text.ts';
import type { ServerOptions } from '../server-parts.ts';
import { StartError } from '../start-error.ts';
import { bytesOfText } from './declared-users.ts';

export class AclFile implements AclFilePort {
  readonly #options: ServerOptions;
  readonly #path: string;

  constructor(options: ServerOptions, path: string) {
    this.#options = options;
    this.#path = path;
  }

  /** Throws a {@link StartError}. */
  loadAtStart(): void {
    if (this.#options.config.declaredUsers.hasLines) {
      throw new StartError(
        'The configuration has both an aclfile and user lines. Move the lines into the aclfile.',
      );
    }
    try {
      this.load();
    } catch (error) {
      if (!(error instanceof AclError)) throw error;
      throw new StartError(`Aborting startup because of ACL errors: ${error.message}`);
    }
  }

  load(): void {
    const { users } = this.#options.config;
    const { memoryBudgetBytes } = this.#options.host.process;
    const loaded = parseAclFile(this.#read(), bytesOfText(this.#path), users, memoryBudgetBytes);
    const problem = this.#whyItOpens(loaded.find(({ name }) => name === DEFAULT_USER));
    if (problem !== null) throw this.#error(problem);
    users.replaceAll(loaded);
  }

  #read(): Uint8Array {
    let cause = errorText({ code: 'ENOENT' });
    try {
      const bytes = this.#options.host.files.read(this.#path);
      if (bytes !== null) return bytes;
    } catch (error) {
      cause = errorText(error);
    }
    throw this.#error(`cannot be read: ${cause}`);
  }

  #whyItOpens(user: User | undefined): string | null {
    const { config } = this.#options;
    const hasRequirepass = config.text('requirepass') !== '';
    if (user === undefined && (hasRequirepass || config.users.requiresLogin)) {
      return 'has no line for the user default, so the server would need no password. Add one, such as: user default on >PASSWORD ~* &* +@all';
    }
    return hasRequirepass && user?.isEnabled && user.needsNoPassword
      ? 'gives the user default nopass, so requirepass would have no effect. Give it a password there, or remove requirepass'
      : null;
  }

  #error(problem: string): AclError {
    return new AclError('BAD_FILE', `The ACL file ${bytesOfText(this.#path)} ${problem}`);
  }

  save(): string | null {
    const { host, config, log } = this.#options;
    try {
      host.files.replaceNow(this.#path, formatAclFile(config.users.list()));
      return null;
    } catch (error) {
      const reason = fileFailureText(error);
      log.warning(`ACL SAVE failed: ${reason}`);
      return reason;
    }
  }
}
