// The connections to the nodes, in one group for each protocol, login and database that clients use.

import { TextMap } from '@slotmesh/machine/internal';
import type { ProxyCoreSettings } from '../settings/settings.ts';
import { type Greeting, greetingFor, type Login } from './greeting.ts';
import type { LinkHost } from './link-host.ts';
import { NodeAccess } from './node-access.ts';

/** A group is closed when it has had no client for this long, plus the time for which a command may be retried. */
const UNUSED_MS_MAX = 60_000;

/** What the clients of one group have in common. */
export interface AccessKey {
  readonly protocol: 2 | 3;
  /** Null: the proxy's own. */
  readonly login: Login | null;
  readonly database: number;
  /** They get Upstash's variants of commands. */
  readonly isUpstash?: boolean;
  /** The group has no clients, and serves `login-checks.ts`. */
  readonly checks?: 'logins' | 'databases';
}

/** The group for the proxy's own commands. */
export const OWN_ACCESS: AccessKey = { protocol: 2, login: null, database: 0 };

export class Accesses {
  readonly #host: LinkHost;
  readonly #settings: ProxyCoreSettings;
  #ownLogin: Login;
  #asksForMoved = false;
  readonly #byKey: TextMap<{ key: AccessKey; access: NodeAccess; usedMs: number }> = new TextMap();

  constructor(host: LinkHost, settings: ProxyCoreSettings) {
    this.#host = host;
    this.#settings = settings;
    this.#ownLogin = ownLoginOf(settings);
  }

  get all(): NodeAccess[] {
    return Array.from(this.#byKey.values(), ({ access }) => access);
  }

  get(key: AccessKey): NodeAccess {
    const name = nameOf(key);
    let entry = this.#byKey.get(name);
    if (entry === undefined) {
      const { connections } = this.#settings;
      const access = new NodeAccess(this.#host, key.protocol, this.#greetingOf(key), connections);
      entry = { key, access, usedMs: 0 };
      this.#byKey.set(name, entry);
    }
    entry.usedMs = this.#host.time.monotonicMs();
    return entry.access;
  }

  has(key: AccessKey): boolean {
    return this.#byKey.has(nameOf(key));
  }

  /** For a connection that asks one question, in RESP2. */
  plainGreeting(login: Login | null): Greeting {
    return greetingFor(2, login ?? this.#ownLogin, 0, false);
  }

  /** Connections that are opened from now on log in with this password. */
  changeOwnPassword(nodePassword: string): void {
    this.#ownLogin = ownLoginOf({ ...this.#settings, nodePassword });
    for (const { key, access } of this.#byKey.values()) access.greeting = this.#greetingOf(key);
  }

  /** The nodes may have a Sentinel port. Connections that are opened from now on say that they follow MOVED. */
  askForMoved(): void {
    this.#asksForMoved = true;
    for (const { key, access } of this.#byKey.values()) access.greeting = this.#greetingOf(key);
  }

  /** Call this regularly. Without it, every password that a `nopass` user has ever sent would keep its connections. */
  closeUnused(nowMs: number): void {
    const limitMs = UNUSED_MS_MAX + this.#settings.retrySeconds * 1000;
    for (const [name, entry] of this.#byKey) {
      if (entry.access.clientCount > 0 || isOwn(entry.key)) entry.usedMs = nowMs;
      if (nowMs - entry.usedMs <= limitMs) continue;
      this.#byKey.delete(name);
      entry.access.close();
    }
  }

  #greetingOf(key: AccessKey): Greeting {
    const { protocol, login, database } = key;
    const isCheck = key.checks !== undefined;
    const readsReplicas = this.#settings.reads !== 'primary' && !isCheck;
    const greeting = greetingFor(
      protocol,
      login ?? this.#ownLogin,
      database,
      readsReplicas,
      this.#asksForMoved,
      key.isUpstash,
    );
    if (isOwn(key)) return greeting;
    return { ...greeting, isUnobserved: isCheck, isOfClient: true };
  }
}

function isOwn({ login, database, checks }: AccessKey): boolean {
  return login === null && database === 0 && checks === undefined;
}

function nameOf({ protocol, login, database, isUpstash = false, checks }: AccessKey): string {
  return JSON.stringify([protocol, login?.user, login?.password, database, isUpstash, checks]);
}

/** Without a password the proxy does not log in. */
function ownLoginOf({ nodeUser, nodePassword }: ProxyCoreSettings): Login {
  return { user: nodePassword === '' ? '' : nodeUser, password: nodePassword };
}
