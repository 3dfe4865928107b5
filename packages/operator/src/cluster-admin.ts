// Everything that an operator does to a cluster, as tasks without a connection or a clock.

import { option } from '@slotmesh/machine/internal';
import type { CommandArgument } from '@slotmesh/resp';
import {
  type ClusterReply,
  type ClusterTask,
  type CoordinatorOptions,
  type FixOptions,
  NoReply,
} from '@slotmesh/slot-migration';
import { Run } from '@slotmesh/slot-migration/internal';
import { type AddNodeRequest, addNode } from './admin/add-node.ts';
import { type CreateRequest, create } from './admin/create.ts';
import { type DurableRequest, switchDurable } from './admin/durable.ts';
import { type FailoverRequest, failover } from './admin/failover.ts';
import type { NodeName } from './admin/node-names.ts';
import { requireOneCluster } from './admin/one-cluster.ts';
import { removeNode } from './admin/remove-node.ts';
import { fix, type MoveRequest, move, type RebalanceRequest, rebalance } from './admin/reshard.ts';
import { type ConfigRequest, configure, readSettings } from './admin/settings.ts';
import { type SingleShardRequest, switchSingleShard } from './admin/single-shard.ts';
import { type AdminPlan, callTo, type Operation, planOf } from './admin/steps.ts';
import { isLive, type SurveyedNode, survey } from './admin/survey.ts';
import {
  type AutomationRequest,
  type ScaleRequest,
  scale,
  switchAutomation,
} from './automation/orders.ts';
import { backup } from './backup/backup.ts';
import type { BackupFolder } from './backup/manifest.ts';
import { type RestoreOptions, restore } from './backup/restore.ts';
import { withKeyCounts } from './health/key-counts.ts';
import { type AcceptLossRequest, acceptLoss, recoveryForFix } from './recovery/accept-loss.ts';
import { type RecoverRequest, recover } from './recovery/recover.ts';

/** What to do to a cluster. `create` forms one of the seeds. */
export type AdminCommand =
  | CreateRequest
  | AddNodeRequest
  | { readonly name: 'remove-node'; readonly node: NodeName }
  | FailoverRequest
  | DurableRequest
  | SingleShardRequest
  | ConfigRequest
  | AcceptLossRequest
  | RecoverRequest
  | RebalanceRequest
  | MoveRequest
  | ScaleRequest
  | AutomationRequest
  | ({ readonly name: 'fix' } & FixOptions)
  | ({ readonly name: 'backup' | 'restore'; readonly folder: BackupFolder } & RestoreOptions);

/** Settings of a {@link ClusterAdmin}. */
export interface AdminOptions extends CoordinatorOptions {
  /** Called with the sentence of each step when it begins. */
  readonly onStep?: (text: string) => void;
}

/** How long a node may take for an operator's command, such as SAVE. */
const CALL_MS_MAX = 600_000;

/**
 * Plans and carries out the operations of `slotmesh-cluster`. Like `MigrationCoordinator` it returns tasks, and saves nothing: after an
 * interruption, plan the same command again.
 */
export class ClusterAdmin {
  readonly #run: Run;
  readonly #onStep: (text: string) => void;
  /** The seeds may belong to several clusters. Only the first look uses them. */
  #hasUncheckedSeeds: boolean;

  /** @throws PlanError `INVALID_NUMBER` for a wrong limit */
  constructor(options: AdminOptions) {
    this.#run = new Run(options);
    this.#hasUncheckedSeeds = this.#run.cluster.seeds.length > 1;
    option.callback(options.onStep, 'onStep');
    this.#onStep = options.onStep || (() => undefined);
  }

  /** Reads the nodes and says what is missing. Changes nothing. @throws AdminError, MigrationError, PlanError */
  *plan(command: AdminCommand): ClusterTask<AdminPlan> {
    const run = this.#run;
    const of = (operation: Operation) => planOf(run, operation, this.#onStep);
    if (this.#hasUncheckedSeeds && command.name !== 'create') {
      yield* run.cluster.look();
      this.#checkSeeds();
    }
    switch (command.name) {
      case 'create':
        return of(yield* create(run, command));
      case 'add-node':
        return of(yield* addNode(run, command));
      case 'remove-node':
        return of(yield* removeNode(run, command.node));
      case 'failover':
        return of(yield* failover(run, command));
      case 'durable':
        return of(yield* switchDurable(run, command.mode));
      case 'single-shard':
        return of(yield* switchSingleShard(run, command));
      case 'config':
        return of(yield* configure(run, command));
      case 'accept-loss':
        return of(yield* acceptLoss(run, command));
      case 'recover':
        return of(yield* recover(run, command));
      case 'scale':
        return of(yield* scale(run, command));
      case 'automation':
        return of(yield* switchAutomation(run, command));
      case 'backup':
        return of(yield* backup(run, command.folder));
      case 'restore':
        return of(yield* restore(run, command.folder, command));
      case 'rebalance':
        return yield* rebalance(run, command);
      case 'move':
        return yield* move(run, command);
      case 'fix': {
        option.flag(command.abandonUnreachable, 'abandonUnreachable');
        const recovery = yield* recoveryForFix(run, command);
        return recovery === null ? yield* fix(run, command) : of(recovery);
      }
      default:
        return command satisfies never;
    }
  }

  /** Reads what `checkHealth` needs. The views of the primaries have their keys in slots that may need a repair. */
  *survey(): ClusterTask<SurveyedNode[]> {
    const { cluster } = this.#run;
    return yield* withKeyCounts(cluster, yield* this.nodes());
  }

  /** The nodes of the cluster, without the costly counts of {@link survey}. */
  *nodes(): ClusterTask<SurveyedNode[]> {
    const nodes = yield* survey(this.#run.cluster, { withUsers: true });
    this.#checkSeeds();
    return nodes;
  }

  /** @internal */
  *nodesWithoutUsers(): ClusterTask<SurveyedNode[]> {
    const nodes = yield* survey(this.#run.cluster);
    this.#checkSeeds();
    return nodes;
  }

  /** The changed settings of the nodes that answer. @internal */
  settings(nodes: readonly SurveyedNode[]): ReturnType<typeof readSettings> {
    return readSettings(this.#run.cluster, nodes.filter(isLive));
  }

  #checkSeeds(): void {
    if (this.#hasUncheckedSeeds) requireOneCluster(this.#run.cluster);
    this.#hasUncheckedSeeds = false;
  }

  /** Sends a command to each of the nodes, once and at the same time. Returns the replies in their order. */
  *call(
    nodes: readonly SurveyedNode[],
    command: readonly CommandArgument[],
  ): ClusterTask<ClusterReply[]> {
    const { cluster, limits } = this.#run;
    // A node that is busy with a script takes SCRIPT KILL.
    const asked = nodes.filter((node) => isLive(node) || node.silence.startsWith('BUSY'));
    const calls = asked.map((node) =>
      isLive(node) ? callTo(node, command) : { address: node, command },
    );
    const timeoutMs = Math.min(CALL_MS_MAX, limits.timeLimitMs);
    const replies = yield* cluster.send(calls, timeoutMs - limits.replyTimeoutMs);
    return nodes.map((node) =>
      asked.includes(node) ? replies[asked.indexOf(node)] : new NoReply(node.silence),
    );
  }

  /** Stops the plan that is running, as `MigrationCoordinator.cancel` does. Other steps end first. */
  cancel(): void {
    this.#run.cancel();
  }
}
