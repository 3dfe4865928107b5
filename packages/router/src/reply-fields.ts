// Reads the replies from which the router learns. A reply of another shape than expected is an error here, because it must not look like an
// empty cluster.

import { type Reply, ReplyError } from '@slotmesh/resp';
import * as lenient from '@slotmesh/resp/internal';
import { RouterError } from './errors.ts';

/** The elements of an array or a set. @throws RouterError `UNEXPECTED_REPLY`, `ERROR_REPLY` */
export function listOf(reply: Reply | undefined): readonly Reply[] {
  if (Array.isArray(reply) || reply instanceof Set) return lenient.listOf(reply);
  if (reply instanceof ReplyError) throw new RouterError('ERROR_REPLY', reply.message);
  throw new RouterError('UNEXPECTED_REPLY', `expected a list of values, not ${typeof reply}`);
}

/** The fields of a map, or of a flat array. @throws RouterError `UNEXPECTED_REPLY`, `ERROR_REPLY` */
export function fieldsOf(reply: Reply | undefined): ReadonlyMap<string, Reply> {
  return lenient.fieldsOf(reply instanceof Map ? reply : listOf(reply));
}
