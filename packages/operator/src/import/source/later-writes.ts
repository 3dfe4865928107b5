// Finds out from its backlog whether a source has taken writes since an import has finished.

import { changesData, isNoteOfSlots } from '@slotmesh/replication/internal';
import { CommandDecoder } from '@slotmesh/resp';
import { isWord } from '@slotmesh/resp/internal';
import type { ImportPosition, ImportRecord } from '@slotmesh/slot-migration/internal';
import { nameOf } from '../servers.ts';
import { Condition, type Task } from '../tasks.ts';
import { READ_FENCE, showsFence } from './fence.ts';
import { hasLayout, type Source, type SourcePrimary } from './source.ts';
import { isInHistory, SourceLink } from './source-link.ts';

/** What a fenced server still sends: expiries, and the cached count of a HyperLogLog. */
const BEHIND_FENCE = ['DEL', 'UNLINK', 'HDEL', 'PFCOUNT'];

/** Null if the cluster has got all its data, and otherwise why that may not be so. */
export function* laterWrites(
  source: Source,
  { parts }: ImportRecord,
  needsFence: boolean,
): Task<string | null> {
  const primaries = yield* source.primaries();
  if (!hasLayout(primaries, parts)) return 'its slots have moved since';
  for (const [i, primary] of primaries.entries()) {
    const name = nameOf(primary);
    const isFenced = showsFence((yield* source.channel.exchange(primary, [READ_FENCE]))[0]);
    if (needsFence && !isFenced) return `${name} takes writes`;
    const { position } = parts[i];
    const first = Number(primary.info.get('repl_backlog_first_byte_offset'));
    if (
      position === null ||
      !isInHistory(primary.info, position) ||
      !(first <= position.offset + 1)
    ) {
      return `${name} no longer knows whether it has taken writes since`;
    }
    if (!(yield* hasSentOnly(isFenced ? BEHIND_FENCE : [], source, primary, position))) {
      return `the data of ${name} have changed since`;
    }
  }
  return null;
}

/** Whether the source has moved no slot since `position`, and has sent no write but those in `names`. */
function* hasSentOnly(
  names: readonly string[],
  { access }: Source,
  primary: SourcePrimary,
  position: ImportPosition,
): Task<boolean> {
  const end = Number(primary.info.get('master_repl_offset'));
  if (end === position.offset) return true;
  const changed = new Condition();
  const link = new SourceLink(access, primary, () => changed.notify());
  const decoder = new CommandDecoder();
  try {
    yield* link.synchronize([position]);
    if (link.snapshot !== null) return false;
    for (let { offset } = position; ; yield* changed.wait()) {
      for (const [, bytes] of link.stream.pieces(offset, link.stream.end)) decoder.push(bytes);
      while (decoder.next()) {
        const isChange = changesData(decoder) || isNoteOfSlots(decoder);
        if (isChange && !names.some((name) => isWord(decoder, 0, name))) return false;
      }
      offset = link.stream.end;
      if (offset >= end) return true;
      if (link.failure !== null) throw link.failure;
      link.stream.trim(offset);
      link.trimmed();
    }
  } finally {
    link.close();
  }
}
