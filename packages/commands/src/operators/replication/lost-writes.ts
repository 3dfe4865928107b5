// LOSTWRITES, which only slotmesh has. `slotmesh lost-writes` sends it to each node.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord } from '../../bytes/bytes.ts';
import { SYNTAX_ERROR } from '../../data/errors.ts';
import type { CommandContext } from '../../engine/context.ts';
import type { LostWritesFile } from '../../ports/lost-writes-port.ts';
import { answerWhenDone, NOT_SUPPORTED } from './persistence.ts';

/** More than any file system allows. The rest of a longer name is not decoded. */
const NAME_BYTES_MAX = 1024;

export function lostwritesCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const store = context.server.ports.lostWrites;
  if (store === undefined) context.error(NOT_SUPPORTED);
  else if (args.count === 2 && isWord(args, 1, 'LIST')) {
    const files = store.list();
    if (typeof files === 'string') context.error(files);
    else writeFiles(reply, files);
  } else if (args.count === 3 && isWord(args, 1, 'DELETE')) {
    answerWhenDone(context, (done) => store.delete(nameOf(args), done));
  } else if (args.count === 3 && isWord(args, 1, 'RELEASE')) {
    context.server.ports.replication?.releaseHistory?.(nameOf(args));
    reply.simple('OK');
  } else if (args.count === 4 && isWord(args, 1, 'READ')) {
    const offset = integerOf(args, 3);
    if (offset === null || offset < 0) context.error('ERR the offset must be 0 or more');
    else answerWhenDone(context, (done) => store.read(nameOf(args), Number(offset), done));
  } else context.error(SYNTAX_ERROR);
}

function nameOf({ buffer, starts, ends }: Arguments): string {
  const end = Math.min(ends[2], starts[2] + NAME_BYTES_MAX);
  return new TextDecoder().decode(new Uint8Array(buffer.subarray(starts[2], end)));
}

function writeFiles(reply: ReplyWriter, files: readonly LostWritesFile[]): void {
  reply.array(files.length);
  for (const { name, sizeBytes, modifiedMs, forkOffset, count } of files) {
    const numbers = Object.entries({
      count,
      bytes: sizeBytes,
      'time-ms': Math.floor(modifiedMs),
      'fork-offset': forkOffset,
    });
    reply.map(2 + numbers.length);
    reply.text('name');
    reply.bulk(new TextEncoder().encode(name));
    reply.text('kind');
    reply.text(forkOffset === null ? 'copy' : 'commands');
    for (const [field, value] of numbers) {
      reply.text(field);
      if (value === null) reply.null();
      else reply.integer(value);
    }
  }
}
