// What the processes of the operator's tools share: the question before the work, a slow connection, and the ways to end.

import { VirtualProcess, type VirtualSocket } from '@slotmesh/memory-host';
import { concatBytes } from '@slotmesh/resp/internal';
import type { ConnectionHandler } from '@slotmesh/server';
import type { Story } from '../story.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { Place } from '../world/contract.ts';
import type { Scene } from './scene.ts';

const TOOL_HOST = '10.206.0.1';

/** A connection that carries a long pipeline in pieces, so that other clients get between its commands. */
export interface Uplink {
  readonly pieceBytes: number;
  readonly everyMs: number;
  /** Called after each piece that has more bytes behind it. */
  sent(): void;
}

export class ToolProcess {
  /** `done`, `killed`, or the code of its error. Null while it runs. */
  ending: string | null = null;
  /** Its last words. */
  text = '';
  /** Null: it sends at full speed. */
  uplink: Uplink | null = null;
  protected readonly world: ClusterWorld;
  protected readonly program: VirtualProcess;
  readonly #name: string;
  #asks = false;
  /** The work that waits for the operator's answer. */
  #work: (() => void) | null = null;

  constructor(world: ClusterWorld, name: string) {
    this.world = world;
    this.program = new VirtualProcess(world.time);
    this.#name = name;
  }

  /** Has it stop after its plan, as it does without `--yes`. To be called in the event that has started it. */
  askFirst(): this {
    this.#asks = true;
    return this;
  }

  *planned(scene: Scene): Story {
    yield scene.eventually('S12', () =>
      this.ending === null && this.#work === null ? `the ${this.#name} has no plan` : null,
    );
  }

  confirm(): void {
    if (this.#work !== null) this.program.soon(this.#work);
    this.#work = null;
  }

  kill(): void {
    this.end('killed', '');
  }

  *ended(scene: Scene): Story {
    yield scene.eventually('S12', () =>
      this.ending === null ? `the ${this.#name} does not end` : null,
    );
  }

  protected whenConfirmed(work: () => void): void {
    if (this.#asks) this.#work = work;
    else work();
  }

  protected readonly print = (text: string): void =>
    this.world.note('tool', `${this.#name}: ${text}`);

  protected end(ending: string, text: string): void {
    if (this.ending !== null) return;
    this.ending = ending;
    this.text = text;
    this.print(`[${ending}] ${text}`);
    this.program.end();
    this.world.network.sockets.processEnded(this.program, TOOL_HOST, true);
  }

  protected connect(to: Place, handler: ConnectionHandler): VirtualSocket {
    const socket = this.world.network.sockets.connect(this.program, TOOL_HOST, to, handler);
    const write = socket.write.bind(socket);
    let unsent: Uint8Array = new Uint8Array(0);
    const sendPiece = (): void => {
      const { uplink } = this;
      const size = uplink?.pieceBytes ?? unsent.length;
      write(unsent.subarray(0, size));
      unsent = unsent.subarray(size);
      if (uplink === null || unsent.length === 0) return;
      this.program.after(uplink.everyMs, sendPiece);
      this.program.soon(() => uplink.sent());
    };
    socket.write = (bytes) => {
      const isIdle = unsent.length === 0;
      unsent = concatBytes([unsent, bytes]);
      if (isIdle) sendPiece();
    };
    return socket;
  }
}
