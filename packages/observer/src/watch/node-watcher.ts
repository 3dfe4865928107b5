// Polls one address, on a connection of its own, and keeps the latest replies. So no node waits for another.
//
// | how often | what | why |
// |---|---|---|
// | every tick | CLUSTER INFO | it is cheap, and changes with every failure and promotion |
// | every round, and when CLUSTER INFO has changed | INFO, CLUSTER NODES, events, slow log, migrations | the view |
// | every tenth round | FUNCTION LIST | one finding needs it |
// | as the budget allows | slot statistics | see `slot-sweep.ts` |

import { SlotSet } from '@slotmesh/crc16-slots';
import { type Reply, ReplyError } from '@slotmesh/resp';
import { fieldsOf, type Info, infoOf, textOf } from '@slotmesh/resp/internal';
import {
  type ClusterReply,
  type ClusterTask,
  type NodeAddress,
  NoReply,
} from '@slotmesh/slot-migration';
import type { Access, Command } from '../nodes/access.ts';
import { newRunner, type TaskRunner } from '../nodes/access.ts';
import { failureOf, numberOf } from '../nodes/replies.ts';
import type { MigrationView } from '../view/view.ts';
import { EventFeed } from './event-feed.ts';
import type { HeatMap } from './heat-map.ts';
import { atomicMigrationsOf, listMigrationsOn } from './migrations.ts';
import type { NodeTable, TableReader } from './node-tables.ts';
import { productOf } from './server-name.ts';
import { SlotSweep } from './slot-sweep.ts';
import { SlowLog } from './slow-log.ts';

/** Counted in ticks and not in time: if the observer itself stalls, no node is blamed. */
const SILENT_AFTER_TICKS = 6;
/** Long, because each new connection to a hanging node stays in its accept queue. */
const REPLY_MS_MAX = 10_000;
const LIBRARIES_INTERVAL_MS = 10_000;
/** A shorter interval gives a rate that jumps. */
const RATE_INTERVAL_MS_MIN = 500;
const LATENCY_SAMPLES = 5;
/** Other servers ignore the second section. */
const INFO: Command = ['INFO', 'default', 'slotmesh', 'crossslotstats'];
/** The fields of CLUSTER INFO that do not change in a quiet cluster. */
const STATE_FIELDS = /^cluster_(?:state|slots_\w+|known_nodes|size|\w+_epoch):.*$/gm;

/** The answer for an address that has neither answered nor failed yet. */
export const NOT_ASKED_YET: NoReply = new NoReply('it has not been asked yet');

export interface WatcherParts {
  readonly access: Access;
  readonly heat: HeatMap;
  readonly tables: TableReader;
  /** The node's table or its failure has changed, or it has new events. */
  readonly onChange: () => void;
}

export class NodeWatcher {
  readonly feed: EventFeed = new EventFeed();
  readonly slowLog: SlowLog = new SlowLog();
  readonly sweep: SlotSweep;
  /** Why the node does not answer. Null if it does. */
  failure: NoReply | ReplyError | null = NOT_ASKED_YET;
  /** Unix time. Null if it has never answered. */
  answeredAtMs: number | null = null;
  table: NodeTable | null = null;
  info: Info = new Map();
  libraries: ClusterReply = null;
  migrations: readonly MigrationView[] = [];
  commandsPerSecond = 0;

  readonly #address: NodeAddress;
  readonly #parts: WatcherParts;
  readonly #runner: TaskRunner;
  /** Ticks since the running poll has received a reply. Null if none runs. */
  #waitedTicks: number | null = null;
  #state = '';
  #latenciesMs: number[] = [];
  #sentCommands = 0;
  /** The commands of other clients, at the last reading. */
  #counted: { readonly commands: number; readonly atMs: number } | null = null;
  #librariesAtMs = Number.NEGATIVE_INFINITY;
  /** The optional commands that this process does not know or allow. Each refusal counts in its error statistics. */
  readonly #refused = new Set<string>();

  constructor(address: NodeAddress, parts: WatcherParts) {
    this.#address = address;
    this.#parts = parts;
    this.#runner = newRunner(parts.access);
    this.sweep = new SlotSweep(parts.access.host.time, parts.heat);
  }

  /** The median of the last round trips. */
  get latencyMs(): number {
    return [...this.#latenciesMs].sort((a, b) => a - b)[(this.#latenciesMs.length - 1) >> 1] ?? 0;
  }

  /** Starts a poll, unless the last one still runs. A node that has failed is tried once a round. */
  tick(isRound: boolean): void {
    if (this.#waitedTicks !== null) {
      if (++this.#waitedTicks === SILENT_AFTER_TICKS)
        this.#setFailure(new NoReply('no reply in time'));
      return;
    }
    if (!isRound && this.failure !== null && this.failure !== NOT_ASKED_YET) return;
    this.#waitedTicks = 0;
    this.#runner.run(this.#poll(isRound), (outcome) => {
      this.#waitedTicks = null;
      if (!('error' in outcome)) return;
      const { error } = outcome;
      this.#setFailure(error instanceof ReplyError ? error : new NoReply(error.message));
    });
  }

  /** Closes the connection. The positions in the node's logs stay, so the next tick continues there. */
  pause(): void {
    this.#runner.close();
    this.#waitedTicks = null;
    this.#counted = null;
    this.failure = NOT_ASKED_YET;
    this.sweep.reset();
  }

  *#poll(isRound: boolean): ClusterTask<void> {
    const startMs = this.#nowMs;
    const clusterInfo = required((yield* this.#ask([['CLUSTER', 'INFO']]))[0]);
    this.#latenciesMs = [...this.#latenciesMs, this.#nowMs - startMs].slice(-LATENCY_SAMPLES);
    const state = String(clusterInfo.match(STATE_FIELDS));
    if (isRound || state !== this.#state || this.failure !== null)
      yield* this.#readAll(clusterInfo);
    this.#state = state;
    const ask = (commands: readonly Command[]) => this.#ask(commands);
    const slots = this.table?.view.nodes[0].slots ?? SlotSet.EMPTY;
    yield* this.sweep.step(ask, slots, this.info, this.latencyMs);
  }

  *#readAll(clusterInfo: string): ClusterTask<void> {
    const sentBefore = this.#sentCommands;
    const [infoText, nodes] = (yield* this.#ask([INFO, ['CLUSTER', 'NODES']])).map(required);
    const info = infoOf(`${infoText}\n${clusterInfo}`);
    const isRestarted = info.get('run_id') !== this.info.get('run_id');
    if (isRestarted) this.#forgetProcess();
    this.#count(info, sentBefore);
    yield* this.#readLogs(info);
    const table = this.#parts.tables.read(nodes, this.table);
    const isTableNew = table !== this.table;
    const isStateNew = info.get('cluster_state') !== this.info.get('cluster_state');
    this.table = table;
    this.info = info;
    this.#setFailure(null);
    if (isRestarted || isTableNew || isStateNew || this.feed.hasNews) this.#parts.onChange();
  }

  /** Sends the commands that some servers lack. */
  *#readLogs(info: Info): ClusterTask<void> {
    const { time } = this.#parts.access.host;
    const product = productOf(info);
    const areLibrariesDue = this.#nowMs - this.#librariesAtMs >= LIBRARIES_INTERVAL_MS;
    const readers: [Command | null, (reply: ClusterReply) => void][] = [
      [this.slowLog.command, (reply) => this.slowLog.take(reply)],
      [
        product === 'slotmesh' ? this.feed.command : null,
        (reply) => this.feed.take(reply, time.wallMs()),
      ],
      [
        listMigrationsOn(product),
        (reply) => {
          this.migrations = atomicMigrationsOf(reply);
        },
      ],
      [
        areLibrariesDue ? ['FUNCTION', 'LIST', 'WITHCODE'] : null,
        (reply) => {
          const hasCode = (library: Reply) =>
            fieldsOf(library).get('library_code') instanceof Uint8Array;
          this.libraries = Array.isArray(reply) ? reply.filter(hasCode) : null;
          this.#librariesAtMs = this.#nowMs;
        },
      ],
    ];
    const asked = readers.flatMap(([command, read]) => {
      const name = String(command?.slice(0, 2));
      return command === null || this.#refused.has(name) ? [] : [{ command, name, read }];
    });
    const replies = yield* this.#ask(asked.map(({ command }) => command));
    for (const [i, { name, read }] of asked.entries()) {
      if (/^(ERR|NOPERM) /.test(failureOf(replies[i]) ?? '')) this.#refused.add(name);
      read(replies[i]);
    }
  }

  /** @throws Error if the connection has failed */
  *#ask(commands: readonly Command[]): ClusterTask<readonly ClusterReply[]> {
    const address = this.#address;
    this.#sentCommands += commands.length;
    const calls = commands.map((command) => ({ address, command, timeoutMs: REPLY_MS_MAX }));
    const { replies } = yield { kind: 'call', calls };
    const lost = replies.find((reply) => reply instanceof NoReply);
    if (lost !== undefined) throw new Error(lost.reason);
    this.#waitedTicks = 0;
    return replies;
  }

  #forgetProcess(): void {
    this.#counted = null;
    this.#librariesAtMs = Number.NEGATIVE_INFINITY;
    this.migrations = [];
    this.#refused.clear();
    this.feed.rewind();
    this.slowLog.rewind();
    this.sweep.reset();
  }

  #count(info: Info, ownCommands: number): void {
    const commands = numberOf(info.get('total_commands_processed')) - ownCommands;
    const atMs = this.#nowMs;
    const last = this.#counted;
    if (last !== null && atMs - last.atMs < RATE_INTERVAL_MS_MIN) return;
    this.#counted = { commands, atMs };
    this.commandsPerSecond =
      last === null
        ? numberOf(info.get('instantaneous_ops_per_sec'))
        : Math.max(0, (1000 * (commands - last.commands)) / (atMs - last.atMs));
  }

  #setFailure(failure: NoReply | ReplyError | null): void {
    if (failure === null) this.answeredAtMs = this.#parts.access.host.time.wallMs();
    const isNew = failureOf(failure) !== failureOf(this.failure);
    this.failure = failure;
    if (isNew) this.#parts.onChange();
  }

  get #nowMs(): number {
    return this.#parts.access.host.time.monotonicMs();
  }
}

/** The text of a reply without which the node cannot be shown. @throws ReplyError */
function required(reply: ClusterReply): string {
  if (reply instanceof ReplyError) throw reply;
  return textOf(reply);
}
