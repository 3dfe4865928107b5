// Finds keys with SCAN, on one primary after the other. A cursor is a node id and that node's own cursor.

import type { NodeView } from '@slotmesh/observer';
import { ReplyError } from '@slotmesh/resp';
import { DataError } from './data-error.ts';
import { factCommands, factsOf } from './key-facts.ts';
import type { DataRequests, Excerpt, KeyPage, KeyRow } from './messages.ts';
import { type Command, type NodeAccess, required } from './node-access.ts';

const PAGE_KEYS = 50;
/** The COUNT of SCAN grows up to this while few keys match. A longer step would delay the node's clients. */
const STEP_KEYS_MAX = 2000;
/** A request ends after this many steps, so that the user can stop a long search. */
const STEPS_MAX = 50;

export async function listKeys(
  access: NodeAccess,
  { pattern, type, cursor }: DataRequests['keys'],
): Promise<KeyPage> {
  const { primaries } = access;
  const filter = ['MATCH', Buffer.from(pattern || '*', 'latin1'), ...(type ? ['TYPE', type] : [])];
  let [id, position = '0'] = cursor.split(':');
  let at = cursor === '' ? 0 : primaries.findIndex((node) => node.id === id);
  if (at < 0) throw new DataError('the primaries have changed: search again');
  const keys: KeyRow[] = [];
  const problems: string[] = [];
  let count = PAGE_KEYS;
  for (let step = 0; step < STEPS_MAX && at < primaries.length && keys.length < PAGE_KEYS; step++) {
    const node = primaries[at];
    try {
      const scan: Command = ['SCAN', position, 'COUNT', String(count), ...filter];
      const [next, names] = required<[Excerpt, Excerpt[]]>((await access.read(node, [scan]))[0]);
      // A long step has met many matches at once, such as the keys of one hash tag. Repeat it as a short one.
      const isTooLong = count > PAGE_KEYS && names.length > 2 * PAGE_KEYS;
      count = isTooLong ? PAGE_KEYS : Math.min(2 * count, STEP_KEYS_MAX);
      if (isTooLong) continue;
      keys.push(...(await rowsOf(access, node, names)));
      position = next.bytes;
    } catch (error) {
      if (!(error instanceof DataError)) throw error;
      problems.push(
        error.message.startsWith(node.address)
          ? error.message
          : `${node.address}: ${error.message}`,
      );
      position = '0';
    }
    if (position === '0') at++;
  }
  return { keys, problems, next: at < primaries.length ? `${primaries[at].id}:${position}` : null };
}

/** Leaves out the keys that were deleted meanwhile. */
async function rowsOf(
  access: NodeAccess,
  node: NodeView,
  names: readonly Excerpt[],
): Promise<KeyRow[]> {
  if (names.length === 0) return [];
  const keys = names.map(({ bytes }) => Buffer.from(bytes, 'latin1'));
  const commands = keys.map((key, i) => (key.length < names[i].length ? [] : factCommands(key)));
  const replies = await access.read(node, commands.flat());
  return names
    .map((name, i) => {
      const own = replies.splice(0, commands[i].length);
      const isKnown = own.length > 0 && !(own[0] instanceof ReplyError);
      return { name, facts: isKnown ? factsOf(keys[i], own) : null };
    })
    .filter(({ facts }) => facts?.type !== 'none');
}
