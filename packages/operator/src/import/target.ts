// The cluster that imports: its shards with their records, and CLUSTER IMPORT for all of them.

import { SLOT_COUNT, SlotSet } from '@slotmesh/crc16-slots';
import type { CommandArgument, Reply } from '@slotmesh/resp';
import type { Info } from '@slotmesh/resp/internal';
import type { ClusterTask } from '@slotmesh/slot-migration';
import {
  type ClusterAccess,
  type Command,
  type ImportRecord,
  parseImportRecord,
} from '@slotmesh/slot-migration/internal';
import { isLive, isLoading, isReplaced, ownersOf, type SurveyedNode } from '../admin/survey.ts';
import type { Server } from './connection.ts';
import { all, Disruption, ImportError } from './errors.ts';
import type { ImportAccess } from './ports.ts';
import { Channel, ClusterSurvey, nameOf, serverOf } from './servers.ts';
import type { Task } from './tasks.ts';

/** A shard, by its primary. */
export interface Shard extends Server {
  readonly slots: SlotSet;
  readonly info: Info;
  /** Null also if this release cannot read it. */
  readonly record: ImportRecord | null;
  readonly isImporting: boolean;
  readonly replicas: readonly SurveyedNode[];
}

export function importCommand(...words: readonly (CommandArgument | number)[]): Command {
  return ['CLUSTER', 'IMPORT', ...words.map((one) => (typeof one === 'number' ? `${one}` : one))];
}

export class Target {
  readonly access: ImportAccess;
  /** For the main line of the import. */
  readonly channel: Channel;
  readonly #survey: ClusterSurvey;

  constructor(access: ImportAccess) {
    this.access = access;
    this.channel = new Channel(access);
    this.#survey = new ClusterSurvey(access);
  }

  /** Also those without slots. One that is loading counts as silent: its INFO lacks keys and the record, and it refuses commands. */
  *nodes(): Task<SurveyedNode[]> {
    const silence = 'LOADING its data';
    return (yield* this.#survey.nodes()).map((node) =>
      isLoading(node) ? { ...node, report: null, silence } : node,
    );
  }

  /** @throws Disruption unless each slot has one primary that answers */
  *shards(): Task<Shard[]> {
    const nodes = yield* this.nodes();
    return ownersOfAll(nodes, 'the cluster').map((node) => {
      const { info } = node.report!;
      return {
        ...serverOf(node),
        slots: node.slots,
        info,
        record: parseImportRecord(info.get('import_record') ?? ''),
        isImporting: info.get('import_active') === '1',
        replicas: nodes.filter(({ primary }) => primary === node.id),
      };
    });
  }

  /** Runs a task of the cluster tool, which knows the nodes of the last survey. */
  perform<T>(work: (cluster: ClusterAccess) => ClusterTask<T>): Task<T> {
    return this.#survey.perform(work);
  }

  /** The shards, which all have to be part of this import. */
  *shardsOf(id: string): Task<(Shard & { readonly record: ImportRecord })[]> {
    return (yield* this.shards()).map((shard) => {
      const { record } = shard;
      if (record?.id === id) return { ...shard, record };
      throw new LostRecord(
        'IMPORT_FAILED',
        `${nameOf(shard)} is not part of this import any more: it has lost its data, or the import was aborted`,
      );
    });
  }

  /** Sends the same commands to each shard. */
  broadcast(
    shards: readonly Shard[],
    commands: readonly Command[],
    channel: Channel = this.channel,
  ): Task<Reply[][]> {
    return all(shards.map((shard) => channel.call(shard, commands)));
  }

  /** Sends a command, and waits for the replicas that are online. Returns the shards in which one lags. */
  *replicate(shards: readonly Shard[], command: Command, waitMs: number): Task<Shard[]> {
    const { channel } = this;
    const send = function* (shard: Shard): Task<Shard[]> {
      const info = yield* channel.info(shard, 'replication');
      const online = [...info.values()].filter((line) => line.includes('state=online')).length;
      const wait = ['WAIT', String(online), String(waitMs)];
      const [, count] = yield* channel.call(shard, [command, wait]);
      return Number(count) < online ? [shard] : [];
    };
    return (yield* all(shards.map(send))).flat();
  }

  close(): void {
    this.channel.close();
    this.#survey.close();
  }
}

/** A shard has come back without the record. */
export class LostRecord extends ImportError {}

/** The primaries that have slots. @throws Disruption unless they answer, and have each slot once */
export function ownersOfAll(nodes: readonly SurveyedNode[], subject: string): SurveyedNode[] {
  const live = nodes.filter(isLive);
  const owners = ownersOf(nodes).filter((node) => !isReplaced(node, live));
  const silent = owners.find(({ report }) => report === null);
  if (silent !== undefined) throw new Disruption(`${silent.name}: ${silent.silence}`);
  const union = owners.reduce((sum, { slots }) => sum.union(slots), SlotSet.EMPTY);
  const sum = owners.reduce((count, { slots }) => count + slots.count, 0);
  if (union.count === SLOT_COUNT && sum === SLOT_COUNT) return owners;
  throw new Disruption(`slots of ${subject} have no owner, or several. 'check' says more`);
}
