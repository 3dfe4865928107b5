// A run in which `slotmesh import` moves a source into the cluster, while applications use both: docs/import.md.

import { ReplyError } from '@slotmesh/resp';
import { clientConnections } from '../applications/proxy.ts';
import { machineOf } from '../durable-writes/shards.ts';
import { firstFault, type Verdict } from '../invariants/invariant.ts';
import type { Phases } from '../phases.ts';
import { play, type Story, Timers } from '../story.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import { Applications } from './applications.ts';
import { auditImport, RECOVERY_MS_MAX } from './audit.ts';
import { firstKeys, GROUPS } from './data.ts';
import { ImportOperator, PATIENCE_MS } from './operator.ts';
import { demand } from './rules.ts';
import { type Scene, sceneOf } from './scene.ts';

const LOOK_EVERY_MS = 20;
/** Below the `maxmemory` of a source: enough for its backlog and its applications, and less than its large values. */
const ROOM_BYTES = 300_000;

export class ImportRun {
  readonly #scene: Scene;
  readonly #applications: Applications;
  readonly #operator: ImportOperator;

  constructor(world: ClusterWorld) {
    this.#scene = sceneOf(world);
    this.#applications = new Applications(this.#scene);
    this.#operator = new ImportOperator(this.#scene, this.#applications);
  }

  get outcomes(): ReadonlyMap<string, number> {
    return this.#scene.outcomes;
  }

  *form(): Story {
    const { world, source, target } = this.#scene;
    const dice = world.dice('identity');
    for (const side of [target, source, source.unrelated]) {
      world.note('servers', `${side.kind}: ${side.nodes.map(({ index }) => index)}`);
      side.start(dice);
    }
    const ask = (): Verdict => target.unrest() ?? this.#makeDurable() ?? source.unrest();
    yield { rule: 'L6', withinMs: RECOVERY_MS_MAX, ask };
  }

  #makeDurable(): Verdict {
    const { world, target } = this.#scene;
    const plain = target.primaries.filter((node) => machineOf(node).record?.phase !== 'on');
    if (!world.options.durable || plain.length === 0) return null;
    for (const node of plain) node.send([['CLUSTER', 'DURABLE', 'ON']]);
    return 'durable writes are off';
  }

  *prepare(): Story {
    const scene = this.#scene;
    const { source, world } = scene;
    const dice = world.dice('first keys');
    const isLimited = scene.has('memory-limit');
    // They are read last, when a tool that trusts the earlier sizes asks for most.
    const large = isLimited && GROUPS.at(-1);
    for (const group of GROUPS) {
      const commands = firstKeys(group, dice, group === large);
      for (let isStored = false; !isStored; yield LOOK_EVERY_MS) {
        yield (resume) =>
          source.primaryOf(group.slot).send(commands, (reply) => {
            isStored = !(reply instanceof ReplyError);
            resume();
          });
      }
    }
    this.#applications.start();
    yield 300;
    for (const node of isLimited ? source.nodes : []) {
      const { countedBytes = 0, otherBytes } = node.server.keyspace;
      node.send([['CONFIG', 'SET', 'maxmemory', `${countedBytes + otherBytes + ROOM_BYTES}`]]);
    }
    if (scene.has('file')) yield* this.#operator.takeFile();
  }

  start(): void {
    const { world } = this.#scene;
    new Timers(world).repeat(
      () => LOOK_EVERY_MS,
      () => this.#look(),
    );
    play(world, this.#operator.moveIn());
  }

  #look(): void {
    const { source, beyondFence } = this.#scene;
    for (const node of source.nodes) {
      if (!node.isUp || !node.replication.isLinkUp) beyondFence.add(node);
      demand('I4', node.server.keyspace.evictedCount > 0 && `${node.index} has evicted keys`);
    }
    demand(
      'I3',
      source.unrelated.nodes[0].server.keyspace.changeCount > 0 && 'its keys have changed',
    );
  }

  *audit(phases: Phases): Story {
    const [scene, applications] = [this.#scene, this.#applications];
    const { world, source, target } = scene;
    const healedAtMs = world.nowMs;
    // As the keepalive of TCP does, for machines that have lost their power.
    for (const end of clientConnections(world)) {
      const isDead = end.peer.process.isOver || end.peer.process === end.process;
      if (isDead) world.network.sockets.break(end, [end]);
    }
    const hasMoved = (): Verdict =>
      applications.haveMoved ? null : `the tool says: ${this.#operator.run?.lines.at(-1)}`;
    yield { rule: 'I7', withinMs: PATIENCE_MS, ask: hasMoved };
    phases.convergedMs = world.nowMs - healedAtMs;
    phases.enter('auditing');
    const sinceMs = world.nowMs;
    const isUsed = !applications.areStopped && source.nodes.every(({ isUp }) => isUp);
    const sides = isUsed ? [target, source] : [target];
    const ask = (): Verdict => firstFault(sides, (side) => applications.strayClient(side, sinceMs));
    yield { rule: 'I8', withinMs: RECOVERY_MS_MAX, ask };
    yield* auditImport(scene, applications);
  }
}
