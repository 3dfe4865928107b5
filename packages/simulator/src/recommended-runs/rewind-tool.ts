// One process of `slotmesh rewind`. It is the tool that ships, with its temporary files in memory.

import { replayData } from '@slotmesh/memory-host/internal';
import {
  type ImportAccess,
  ImportError,
  Rewind,
  type RewindCommand,
  type RewindPlan,
  type RewindResult,
  type Scratch,
  StopSignal,
} from '@slotmesh/operator/internal';
import { concatBytes } from '@slotmesh/resp/internal';
import { MigrationError, NoReply } from '@slotmesh/slot-migration';
import { ToolWire } from '../import-runs/tool-wire.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { Place } from '../world/contract.ts';
import { passwordOf } from '../world/directives.ts';
import { ToolProcess } from './tool-process.ts';

const POSITIONS = /Z@([\d@-]+)/g;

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

export class RewindTool extends ToolProcess {
  undoMs: number | undefined;
  /** Of its plan, as `--json` prints them. */
  steps: readonly object[] = [];
  readonly #until: RewindCommand['until'];

  /** `sent` gets each step of CLUSTER IMPORT that it sends. */
  constructor(
    world: ClusterWorld,
    address: Place,
    command: RewindCommand,
    sent: (step: string) => void = () => undefined,
  ) {
    super(world, 'rewind');
    this.#until = command.until;
    const { print } = this;
    let count = 0;
    const job = new Rewind(command, {
      time: this.program,
      cluster: this.#accessTo(address, sent),
      output: { step: print, note: print, status: () => undefined },
      uniqueId: () => `rewind-${world.events}-${count++}`,
      scratch: new MemoryScratch(),
      replay: replayData,
    });
    const failed = (error: unknown): void => {
      if (error instanceof ImportError || error instanceof MigrationError)
        this.end(error.code, error.message);
      else world.fail(error);
    };
    const succeeded = ({ text, undoMs }: RewindResult): void => {
      this.undoMs = undoMs;
      this.end('done', text);
    };
    const carryOut = ({ lines, steps, start }: RewindPlan): void => {
      this.steps = steps;
      lines.forEach(print);
      if (start === null) this.end('done', lines.join(' '));
      else this.whenConfirmed(() => job.run(start(new StopSignal()), succeeded, failed));
    };
    this.program.soon(() => job.run(job.plan(), carryOut, failed));
  }

  /** The positions that it has listed for an ambiguous time, as an operator reads them. */
  get choices(): { atMs: number; positions: string[] }[] {
    const [, list = ''] = /is ambiguous.*--dry-run(.*)/.exec(this.text) ?? [];
    const until = this.#until;
    if (typeof until === 'string' || !('atMs' in until)) return [];
    return [...list.matchAll(POSITIONS)].map(([, names]) => ({
      atMs: until.atMs,
      positions: names.split('@'),
    }));
  }

  #accessTo(address: Place, sent: (step: string) => void): ImportAccess {
    const { world, program } = this;
    const open: ImportAccess['open'] = (to, timeoutMs, done) => {
      new ToolWire({
        ...{ program, timeoutMs },
        connect: (handler) => this.connect(to, handler),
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
