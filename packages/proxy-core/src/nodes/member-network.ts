// Connections that lead only to nodes of the proxy's cluster.
//
// A node of another cluster would execute a command, or redirect it into its own cluster. So a connection counts as open only when its
// address has been checked, and a handler must not write before `onOpened`. It waits for as long as the node is silent. A host name can
// lead to several nodes, so the check must have reached the same IP address as the connection.

import type { NodeAddress } from '@slotmesh/router';
import type { Connection, ConnectionHandler, HostNetwork } from '../runtime/host.ts';
import { startTask } from '../runtime/task.ts';
import type { Turn } from '../runtime/turn.ts';
import type { ClusterIdentity } from './cluster-identity.ts';
import { addressOf } from './members.ts';

/** A connection is closed if this many checks have reached other IP addresses. */
const MISSES_MAX = 3;
const AMBIGUOUS = 'its name leads to changing addresses';

/** A connection that is not closed. */
interface Line {
  readonly address: string;
  readonly connection: Connection;
  /** It has passed the check. */
  isAdmitted: boolean;
  /** Why the proxy has closed it. */
  refusal: string | null;
}

export class MemberNetwork implements HostNetwork {
  readonly isTls: boolean;
  readonly #network: HostNetwork;
  readonly #turn: Turn;
  readonly #identity: ClusterIdentity;
  readonly #lines: Set<Line> = new Set();
  /** What waits for a check, by address. */
  readonly #waiting: Map<string, ((peer: string | null) => void)[]> = new Map();

  constructor(network: HostNetwork, turn: Turn, identity: ClusterIdentity) {
    this.isTls = network.isTls ?? false;
    this.#network = network;
    this.#turn = turn;
    this.#identity = identity;
  }

  connect(node: NodeAddress, handler: ConnectionHandler): Connection {
    const identity = this.#identity;
    let misses = 0;
    const decide = (peer: string | null): void => {
      if (!this.#lines.has(line) || line.refusal !== null) return;
      const isOther = peer !== null && peer !== connection.remoteAddress;
      const refusal = isOther && ++misses === MISSES_MAX ? AMBIGUOUS : identity.refusalOf(node);
      if (refusal !== null) refuse(line, refusal);
      else if (peer === null || isOther) this.#afterCheck(node, connection.remoteAddress, decide);
      else {
        line.isAdmitted = true;
        handler.onOpened?.();
      }
    };
    const connection = this.#network.connect(node, {
      onOpened: () => this.#afterCheck(node, connection.remoteAddress, decide),
      onData: handler.onData.bind(handler),
      onDrained: () => handler.onDrained?.(),
      onFinished: () => {
        identity.doubt(node);
        if (handler.onFinished === undefined) connection.end();
        else handler.onFinished();
      },
      onClosed: (reason) => {
        this.#lines.delete(line);
        if (reason?.kind !== 'closed') identity.doubt(node);
        handler.onClosed(line.refusal === null ? reason : { kind: 'failed', code: line.refusal });
      },
    });
    const line: Line = { address: addressOf(node), connection, isAdmitted: false, refusal: null };
    this.#lines.add(line);
    return connection;
  }

  /** Closes the connections to an address. A node can leave the cluster without a restart, and a name can lead to the wrong node. */
  disconnect(node: NodeAddress, problem: string): void {
    const address = addressOf(node);
    for (const line of this.#lines) if (line.address === address) refuse(line, problem);
  }

  /** Checks an address again, although its connections are open. */
  recheck(node: NodeAddress): void {
    this.#identity.doubt(node);
    this.#afterCheck(node, '', () => undefined);
  }

  /** Only an open connection would show that the member has ended since its check. */
  #isStillChecked(node: NodeAddress, peer: string): boolean {
    if (!this.#identity.isChecked(node, peer)) return false;
    if (this.#identity.refusalOf(node) !== null) return true;
    const address = addressOf(node);
    for (const line of this.#lines) if (line.isAdmitted && line.address === address) return true;
    return false;
  }

  /** Connections that open at the same time share one check. */
  #afterCheck(
    node: NodeAddress,
    peer: string,
    proceed: (checkedPeer: string | null) => void,
  ): void {
    const address = addressOf(node);
    const others = this.#waiting.get(address);
    if (others !== undefined) others.push(proceed);
    else if (this.#isStillChecked(node, peer)) proceed(peer);
    else {
      const waiting = [proceed];
      this.#waiting.set(address, waiting);
      startTask(this.#turn, this.#identity.check(node), (checkedPeer) => {
        this.#waiting.delete(address);
        for (const one of waiting) one(checkedPeer);
      });
    }
  }
}

function refuse(line: Line, refusal: string): void {
  line.refusal = refusal;
  line.connection.destroy();
}
