// The nodes of a cluster for people: by address instead of id.

import { parseEndpoint, withoutPassword } from '@slotmesh/connect';
import type { ClusterTask, ClusterView, KnownNode, NodeAddress } from '@slotmesh/migration';
import { UsageError } from './errors.ts';

const ASK_TIMEOUT_MS = 5000;

/** A cluster as its primaries describe it. */
export class ClusterNames {
  readonly primaries: readonly KnownNode[];
  readonly #nodes: ReadonlyMap<string, KnownNode>;

  constructor(views: readonly ClusterView[]) {
    // A node may not know its own address, so the others are asked first.
    const nodes = new Map<string, KnownNode>();
    for (const node of views.flatMap((view) => view.nodes)) {
      if ((nodes.get(node.id)?.host ?? '') === '') nodes.set(node.id, node);
    }
    this.#nodes = nodes;
    this.primaries = views.flatMap(({ self, nodes: known }) =>
      known.filter(({ id }) => id === self),
    );
  }

  addressOf(id: string): string {
    const node = this.#nodes.get(id);
    return node === undefined || node.host === '' ? id : `${node.host}:${node.port}`;
  }

  /** Replaces all ids in a text by addresses. */
  readable(text: string): string {
    return text.replaceAll(/\b[0-9a-f]{40}\b/g, (id) => this.addressOf(id));
  }

  /** The id of a primary from any of its addresses, its id, or the beginning of that. @throws UsageError */
  *idOf(name: string): ClusterTask<string> {
    let matches = this.primaries.filter(
      ({ id }) => id.startsWith(name) || this.addressOf(id) === name,
    );
    if (matches.length === 0 && /[:/]/.test(name)) {
      const found = yield* askForId(parseEndpoint(name).address);
      matches = this.primaries.filter(({ id }) => id === found);
    }
    if (matches.length === 1) return matches[0].id;
    const all = this.primaries.map(({ id }) => this.addressOf(id)).join(', ');
    const problem =
      matches.length === 0 ? 'no primary is' : 'several primaries have ids that begin with';
    throw new UsageError(`${problem} ${withoutPassword(name)}. The primaries are ${all}`);
  }

  replicasOf(id: string): number {
    return [...this.#nodes.values()].filter(({ primary }) => primary === id).length;
  }
}

/** A node has more addresses than the one that it announces, such as its host names. Null if no node answers there. */
function* askForId(address: NodeAddress): ClusterTask<string | null> {
  const call = { address, command: ['CLUSTER', 'MYID'], timeoutMs: ASK_TIMEOUT_MS };
  const [id] = (yield { kind: 'call', calls: [call] }).replies;
  return id instanceof Uint8Array ? new TextDecoder().decode(id) : null;
}
