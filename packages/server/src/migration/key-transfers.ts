// MIGRATE's connections to other servers. A connection stays open for a while after its transfer, because keys are mostly moved in many
// small steps. Several clients may send keys to the same server at once: each transfer has a connection of its own.

import type { KeyTransferOutcome, KeyTransferRequest, TransferPort } from '@slotmesh/commands';
import type { Host } from '../runtime/host.ts';
import { TargetConnection } from './target-connection.ts';

const IDLE_CONNECTIONS_MAX = 64;
const IDLE_MS = 10_000;

export class KeyTransfers implements TransferPort {
  readonly #host: Host;
  /** Connections without a transfer, the oldest first. */
  readonly #idle = new Set<TargetConnection>();
  readonly #busy = new Set<TargetConnection>();

  constructor(host: Host) {
    this.#host = host;
  }

  get idleCount(): number {
    return this.#idle.size;
  }

  send(request: KeyTransferRequest, done: (outcome: KeyTransferOutcome) => void): void {
    const known = [...this.#idle].find((target) => target.leadsTo(request));
    if (known === undefined) {
      this.#run(this.#open(request), request, done);
      return;
    }
    this.#idle.delete(known);
    this.#run(known, request, (outcome) => {
      // The target may have closed an idle connection before it read the transfer. Then a new connection is tried.
      if (outcome.isUnread) this.#run(this.#open(request), request, done);
      else done(outcome);
    });
  }

  #open(request: KeyTransferRequest): TargetConnection {
    return new TargetConnection(this.#host, request, (target) => this.#idle.delete(target));
  }

  #run(
    target: TargetConnection,
    request: KeyTransferRequest,
    done: Parameters<TargetConnection['run']>[1],
  ): void {
    this.#busy.add(target);
    target.run(request, (outcome) => {
      this.#busy.delete(target);
      if (target.isOpen) this.#keep(target);
      done(outcome);
    });
  }

  #keep(target: TargetConnection): void {
    this.#idle.add(target);
    target.closeAfter(IDLE_MS);
    if (this.#idle.size > IDLE_CONNECTIONS_MAX) [...this.#idle][0].close();
  }

  /** Closes all connections. Transfers that are under way are not answered any more. */
  close(): void {
    for (const target of [...this.#idle, ...this.#busy]) target.close();
    this.#busy.clear();
  }
}
