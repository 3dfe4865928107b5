// The connection to this server's primary. At most one is open, for as long as the rules of replication want it.

import type { PrimaryAddress } from '@slotmesh/replication';
import { type LinkId, NO_LINK, NO_NODE } from '@slotmesh/topology';
import type { Connection, ConnectionHandler, Host, Timer } from '../runtime/host.ts';
import { OutputQueue } from '../runtime/output-queue.ts';
import type { Turn } from '../runtime/turn.ts';
import { connectToMember, type ExpectedPeer } from '../security/peer-check.ts';

const SHARED_BYTES: number = 32 * 1024;
/**
 * An attempt to reach a member ends after a node timeout and this time. It may be stuck because the primary has lost its power, and after
 * a restart that primary waits for its replicas only a node timeout and 3 s.
 */
const MEMBER_GRACE_MS = 2000;
/** The kernel repeats a lost SYN after ever longer pauses. So an attempt also ends this long after the bus has found the member again. */
const STALE_ATTEMPT_MS = 250;

export interface PrimaryLinkListener {
  linkUp(link: number): void;
  /** `bytes` are the receiver's. */
  linkData(link: number, bytes: Uint8Array): void;
  linkDown(link: number): void;
}

export interface PrimaryLinkParts {
  readonly host: Host;
  readonly turn: Turn;
  readonly listener: PrimaryLinkListener;
  /** Whom the connection has to reach; null: any server. */
  readonly expectedAt?: (target: PrimaryAddress) => ExpectedPeer | null;
  /** How long opening the connection may take. */
  readonly connectTimeoutMs: () => number;
}

interface OpenLink {
  readonly number: number;
  readonly connection: Connection;
  readonly output: OutputQueue;
  readonly timer: Timer;
}

export class PrimaryLink {
  readonly #parts: PrimaryLinkParts;
  #open: OpenLink | null = null;
  #shared: Uint8Array = new Uint8Array(0);
  #sharedUsed = 0;
  /** The link of the bus on which the primary was last seen to answer. */
  #busLink: LinkId = NO_LINK;

  constructor(parts: PrimaryLinkParts) {
    this.#parts = parts;
  }

  connect(number: number, target: PrimaryAddress): void {
    const { host, turn, listener, connectTimeoutMs } = this.#parts;
    this.destroy();
    const current = (): OpenLink | null => (this.#open?.number === number ? this.#open : null);
    const handler: ConnectionHandler = {
      onOpened: () => {
        const link = current();
        link?.timer.cancel();
        if (link !== null) listener.linkUp(number);
      },
      onData: (chunk) => {
        if (current() !== null) listener.linkData(number, this.#copyOf(chunk));
      },
      onDrained: () => current()?.output.flush(),
      onClosed: () => {
        if (current() === null) return;
        this.#forget();
        listener.linkDown(number);
      },
    };
    const expected = this.#parts.expectedAt?.(target) ?? null;
    let isAccepted = false;
    const accepted = (): void => {
      isAccepted = true;
    };
    const address = { host: target.host, port: target.port };
    const connection =
      expected === null
        ? host.network.connect(address, handler)
        : connectToMember(host, address, { ...expected, accepted }, handler);
    const nodeTimeoutMs = expected?.members.core.options.nodeTimeoutMs ?? Number.POSITIVE_INFINITY;
    const timeoutMs = Math.min(connectTimeoutMs(), nodeTimeoutMs + MEMBER_GRACE_MS);
    const deadline = host.time.after(timeoutMs, () => connection.destroy());
    const watch = expected && this.#watchReturn(expected, () => isAccepted || connection.destroy());
    const timer = {
      cancel: (): void => {
        deadline.cancel();
        watch?.cancel();
      },
    };
    this.#open = { number, connection, output: new OutputQueue(turn, connection), timer };
  }

  /** Calls `returned` soon after the member has answered on a new link of the bus. */
  #watchReturn({ members: { topology }, id }: ExpectedPeer, returned: () => void): Timer {
    const { time } = this.#parts.host;
    const answeringLink = (): LinkId => {
      const node = topology.find(id ?? '');
      return node === NO_NODE || topology.pingSentMs(node) !== 0
        ? NO_LINK
        : topology.outboundLink(node);
    };
    this.#busLink = answeringLink() === NO_LINK ? this.#busLink : answeringLink();
    const look = (): void => {
      const link = answeringLink();
      const isNew = link !== NO_LINK && link !== this.#busLink;
      if (isNew) this.#busLink = link;
      timer = time.after(STALE_ATTEMPT_MS, isNew ? returned : look);
    };
    let timer = time.after(STALE_ATTEMPT_MS, look);
    return { cancel: () => timer.cancel() };
  }

  /** Short chunks share a buffer, because allocating one for each would take a twentieth of a replica's time. */
  #copyOf(chunk: Uint8Array): Uint8Array {
    if (chunk.length > SHARED_BYTES / 4) return chunk.slice();
    if (this.#sharedUsed + chunk.length > this.#shared.length) {
      this.#shared = new Uint8Array(SHARED_BYTES);
      this.#sharedUsed = 0;
    }
    const start = this.#sharedUsed;
    this.#sharedUsed += chunk.length;
    this.#shared.set(chunk, start);
    return this.#shared.subarray(start, this.#sharedUsed);
  }

  send(number: number, bytes: Uint8Array): void {
    if (number === this.#open?.number) this.#open.output.push(bytes);
  }

  /** Closes the link when everything written has been sent. The rules hear nothing of it any more. */
  close(number: number): void {
    if (number !== this.#open?.number) return;
    const { output } = this.#open;
    this.#forget();
    output.end();
  }

  setReading(on: boolean): void {
    if (on) this.#open?.connection.resume();
    else this.#open?.connection.pause();
  }

  /** Closes the link as if the primary had done so, because its data are of no use. */
  fail(): void {
    const number = this.#open?.number;
    if (number === undefined) return;
    this.destroy();
    this.#parts.listener.linkDown(number);
  }

  /** Closes the link. The rules hear nothing of it. */
  destroy(): void {
    const connection = this.#open?.connection;
    this.#forget();
    connection?.destroy();
  }

  #forget(): void {
    this.#open?.timer.cancel();
    this.#open = null;
  }
}
