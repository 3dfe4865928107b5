// The commands with which a client starts a connection: they log in, and choose the protocol and the database.

/** How a client starts a connection. Every field is optional: a server without a password needs nothing. */
export interface Login {
  /** Absent or empty: the default user. */
  readonly user?: string | undefined;
  /** Absent: no login. Empty is a password only together with a user, who may have `nopass`. */
  readonly password?: string | undefined;
  /** Default 0. */
  readonly database?: number | undefined;
  /** Default 2. */
  readonly protocol?: 2 | 3 | undefined;
}

/** The commands to send before any other. Each has one reply, and an error reply means that the login has failed. */
export function loginCommands(login: Login): string[][] {
  // ioredis has these names. Ignoring them would choose the default user and database 0.
  const { username, db } = login as { username?: string; db?: unknown };
  const { user = username, password, database = typeof db !== 'object' && Number(db) } = login;
  const hasLogin = password !== undefined && (password !== '' || Boolean(user));
  const commands: string[][] = [];
  if (Number(login.protocol) === 3) {
    commands.push(['HELLO', '3', ...(hasLogin ? ['AUTH', user || 'default', password] : [])]);
  } else if (hasLogin) {
    commands.push(['AUTH', ...(user ? [user] : []), password]);
  }
  if (database) commands.push(['SELECT', String(database)]);
  return commands;
}

/** A server that does not know AUTH or HELLO quotes their arguments in its error. */
export function withoutArguments(error: string): string {
  return error.replace(/, with args beginning.*/s, '');
}

/** The error of a login, without the password. */
export function refusalText(message: string, command: readonly unknown[]): string {
  const password = command.includes('AUTH') ? String(command.at(-1)) : '';
  if (/^WRONGPASS invalid username-password pair[a-z .]*$|^ERR invalid password$/.test(message)) {
    // It is sent as it is, because a server that was started from the same secret has the line end too.
    return /[\r\n]$/.test(password) ? `${message} (The password ends with a line end)` : message;
  }
  const text = withoutArguments(message);
  const isOwnText = /^ERR (AUTH <password> called|unknown command .\w+.$)|^NOPROTO/.test(text);
  return isOwnText || password.trim() === '' ? text : text.replaceAll(password.trim(), '***');
}
