import { DEFAULT_USER, type Users } from '@slotmesh/acl';
import { latin1 } from '@slotmesh/resp';

/** The login of the user `default`: a view of the server's users. */
export class DefaultUser {
  readonly #users: () => Users;

  constructor(users: () => Users) {
    this.#users = users;
  }

  /** Whether clients have to log in. */
  get hasPassword(): boolean {
    return this.#users().requiresLogin;
  }

  /** Whether a client may log in as this user. The time that this takes does not depend on the password. */
  verify(user: Uint8Array, password: Uint8Array): boolean {
    return this.#users().authenticate(latin1(user), latin1(password))?.name === DEFAULT_USER;
  }

  /** SHA-256 of each password as hex digits; none where no password is needed. */
  passwordHashes(): string[] {
    return [...this.#users().default.passwordHashes];
  }
}
