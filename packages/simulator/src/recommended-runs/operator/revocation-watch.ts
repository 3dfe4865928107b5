// Checks S16 at each event. The model is one bit for each node and revoked login: the node has accepted it, and then refused it.

import { demand } from '../../join-runs/rules.ts';
import type { ClusterWorld } from '../../world/cluster-world.ts';
import type { Observer } from '../../world/contract.ts';
import type { SimulatedNode } from '../../world/simulated-node.ts';

export interface Login {
  readonly user: string;
  readonly password: string;
}

interface Standing {
  /** The user as the node had it at the last look. Only another one needs a new hash. */
  line: string | undefined;
  /** When the node learned of the revocation. Null while it accepts the login. */
  learnedMs: number | null;
}

interface Revocation {
  readonly login: Login;
  readonly savedAfterMs: number;
  readonly standings: Map<SimulatedNode, Standing>;
}

export function accepts({ server }: SimulatedNode, { user, password }: Login): boolean {
  return server.config.users.authenticate(user, password) !== null;
}

export class RevocationWatch implements Observer {
  readonly #world: ClusterWorld;
  #revoked: Revocation[] = [];

  constructor(world: ClusterWorld) {
    this.#world = world;
  }

  /** To be called before the first step of the revocation. A node that stops sooner than `savedAfterMs` after it has learned may forget. */
  revoke(login: Login, nodes: readonly SimulatedNode[], savedAfterMs: number): void {
    this.#revoked.push({ login, savedAfterMs, standings: new Map() });
    for (const node of nodes) this.settled(node);
  }

  /** The operator grants the login again. */
  grant({ user, password }: Login): void {
    this.#revoked = this.#revoked.filter(
      ({ login }) => login.user !== user || login.password !== password,
    );
  }

  started(node: SimulatedNode): void {
    this.settled(node);
  }

  settled(node: SimulatedNode): void {
    if (!node.isUp) return;
    for (const { login, standings } of this.#revoked) {
      const line = node.server.config.users.get(login.user)?.line;
      const standing = standings.get(node);
      if (standing !== undefined && standing.line === line) continue;
      if (accepts(node, login)) {
        demand(
          'S16',
          typeof standing?.learnedMs === 'number' &&
            `${node.index} accepts the revoked login ${login.user} ${login.password} again`,
        );
        standings.set(node, { line, learnedMs: null });
      } else if (standing !== undefined) {
        standing.line = line;
        standing.learnedMs ??= this.#world.nowMs;
      }
    }
  }

  stopped(node: SimulatedNode): void {
    for (const { standings, savedAfterMs } of this.#revoked) {
      const learnedMs = standings.get(node)?.learnedMs ?? null;
      if (learnedMs !== null && this.#world.nowMs - learnedMs < savedAfterMs)
        standings.delete(node);
    }
  }

  losingFiles(node: SimulatedNode): void {
    for (const { standings } of this.#revoked) standings.delete(node);
  }
}
