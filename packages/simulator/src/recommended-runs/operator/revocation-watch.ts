// Checks S16 at each event. The model is one bit for each node and revoked login: the node has accepted it, and then refused it.
// The exemptions `unsaved-revocation` and `lost-revocation` let a node forget.

import type { OperatorCommand, OperatorOutcome } from '@slotmesh/cluster-core';
import { demand } from '../../join-runs/rules.ts';
import type { ClusterWorld } from '../../world/cluster-world.ts';
import { NODES_FILE, type Observer } from '../../world/contract.ts';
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
  /** Whether the node has saved the revocation. */
  isSaved: boolean;
  /** What lets the node accept the login once more. It ends when the node has saved the revocation. */
  exemption: 'unsaved-revocation' | 'lost-revocation' | null;
}

interface Revocation {
  readonly login: Login;
  readonly savedAfterMs: number;
  readonly standings: Map<SimulatedNode, Standing>;
}

export function accepts({ server }: SimulatedNode, { user, password }: Login): boolean {
  return server.config.users.authenticate(user, password) !== null;
}

/** Whether the node's table has an entry for the user. A deleted user has an entry too. */
function hasEntry({ server }: SimulatedNode, { user }: Login): boolean {
  return server.cluster?.definitions?.shared('users')?.knows(user) === true;
}

/** Whether that entry is on the disk. */
function hasSaved(node: SimulatedNode, login: Login): boolean {
  const table = node.server.cluster?.definitions?.shared('users');
  return !!table && hasEntry(node, login) && 'isSaved' in table && table.isSaved === true;
}

export class RevocationWatch implements Observer {
  readonly #world: ClusterWorld;
  #revoked: Revocation[] = [];

  constructor(world: ClusterWorld) {
    this.#world = world;
  }

  /** To be called before the first step of the revocation. A node that has learned has `savedAfterMs` to save that. */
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
      const hasChanged = standing === undefined || standing.line !== line;
      if (hasChanged && accepts(node, login)) {
        if (standing?.exemption) this.#world.history.tally.excuse('S16', standing.exemption);
        else
          demand(
            'S16',
            typeof standing?.learnedMs === 'number' &&
              `${node.index} accepts the revoked login ${login.user} ${login.password} again`,
          );
        standings.set(node, { line, learnedMs: null, isSaved: false, exemption: null });
      } else if (standing !== undefined) {
        standing.line = line;
        if (hasChanged && standing.learnedMs === null) {
          standing.learnedMs = this.#world.nowMs;
          // The node has crashed before it saved the user, or has not joined yet. Its members may still have the login.
          if (!hasEntry(node, login)) standing.exemption ??= 'unsaved-revocation';
        }
        if (standing.learnedMs === null || standing.isSaved || !hasSaved(node, login)) continue;
        standing.isSaved = true;
        standing.exemption = null;
      }
    }
  }

  stopped(node: SimulatedNode): void {
    for (const { standings, savedAfterMs } of this.#revoked) {
      const standing = standings.get(node);
      if (standing === undefined || standing.learnedMs === null || standing.isSaved) continue;
      if (this.#world.nowMs - standing.learnedMs < savedAfterMs)
        standing.exemption ??= 'unsaved-revocation';
    }
  }

  losingFiles(node: SimulatedNode): void {
    // The file of the users is lost only together with nodes.conf.
    if (node.disk.read(NODES_FILE) === null) this.#forget(node);
  }

  /** A node that is removed from its cluster gives up that cluster's users, and starts with its flags like a new one. */
  executed(node: SimulatedNode, command: OperatorCommand, { ok }: OperatorOutcome): void {
    if (ok && command.kind === 'reset') this.#forget(node);
  }

  #forget(node: SimulatedNode): void {
    for (const { standings } of this.#revoked) {
      const standing = standings.get(node);
      if (standing === undefined) continue;
      // A start without the user teaches the node nothing.
      if (standing.learnedMs === null) standings.delete(node);
      else standings.set(node, { ...standing, isSaved: false, exemption: 'lost-revocation' });
    }
  }
}
