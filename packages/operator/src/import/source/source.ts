// The running source of an import: a standalone server or a cluster, as a list of primaries with their slots.
//
// An announced address may lead to another server. So a server has to show the id or the history that its announcer has named, and then each
// connection has to reach that very process.

import { SlotSet } from '@slotmesh/crc16-slots';
import { ReplyError } from '@slotmesh/resp';
import { type Info, infoOf } from '@slotmesh/resp/internal';
import type { ClusterReply } from '@slotmesh/slot-migration';
import type { ImportPart, Libraries } from '@slotmesh/slot-migration/internal';
import type { Server } from '../connection.ts';
import { Disruption, errorOf, ImportError, refuse } from '../errors.ts';
import { readLibraries } from '../libraries.ts';
import type { ImportAccess, ImportCommand } from '../ports.ts';
import { Channel, ClusterSurvey, nameOf, serverOf } from '../servers.ts';
import { ownersOfAll } from '../target.ts';
import type { Task } from '../tasks.ts';
import { isSentinel, watchedPrimary } from './sentinel.ts';
import { refuseStranger } from './source-link.ts';

export interface SourcePrimary extends Server {
  readonly slots: SlotSet;
  readonly info: Info;
  /** As they announce themselves: see `proveReplica`. A former primary counts as one. */
  readonly replicas: readonly Server[];
  readonly hasOpenSlots: boolean;
}

/** A replica that is down must not hold up the cut-over. */
const REPLICA_MS_MAX = 500;
/** A Sentinel that has just started has yet to meet its primary. */
const SENTINEL_MS_MAX = 3000;

export function isRedis6({ info }: SourcePrimary): boolean {
  return Number.parseInt(info.get('redis_version') ?? '', 10) === 6;
}

export class Source {
  readonly access: ImportAccess;
  readonly name: string;
  /** For the main line of the import. */
  readonly channel: Channel;
  readonly #survey: ClusterSurvey;
  readonly #sentinel: NonNullable<ImportCommand['sentinel']>;
  /** The processes and histories that a standalone source has had in this run. */
  readonly #known = new Set<string | undefined>();
  /** Its primaries in this run, by address. One that was replaced takes writes until it learns of that. */
  readonly #primaries = new Map<string, Server>();
  #isCluster = false;
  #hasSentinelLogin = false;

  constructor(access: ImportAccess, sentinel: ImportCommand['sentinel'] = {}) {
    this.access = access;
    this.name = nameOf(access) + (sentinel.name === undefined ? '' : `/${sentinel.name}`);
    this.channel = new Channel(access);
    this.#survey = new ClusterSurvey(access);
    this.#sentinel = sentinel;
  }

  /** In the order of their slots. @throws Disruption, ImportError */
  *primaries(channel: Channel = this.channel): Task<SourcePrimary[]> {
    const standalone = this.#isCluster ? null : yield* this.#standalone(channel);
    if (standalone !== null) return [standalone];
    this.#isCluster = true;
    const nodes = yield* this.#survey.nodes();
    return ownersOfAll(nodes, 'the source').map((node) => {
      const { info, view } = node.report!;
      const replicas = nodes.filter(({ primary }) => primary === node.id).map(serverOf);
      const hasOpenSlots = view.migrating.size + view.importing.size > 0;
      return { ...serverOf(node), slots: node.slots, info, replicas, hasOpenSlots };
    });
  }

  /** The primary of each part. @throws ImportError if the layout has changed: a moving slot is a write in one stream, and a deletion in another */
  *primariesOf(parts: readonly ImportPart[], channel?: Channel): Task<SourcePrimary[]> {
    const primaries = yield* this.primaries(channel);
    if (hasLayout(primaries, parts)) return primaries;
    throw new ImportError('IMPORT_FAILED', 'slots have moved between shards of the source');
  }

  /** A primary begins a new history when it gets its first replica. */
  recognize(history: string): void {
    this.#known.add(history);
  }

  /** @throws Disruption unless the server at the announced address is a replica of this primary */
  *proveReplica(replica: Server, primary: SourcePrimary): Task<Server> {
    const [reply] = yield* this.channel.exchange(replica, [['INFO']], REPLICA_MS_MAX);
    const info = infoIn(reply, replica);
    const follows =
      info.get('role') === 'slave' &&
      info.get('master_replid') === primary.info.get('master_replid');
    if (replica.runId !== undefined) return replica;
    if (replica.node !== undefined || follows) return { ...replica, runId: info.get('run_id') };
    this.channel.drop(replica);
    throw new Disruption(`the server at that address has no copy of ${nameOf(primary)}`);
  }

  libraries(primaries: readonly SourcePrimary[]): Task<Libraries> {
    return readLibraries(
      this.channel,
      primaries.filter((one) => !isRedis6(one)),
    );
  }

  /** After the first contact the callers try again themselves, and may have to lift a fence first. */
  get #patienceMs(): number {
    return this.#known.size === 0 ? SENTINEL_MS_MAX : 0;
  }

  /** Null if the given address is that of a cluster. A replica and a Sentinel name their primary. */
  *#standalone(channel: Channel): Task<SourcePrimary | null> {
    const { access } = this;
    const [reply] = this.#hasSentinelLogin ? [] : yield* channel.exchange(access, [['INFO']]);
    const { name } = this.#sentinel;
    const watched =
      reply === undefined || reply instanceof ReplyError
        ? yield* this.#withSentinelLogin(reply)
        : isSentinel(infoOf(reply)) &&
          (yield* watchedPrimary(channel, access, name, this.#patienceMs));
    if (watched) return this.#primaryOf(watched, yield* channel.info(watched));
    const first = infoIn(reply ?? null, access);
    if (name !== undefined) refuse(`${nameOf(access)} is no Sentinel. Leave out --sentinel-name`);
    if (first.get('cluster_enabled') === '1' && this.#known.size === 0) return null;
    if (first.get('role') !== 'slave') return this.#primaryOf(access, first);
    const named = {
      address: { host: `${first.get('master_host')}`, port: Number(first.get('master_port')) },
    };
    const info = yield* channel.info(named);
    if (historiesOf(info).includes(first.get('master_replid'))) return this.#primaryOf(named, info);
    channel.drop(named);
    throw new Disruption(
      `${nameOf(access)} names ${nameOf(named)} as its primary, and has no copy of the server there. Give the primary's address`,
    );
  }

  /** A Sentinel often has another login than its primary, or none. Null if the `refusal` of the usual one stands. */
  *#withSentinelLogin(refusal: ReplyError | undefined): Task<Server | null> {
    const { access, name } = this.#sentinel;
    if (access === undefined) return null;
    const channel = new Channel(access);
    try {
      if (refusal && !isSentinel(infoOf(...(yield* channel.exchange(access, [['INFO']])))))
        return null;
      this.#hasSentinelLogin = true;
      return yield* watchedPrimary(channel, access, name, this.#patienceMs);
    } finally {
      channel.close();
    }
  }

  #primaryOf({ address }: Server, info: Info): SourcePrimary {
    const name = nameOf({ address });
    if (info.get('role') !== 'master') throw new Disruption(`${name} is not a primary`);
    const ids = [info.get('run_id'), ...historiesOf(info)];
    if (this.#known.size > 0 && !ids.some((id) => this.#known.has(id))) refuseStranger(name);
    for (const id of ids) this.#known.add(id);
    const replicas: Server[] = [...info].flatMap(([name, line]) => {
      const [, host, own] = /^ip=(.+?),port=([1-9]\d*),/.exec(line) ?? [];
      return /^slave\d+$/.test(name) && host ? [{ address: { host, port: Number(own) } }] : [];
    });
    const named = [name, ...replicas.map(nameOf)];
    for (const [former, server] of this.#primaries) {
      if (!named.includes(former) && server.runId !== ids[0]) replicas.push(server);
    }
    this.#primaries.set(name, { address, runId: ids[0] });
    return { address, runId: ids[0], slots: SlotSet.ALL, info, replicas, hasOpenSlots: false };
  }

  close(): void {
    this.channel.close();
    this.#survey.close();
  }
}

function infoIn(reply: ClusterReply, server: Server): Info {
  const error = errorOf(reply, nameOf(server), 'INFO');
  if (error !== null) throw error;
  return infoOf(reply);
}

/** The present replication id, and the former one if there is one. */
export function historiesOf(info: Info): (string | undefined)[] {
  return [info.get('master_replid'), info.get('master_replid2')].filter((id) =>
    /[^0]/.test(id ?? ''),
  );
}

export function hasLayout(
  primaries: readonly Pick<SourcePrimary, 'slots'>[],
  parts: readonly ImportPart[],
): boolean {
  const isSame = ({ slots }: ImportPart, i: number) => slots.equals(primaries[i].slots);
  return primaries.length === parts.length && parts.every(isSame);
}
