// A connection of `slotmesh import` on the simulated network.

import type { VirtualProcess, VirtualSocket } from '@slotmesh/memory-host';
import type { Wire } from '@slotmesh/operator/internal';
import { encodeCommands } from '@slotmesh/resp';
import type { ConnectionHandler } from '@slotmesh/server';
import { NoReply } from '@slotmesh/slot-migration';
import type { Command } from '@slotmesh/slot-migration/internal';

const CLOSED = new NoReply('the connection was closed');

interface WireParts {
  readonly program: VirtualProcess;
  readonly timeoutMs: number;
  connect(handler: ConnectionHandler): VirtualSocket;
  opened(result: Wire | NoReply): void;
  sent(command: Command, socket: VirtualSocket): void;
}

export class ToolWire implements Wire {
  readonly socket: VirtualSocket;
  readonly #parts: WireParts;
  /** What has arrived while the tool did not read. The socket is paused behind it. */
  #chunk: Uint8Array | null = null;
  #waiting: ((result: Uint8Array | NoReply) => void) | null = null;

  constructor(parts: WireParts) {
    this.#parts = parts;
    this.socket = parts.connect({
      onOpened: () => this.#waiting?.(new Uint8Array(0)),
      onData: (chunk) => this.#take(chunk),
      onClosed: () => this.#waiting?.(CLOSED),
    });
    this.read(parts.timeoutMs, (result) => parts.opened(result instanceof NoReply ? result : this));
  }

  get isOpen(): boolean {
    return this.socket.isOpen;
  }

  send(commands: readonly Command[]): void {
    if (!this.isOpen) return;
    this.socket.write(encodeCommands(commands));
    for (const command of commands) this.#parts.sent(command, this.socket);
  }

  read(timeoutMs: number, done: (result: Uint8Array | NoReply) => void): void {
    const { program } = this.#parts;
    const chunk = this.#chunk;
    if (this.#waiting !== null) throw new Error('two tasks read one connection');
    this.#chunk = null;
    if (chunk !== null || !this.isOpen) {
      program.soon(() => done(chunk ?? CLOSED));
      return;
    }
    const timer = program.after(timeoutMs, () => {
      this.close();
      this.#waiting?.(new NoReply(`no reply within ${timeoutMs} ms`));
    });
    this.#waiting = (result) => {
      timer.cancel();
      this.#waiting = null;
      done(result);
    };
    this.socket.resume();
  }

  close(): void {
    this.#chunk = null;
    this.socket.destroy();
  }

  #take(chunk: Uint8Array): void {
    if (this.#waiting !== null) this.#waiting(chunk);
    else {
      this.#chunk = chunk;
      this.socket.pause();
    }
  }
}
