// One process of `slotmesh rewind`. It is the tool that ships, with its temporary files in memory.

import { VirtualProcess } from '@slotmesh/memory-host';
import { replayData } from '@slotmesh/memory-host/internal';
import {
  type ImportAccess,
  ImportError,
  Rewind,
  type RewindCommand,
  type RewindPlan,
  type Scratch,
  StopSignal,
} from '@slotmesh/operator/internal';
import { concatBytes } from '@slotmesh/resp/internal';
import { MigrationError, NoReply } from '@slotmesh/slot-migration';
import { ToolWire } from '../import-runs/tool-wire.ts';
import type { Story } from '../story.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { Place } from '../world/contract.ts';
import { passwordOf } from '../world/directives.ts';
import type { Scene } from './scene.ts';

const TOOL_HOST = '10.206.0.1';

class MemoryScratch implements Scratch {
  readonly #files = new Map<string, Uint8Array[]>();

  append(name: string, bytes: Uint8Array): void {
    this.#files.set(name, [...(this.#files.get(name) ?? []), bytes.slice()]);
  }

  sizeOf(name: string): number | null {
    return this.#files.get(name)?.reduce((sum, { length }) => sum + length, 0) ?? null;
  }

  read(name: string, start: number, end: number): Uint8Array[] {
    const whole = concatBytes(this.#files.get(name) ?? []);
    return end > start ? [whole.subarray(start, end)] : [];
  }

  remove(name: string): void {
    this.#files.delete(name);
  }
}

export class RewindTool {
  /** `done`, `killed`, or the code of its error. Null while it runs. */
  ending: string | null = null;
  /** Its last words. */
  text = '';
  undoMs: number | undefined;
  readonly #world: ClusterWorld;
  readonly #program: VirtualProcess;

  /** `sent` gets each step of CLUSTER IMPORT that it sends. */
  constructor(
    world: ClusterWorld,
    address: Place,
    command: RewindCommand,
    sent: (step: string) => void = () => undefined,
  ) {
    this.#world = world;
    this.#program = new VirtualProcess(world.time);
    const print = (text: string): void => world.note('tool', `rewind: ${text}`);
    let count = 0;
    const job = new Rewind(command, {
      time: this.#program,
      cluster: this.#accessTo(address, sent),
      output: { step: print, note: print, status: () => undefined },
      uniqueId: () => `rewind-${world.events}-${count++}`,
      scratch: new MemoryScratch(),
      replay: replayData,
    });
    const failed = (error: unknown): void => {
      if (error instanceof ImportError || error instanceof MigrationError)
        this.#end(error.code, error.message);
      else world.fail(error);
    };
    const carryOut = ({ lines, start }: RewindPlan): void => {
      lines.forEach(print);
      if (start === null) this.#end('done', lines.join(' '));
      else {
        job.run(
          start(new StopSignal()),
          ({ text, undoMs }) => {
            this.undoMs = undoMs;
            this.#end('done', text);
          },
          failed,
        );
      }
    };
    this.#program.soon(() => job.run(job.plan(), carryOut, failed));
  }

  kill(): void {
    this.#end('killed', '');
  }

  *ended(scene: Scene): Story {
    yield scene.eventually('S12', () => (this.ending === null ? 'the rewind does not end' : null));
  }

  #end(ending: string, text: string): void {
    if (this.ending !== null) return;
    this.ending = ending;
    this.text = text;
    this.#world.note('tool', `rewind: [${ending}] ${text}`);
    this.#program.end();
    this.#world.network.sockets.processEnded(this.#program, TOOL_HOST, true);
  }

  #accessTo(address: Place, sent: (step: string) => void): ImportAccess {
    const [world, program] = [this.#world, this.#program];
    const open: ImportAccess['open'] = (to, timeoutMs, done) => {
      new ToolWire({
        ...{ program, timeoutMs },
        connect: (handler) => world.network.sockets.connect(program, TOOL_HOST, to, handler),
        sent: ([, second, step]) => second === 'IMPORT' && sent(String(step)),
        opened(wire) {
          if (wire instanceof NoReply) return done(wire);
          wire.send([['AUTH', passwordOf(world.options) ?? '']]);
          // A server of another cluster refuses the login, and then the commands.
          const readLine = (): void =>
            wire.read(timeoutMs, (reply) => {
              if (reply instanceof NoReply) done(reply);
              else if (reply.includes(0x0a)) done(wire);
              else readLine();
            });
          readLine();
        },
      });
    };
    return { address, open };
  }
}
