// The running source of an import: a standalone server or a cluster, as a list of primaries with their slots.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { Info } from '@slotmesh/resp/internal';
import type { ImportPart } from '@slotmesh/slot-migration/internal';
import type { Server } from '../connection.ts';
import { Disruption, ImportError } from '../errors.ts';
import type { ImportAccess } from '../ports.ts';
import { Channel, ClusterSurvey, nameOf, serverOf } from '../servers.ts';
import { ownersOfAll } from '../target.ts';
import type { Task } from '../tasks.ts';

export interface SourcePrimary extends Server {
  readonly slots: SlotSet;
  readonly info: Info;
  readonly replicas: readonly Server[];
  readonly hasOpenSlots: boolean;
}

export class Source {
  readonly access: ImportAccess;
  readonly name: string;
  /** For the main line of the import. */
  readonly channel: Channel;
  readonly #survey: ClusterSurvey;
  #isCluster = false;

  constructor(access: ImportAccess) {
    this.access = access;
    this.name = nameOf(access);
    this.channel = new Channel(access);
    this.#survey = new ClusterSurvey(access);
  }

  /** In the order of their slots. @throws Disruption, ImportError */
  *primaries(channel: Channel = this.channel): Task<SourcePrimary[]> {
    if (!this.#isCluster) {
      const info = yield* channel.info(this.access);
      if (info.get('cluster_enabled') !== '1') return [yield* this.#standalone(channel, info)];
      this.#isCluster = true;
    }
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

  /** A server that has become a replica, as after FAILOVER, names its primary. */
  *#standalone(channel: Channel, first: Info): Task<SourcePrimary> {
    const port = Number(first.get('master_port'));
    const isReplica = first.get('role') === 'slave';
    const address = isReplica ? { host: `${first.get('master_host')}`, port } : this.access.address;
    const info = isReplica ? yield* channel.info({ address }) : first;
    if (info.get('role') !== 'master') {
      throw new Disruption(`${nameOf({ address })} is not a primary`);
    }
    const replicas = [...info].flatMap(([name, line]) => {
      const [, host, own] = /^ip=(.+?),port=([1-9]\d*),/.exec(line) ?? [];
      return /^slave\d+$/.test(name) && host ? [{ address: { host, port: Number(own) } }] : [];
    });
    return { address, slots: SlotSet.ALL, info, replicas, hasOpenSlots: false };
  }

  close(): void {
    this.channel.close();
    this.#survey.close();
  }
}

export function hasLayout(
  primaries: readonly Pick<SourcePrimary, 'slots'>[],
  parts: readonly ImportPart[],
): boolean {
  const isSame = ({ slots }: ImportPart, i: number) => slots.equals(primaries[i].slots);
  return primaries.length === parts.length && parts.every(isSame);
}
