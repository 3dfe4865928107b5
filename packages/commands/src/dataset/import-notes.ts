// Names the atomic migrations to this shard in the append-only file, as auxiliary fields do in an RDB file. A replica that restarts from
// its file and continues the stream has to hide the same keys as before.
//
// The note is the message of an ECHO, because every server skips that. Redis 7.0 would refuse a file with CLUSTER SYNCSLOTS.

import type { Arguments } from '@slotmesh/resp';
import { latin1Of } from '../bytes/bytes.ts';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import { importField, importOfField, type NamedSlots } from './import-fields.ts';

const HEAD = 'slotmesh-slot-imports';

/** Lists all migrations that are under way, a line `field=value` for each. */
export function importNote(imports: readonly NamedSlots[]): Arguments {
  const lines = imports.map((one) => importField(one).join('='));
  return new CommandBuffer().begin('ECHO').word([HEAD, ...lines].join('\n'));
}

/** The migrations that an ECHO names; null if it is no note. */
export function importsOfNote(args: Arguments): NamedSlots[] | null {
  const [head, ...lines] = latin1Of(args, 1).split('\n');
  if (head !== HEAD) return null;
  return lines.flatMap((line) => {
    const [field] = line.split('=', 1);
    return importOfField(field, line.slice(field.length + 1)) ?? [];
  });
}
