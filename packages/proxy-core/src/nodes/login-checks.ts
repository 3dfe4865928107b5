// Asks a node whether it accepts a login or a database. The router repeats the question like a read, so it waits through a failover.
//
// AUTH and SELECT change their connection, so they have shared connections that carry nothing else. No answer is cached: a removed
// password is refused at once.

import { encodeCommand } from '@slotmesh/resp';
import { losslessArgumentOf } from '@slotmesh/resp/internal';
import type { ClusterNode, RoutedRequest, WriteReply } from '@slotmesh/router';
import { utf8Text } from '../runtime/bytes.ts';
import { type Task, waitFor } from '../runtime/task.ts';
import { type AccessKey, OWN_ACCESS } from './accesses.ts';
import { SharedCaller } from './caller.ts';
import type { Cluster } from './cluster.ts';
import type { Login } from './greeting.ts';
import type { RequestLink } from './request-link.ts';

const MINUS = 0x2d;

/** Returns the error, or null. */
export function checkLogin(cluster: Cluster, { user, password }: Login): Task<string | null> {
  return check(cluster, { ...OWN_ACCESS, checks: 'logins' }, ['AUTH', user, password]);
}

/** Returns the error, or null. A null `login` is the proxy's own. */
export function checkDatabase(
  cluster: Cluster,
  login: Login | null,
  database: number,
): Task<string | null> {
  return check(cluster, { ...OWN_ACCESS, login, checks: 'databases' }, ['SELECT', `${database}`]);
}

function* check(cluster: Cluster, key: AccessKey, words: readonly string[]): Task<string | null> {
  const { primaries, router, time } = cluster;
  if (primaries.hub === null) yield* cluster.untilLearnedOrUnreachable();
  return yield* waitFor<string | null>((resume) => {
    const caller = new AnyPrimaryCaller(cluster, key, (bytes, start, end) =>
      resume(bytes[start] === MINUS ? utf8Text(bytes.subarray(start + 1, end - 2)) : null),
    );
    router.sendBatch(time.monotonicMs(), caller, {
      slot: primaries.hubSlot(),
      bytes: encodeCommand(words.map(losslessArgumentOf)),
      replyCount: 1,
      isRead: true,
      needsPrimary: true,
    });
  });
}

/** Every primary knows the users, so one shard that is down stops no login. */
class AnyPrimaryCaller extends SharedCaller {
  readonly #cluster: Cluster;

  constructor(cluster: Cluster, key: AccessKey, write: WriteReply) {
    super(cluster.accesses.get(key).links, 0, write);
    this.#cluster = cluster;
  }

  override linkTo(node: ClusterNode, request: RoutedRequest): RequestLink {
    return super.linkTo(this.#cluster.primaries.hub ?? node, request);
  }
}
