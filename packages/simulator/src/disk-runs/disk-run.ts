// A run that is judged by what its disks keep: docs/disk.md. Clients write while faults strike. Then everything heals, and all
// promised writes must be there.

import { encodeCommand } from '@slotmesh/resp';
import { keepAlive, startProxy } from '../applications/proxy.ts';
import { startClones } from '../faults/clones.ts';
import { damageVolume } from '../faults/volumes.ts';
import type { Verdict } from '../invariants/invariant.ts';
import { disagreement } from '../liveness/quiescence.ts';
import type { Phases } from '../phases.ts';
import { play, type Story } from '../story.ts';
import { isPrimary } from '../tables.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { SimNode } from '../world/contract.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { DiskClient } from './clients.ts';
import { type Scene, sceneOf } from './scene.ts';
import { crashSoon, healDisk } from './strikes.ts';
import { Term } from './writes.ts';

/** Enough for a hanging sync, a few elections, and a replica that has to notice that its primary's machine was off. */
const HEALING_MS_MAX = 120_000;
/** An operator's service manager starts a server that has ended by itself. */
const REVIVE_MS = 500;
const SYN_RETRY_MS = 200;

export class DiskRun {
  readonly outcomes: ReadonlyMap<string, number>;
  readonly #scene: Scene;

  constructor(world: ClusterWorld) {
    this.#scene = sceneOf(world);
    this.outcomes = this.#scene.auditor.counts;
    world.observe(this.#scene.auditor, {
      started: (node) => world.after(SYN_RETRY_MS, () => this.#refuseEarlyConnections(node)),
      stopped: (node: SimulatedNode, end) => {
        this.#scene.traps.delete(node);
        if (end === 'powerLost' || (end === 'killed' && !node.hasStoppedCleanly)) return;
        world.after(REVIVE_MS, () => this.#revive(node));
      },
    });
  }

  #revive(node: SimNode): void {
    if (!this.#scene.auditor.isOver && !this.#scene.isReserved) node.start();
  }

  /** The network drops attempts to reach a machine without power for good, whereas TCP repeats them. */
  #refuseEarlyConnections({ place }: SimNode): void {
    const network = this.#scene.world.network.sockets;
    for (const end of [...network.sockets]) {
      const { handler, process: program } = end.peer;
      const isLost = handler === null && (program.isOver || program === end.process);
      if (isLost && end.remoteAddress === place.host) network.break(end, [end]);
    }
  }

  start(): void {
    const [world, scene] = [this.#scene.world, this.#scene];
    const { standalone, directives = {}, appendfsync } = world.options;
    const dice = world.dice('run');
    const pairs = Object.entries({ appendfsync, ...directives });
    world.note('directives', pairs.flat().join(' '));
    for (const node of world.nodes) this.#watchDisk(node);
    const hasProxy = !standalone && dice.chance(0.4);
    if (hasProxy) startProxy(world, { retrySeconds: 1, connections: 1 });
    if (standalone) {
      const [node] = world.nodes;
      if (dice.chance(0.15)) this.#putSingleFile(node);
      node.start();
      if (dice.chance(0.3)) crashSoon(scene, node, dice);
    }
    const thinkMs = dice.logarithmic(20, 150);
    for (let i = 0; i < (standalone ? 3 : 5); i++) {
      const client = new DiskClient(scene, world.dice(`client/${i}`), hasProxy && i === 0);
      play(world, client.work(thinkMs));
    }
  }

  /** From now on any system call may take a moment, and a crash can wait for one. */
  #watchDisk(node: SimulatedNode): void {
    const { world, traps, auditor } = this.#scene;
    const dice = world.dice(`system calls/${node.index}`);
    healDisk(this.#scene, node);
    node.appendFaults.extraDelayMs = (operation) => {
      const trap = traps.get(node);
      if (trap?.left === 0) world.after(0, () => node.isUp && trap.act());
      if (trap !== undefined) trap.left--;
      const hangMs = operation === 'sync' ? auditor.of(node).hangsUntilMs - world.nowMs : 0;
      return Math.max(0, hangMs) + dice.below(2);
    };
  }

  /** The file of Redis 6, with one write. The first start moves it into the folder. */
  #putSingleFile(node: SimulatedNode): void {
    const { auditor } = this.#scene;
    const [book] = auditor.books;
    const write = auditor.newWrite(book, 'command');
    write.execution = { node, term: new Term(), rank: 0, parent: undefined };
    write.confirmedAt.add(node);
    auditor.of(node).held = [write];
    node.appendDisk.put('appendonly.aof', encodeCommand(book.commandsOf(write.id, 'command')[0]));
  }

  *finish(): Story {
    const scene = this.#scene;
    yield* scene.until(() => !scene.isReserved, HEALING_MS_MAX);
    scene.isHealed = true;
    for (const node of this.#scene.world.nodes) healDisk(scene, node);
    yield* scene.until(() => scene.outages.size === 0, HEALING_MS_MAX);
  }

  *audit(phases: Phases): Story {
    const { world, auditor } = this.#scene;
    const healedMs = world.nowMs;
    keepAlive(world);
    const client = new DiskClient(this.#scene, world.dice('last client'), false);
    for (const book of auditor.books) {
      while (!(yield* client.write(book, false))) {
        const isLate = world.nowMs > healedMs + HEALING_MS_MAX;
        if (isLate) auditor.breach('P11', null, `${book.logKey} takes no writes`);
        yield 200;
      }
    }
    yield { rule: 'P11', withinMs: HEALING_MS_MAX, ask: () => this.#unrest() };
    yield { rule: 'P8', withinMs: HEALING_MS_MAX, ask: () => this.#unrest() ?? this.#difference() };
    phases.convergedMs = world.nowMs - healedMs;
    phases.enter('auditing');
    auditor.audit();
    auditor.isOver = true;
    yield 0;
    yield* phases.account();
    yield* damageVolume(phases, auditor.books[0].slot);
    yield* startClones(phases, auditor.books[0].slot);
  }

  #unrest(): Verdict {
    const world = this.#scene.world;
    for (const { index, isServing, server, movingSlots, replication } of world.nodes) {
      if (!isServing || server.state !== 'running') return `node ${index} does not run`;
      if (movingSlots.count > 0 || world.history.isResharding) return 'a slot still moves';
      if (!replication.isPrimary && !replication.isLinkUp) return `node ${index} has no primary`;
    }
    const verdict = world.options.standalone ? null : disagreement(world);
    // The mark of an import may outlive the move.
    return verdict?.startsWith('Q7') ? null : verdict;
  }

  #difference(): Verdict {
    const { world, auditor } = this.#scene;
    const dataOf = ({ server }: SimulatedNode): string => {
      const logs = auditor.books.map((book) => book.logAt(server));
      return [server.keyspace.databases[0].size, ...logs].join(';');
    };
    const other = world.nodes.find((node) => {
      return auditor.othersOf(node).some((one) => isPrimary(one) && dataOf(one) !== dataOf(node));
    });
    return other === undefined ? null : `node ${other.index} differs from its primary`;
  }
}
