// One process of `slotmesh config` or `slotmesh restore`. It is the tool that ships.

import { type AdminCommand, AdminError, ClusterAdmin } from '@slotmesh/operator';
import { TaskRunner } from '@slotmesh/operator/internal';
import { MigrationError } from '@slotmesh/slot-migration';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { Place } from '../world/contract.ts';
import { passwordOf } from '../world/directives.ts';
import { ToolProcess } from './tool-process.ts';

interface Flags {
  /** Default: that of the founding. */
  readonly password?: string;
  readonly replaceKeys?: boolean;
}

export class AdminTool extends ToolProcess {
  constructor(world: ClusterWorld, address: Place, command: AdminCommand, flags: Flags = {}) {
    super(world, command.name);
    const { password = passwordOf(world.options) ?? '', replaceKeys = false } = flags;
    const runner = new TaskRunner({
      host: {
        time: this.program,
        network: { connect: (to, handler) => this.connect(to, handler) },
      },
      credentials: { password },
      clientName: 'tool',
    });
    const admin = new ClusterAdmin({ seeds: [address], replaceKeys, onStep: this.print });
    const then =
      <T>(next: (value: T) => void) =>
      (end: { readonly value: T } | { readonly error: Error }): void => {
        if ('value' in end) next(end.value);
        else if (end.error instanceof AdminError || end.error instanceof MigrationError)
          this.end(end.error.code, end.error.message);
        else world.fail(end.error);
      };
    this.program.soon(() =>
      runner.run(
        admin.plan(command),
        then(({ lines, start }) => {
          lines.forEach(this.print);
          if (start === null) return this.end('done', lines.join(' '));
          const ended = then<{ outcome: string }>(({ outcome }) => this.end(outcome, ''));
          this.whenConfirmed(() => runner.run(start(), ended));
        }),
      ),
    );
  }
}
