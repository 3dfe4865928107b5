// One connection to a server that MIGRATE sends keys to.

import type { KeyTransferOutcome, KeyTransferRequest } from '@slotmesh/commands';
import { ProtocolError } from '@slotmesh/resp';
import { KeyTransfer, NEW_CONNECTION, type TargetState } from '@slotmesh/slot-migration';
import type { Connection, ConnectionHandler, Host, Timer } from '../runtime/host.ts';
import { connectToMember, type ExpectedPeer } from '../security/peer-check.ts';

/** The words of redis-server. */
const FAILURES = {
  connecting: 'IOERR error or timeout connecting to the client',
  writing: 'IOERR error or timeout writing to target instance',
  reading: 'IOERR error or timeout reading to target instance',
};

/** A piece of this size is the last one in its turn. */
const TURN_BYTES = 64 * 1024;

export type ExpectedTarget = Pick<ExpectedPeer, 'members' | 'id'>;

interface Outcome extends KeyTransferOutcome {
  /** The target has closed the connection and has answered nothing. */
  readonly isUnread: boolean;
}

interface RunningTransfer {
  readonly transfer: KeyTransfer;
  readonly timeoutMs: number;
  readonly done: (outcome: Outcome) => void;
}

export class TargetConnection implements ConnectionHandler {
  isOpen = true;
  readonly #host: Host;
  readonly #target: KeyTransferRequest;
  /** Null: any server. */
  readonly #expected: ExpectedTarget | null;
  readonly #closed: (target: TargetConnection) => void;
  readonly #connection: Connection;
  #isConnected = false;
  #isYielding = false;
  #state: TargetState = NEW_CONNECTION;
  #running: RunningTransfer | null = null;
  /** Ends a transfer that makes no progress, or an idle connection. */
  #timer: Timer | null = null;

  constructor(
    host: Host,
    target: KeyTransferRequest,
    expected: ExpectedTarget | null,
    closed: (target: TargetConnection) => void,
  ) {
    this.#host = host;
    this.#target = target;
    this.#closed = closed;
    this.#expected = expected;
    const address = { host: target.host, port: target.port };
    const { credentials } = target;
    const rejected = (reason: string): void => this.#finish(`ERR No key was sent. ${reason}`);
    this.#connection =
      expected === null
        ? host.network.connect(address, this)
        : connectToMember(host, address, { ...expected, credentials, rejected }, this);
  }

  leadsTo({ host, port }: KeyTransferRequest, expected: ExpectedTarget | null): boolean {
    const isChecked = expected === null || this.#expected?.id === expected.id;
    return isChecked && this.#target.host === host && this.#target.port === port;
  }

  run(request: KeyTransferRequest, done: (outcome: Outcome) => void): void {
    const transfer = new KeyTransfer(request, this.#state);
    this.#running = { transfer, timeoutMs: request.timeoutMs, done };
    this.#goOn();
    // All keys have expired meanwhile.
    if (transfer.isOver) this.#host.time.soon(() => this.#finish(null));
  }

  /** Something has moved: sends what can be sent, and waits for the target again. */
  #goOn(): void {
    const running = this.#running;
    if (running === null) return;
    const mayWrite = this.#isConnected || this.#expected === null;
    while (mayWrite && this.#connection.unsentBytes === 0 && !this.#isYielding) {
      const piece = running.transfer.next();
      if (piece === null) break;
      this.#connection.write(piece);
      if (piece.length >= TURN_BYTES) this.#yield();
    }
    this.#setTimer(running.timeoutMs, () => this.#fail(false));
  }

  /** Clients are served before the next values are read. */
  #yield(): void {
    this.#isYielding = true;
    this.#host.time.soon(() => {
      this.#isYielding = false;
      this.#goOn();
    });
  }

  #setTimer(delayMs: number, act: () => void): void {
    this.#timer?.cancel();
    this.#timer = this.#host.time.after(delayMs, act);
  }

  closeAfter(idleMs: number): void {
    this.#setTimer(idleMs, () => this.close());
  }

  close(): void {
    this.#running = null;
    this.#timer?.cancel();
    if (!this.isOpen) return;
    this.isOpen = false;
    this.#closed(this);
    this.#connection.destroy();
  }

  #fail(isClosed: boolean): void {
    const running = this.#running;
    if (running === null) return;
    const { hasReplies } = running.transfer;
    this.#finish(FAILURES[this.#step(isClosed)], isClosed && !hasReplies);
  }

  /** What was under way. redis-server notices only when it writes that a connection was refused. */
  #step(isClosed: boolean): keyof typeof FAILURES {
    if (!this.#isConnected) return isClosed ? 'writing' : 'connecting';
    return this.#connection.unsentBytes > 0 ? 'writing' : 'reading';
  }

  /** `failure`: the connection is of no use any more. */
  #finish(failure: string | null, isUnread = false): void {
    const running = this.#running;
    if (running === null) return;
    const { isStored, refusal, targetState } = running.transfer;
    this.#running = null;
    this.#timer?.cancel();
    this.#state = targetState;
    // After an error it is not known which database is selected.
    if (failure !== null || refusal !== null) this.close();
    const refused = refusal === null ? null : `ERR Target instance replied with error: ${refusal}`;
    running.done({ isStored, error: refused ?? failure, isUnread });
  }

  // ---- what the connection reports ---------------------------------------------------------------------------------

  onOpened(): void {
    this.#isConnected = true;
    this.#goOn();
  }

  onData(chunk: Uint8Array): void {
    const running = this.#running;
    if (running === null) {
      this.close();
      return;
    }
    try {
      running.transfer.receive(chunk.slice());
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.#fail(false);
      return;
    }
    if (running.transfer.isOver) this.#finish(null);
    else this.#goOn();
  }

  onDrained(): void {
    this.#goOn();
  }

  onClosed(): void {
    if (this.#running !== null) this.#fail(true);
    else this.close();
  }
}
