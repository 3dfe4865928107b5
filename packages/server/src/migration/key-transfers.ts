// MIGRATE's connections to other servers. A connection stays open for a while after its transfer, because keys are mostly moved in many
// small steps. Several clients may send keys to the same server at once: each transfer has a connection of its own.

import type { KeyTransferOutcome, KeyTransferRequest, TransferPort } from '@slotmesh/commands';
import type { Host } from '../runtime/host.ts';
import type { Members } from '../security/peer-check.ts';
import { type ExpectedTarget, TargetConnection } from './target-connection.ts';

const IDLE_CONNECTIONS_MAX = 64;
const IDLE_MS = 10_000;

export class KeyTransfers implements TransferPort {
  readonly #host: Host;
  readonly #members: () => Members | null;
  /** Connections without a transfer, the oldest first. */
  readonly #idle = new Set<TargetConnection>();
  readonly #busy = new Set<TargetConnection>();

  /** `members`: null outside of a cluster. */
  constructor(host: Host, members: () => Members | null) {
    this.#host = host;
    this.#members = members;
  }

  get idleCount(): number {
    return this.#idle.size;
  }

  send(request: KeyTransferRequest, done: (outcome: KeyTransferOutcome) => void): void {
    const expected = expectedTarget(this.#members(), request);
    const known = [...this.#idle].find((target) => target.leadsTo(request, expected));
    if (known === undefined) {
      this.#run(this.#open(request, expected), request, done);
      return;
    }
    this.#idle.delete(known);
    this.#run(known, request, (outcome) => {
      // The target may have closed an idle connection before it read the transfer. Then a new connection is tried.
      if (outcome.isUnread) this.#run(this.#open(request, expected), request, done);
      else done(outcome);
    });
  }

  #open(request: KeyTransferRequest, expected: ExpectedTarget | null): TargetConnection {
    return new TargetConnection(this.#host, request, expected, (one) => this.#idle.delete(one));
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

/**
 * Whom the keys of an open slot have to reach: the slot's target, if the command names its address. Otherwise any member, because a tool
 * that repairs a slot sends keys elsewhere. A member refuses keys of a slot that it neither owns nor imports. Null: any server.
 */
function expectedTarget(
  members: Members | null,
  { host, port, origin }: KeyTransferRequest,
): ExpectedTarget | null {
  if (members === null || origin === undefined) return null;
  const { topology } = members;
  const target = topology.migratingSlots.get(origin.slot);
  if (target !== undefined) {
    const address = topology.addressOf(target);
    const isNamed = address.host === host && [address.port, address.altPort].includes(port);
    if (isNamed) return { members, id: topology.idOf(target) };
  }
  const isOpen = target !== undefined || topology.importingSlots.has(origin.slot);
  return isOpen && !origin.isCopy ? { members, id: null } : null;
}
