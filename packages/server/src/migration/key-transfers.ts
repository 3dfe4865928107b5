// MIGRATE's connections to other servers. A connection stays open for a while after its transfer, because keys are mostly moved in many
// small steps. Several clients may send keys to the same server at once: each transfer has a connection of its own.

import type { KeyTransferOutcome, KeyTransferRequest, TransferPort } from '@slotmesh/commands';
import type { HeldReplies } from '../replies/position-waits.ts';
import type { Host, Timer } from '../runtime/host.ts';
import type { Members } from '../security/peer-check.ts';
import { type ExpectedTarget, TargetConnection } from './target-connection.ts';

const IDLE_CONNECTIONS_MAX = 64;
const IDLE_MS = 10_000;
const NOT_SYNCED = 'IOERR error or timeout syncing the append-only file. No key was sent';

type Done = (outcome: KeyTransferOutcome) => void;

/** See `WritePath`. */
interface SourceFile {
  syncAcknowledged(waiter: HeldReplies): boolean;
}

export class KeyTransfers implements TransferPort {
  readonly #host: Host;
  readonly #members: () => Members | null;
  /** Connections without a transfer, the oldest first. */
  readonly #idle = new Set<TargetConnection>();
  readonly #busy = new Set<TargetConnection>();
  readonly #file: SourceFile | undefined;
  /** The time limits of transfers that wait for the file. */
  readonly #waiting = new Set<Timer>();

  /** `members`: null outside of a cluster. */
  constructor(host: Host, members: () => Members | null, file?: SourceFile) {
    this.#file = file;
    this.#host = host;
    this.#members = members;
  }

  get idleCount(): number {
    return this.#idle.size;
  }

  /** Keys of an open slot are synced here first. Otherwise a loss of power could bring older values back, which would replace the target's. */
  send(request: KeyTransferRequest, done: Done): void {
    const expected = expectedTarget(this.#members(), request);
    const end = (isSynced: boolean): void => {
      if (!this.#waiting.delete(timer)) return;
      timer.cancel();
      if (isSynced) this.#start(request, expected, done);
      else done({ isStored: Array(request.keyCount).fill(false), error: NOT_SYNCED });
    };
    const waiter = { release: () => end(true), refuse: () => end(false) };
    if (expected === null || !this.#file?.syncAcknowledged(waiter)) {
      this.#start(request, expected, done);
      return;
    }
    const timer = this.#host.time.after(request.timeoutMs, waiter.refuse);
    this.#waiting.add(timer);
  }

  #start(request: KeyTransferRequest, expected: ExpectedTarget | null, done: Done): void {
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
    for (const timer of this.#waiting) timer.cancel();
    this.#waiting.clear();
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
