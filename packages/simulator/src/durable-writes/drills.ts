// One fault in a cluster at rest. No other fault can be blamed, so the shard's reaction is held to tight limits (N5 and N11).

import { namesOf, startAll } from '../faults/fault.ts';
import { slowest } from '../liveness/bounds.ts';
import { replacementBoundMs, victims } from '../liveness/drill.ts';
import type { Dice } from '../random.ts';
import { votersOf } from '../tables.ts';
import type { SimNode, World } from '../world/contract.ts';
import { machineNameOf, neighboursOf } from '../world/machines.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { slowDisks } from './hardware.ts';
import { breakLink, wallIn } from './refusals.ts';
import { replicasOf } from './shards.ts';

/** A fault that has struck, and lasts. */
export interface Drill {
  readonly what: string;
  /** The shard takes writes again within this time. Null: the fault may keep it from that. */
  readonly servesWithinMs: number | null;
  /** The fault lasts at least this long. */
  readonly forMs: number;
  /** How often the primary is replaced meanwhile. */
  readonly failovers: { readonly min: number; readonly max: number };
  readonly undo: () => void;
}

/** Enough for a second election by either kind of voters. */
const LASTING_TIMEOUTS = 3;

/** Eight saves of nodes.conf with two syncs each, and those of the append-only file. */
const SYNCS_PER_FAILOVER = 20;

/** The shard has a replica to spare. */
export function startDrill(world: World, primary: SimNode, dice: Dice): Drill | null {
  const drills = [death, death, firewall, brokenLink, fullDisk, slowDeath];
  return dice.pick(world.options.machines ? [...drills, lostMachine, lostMachine] : drills)(
    world,
    primary,
    dice,
  );
}

/** Until a member that does not answer is dropped: two ticks, and the time until the next probe and its next check. */
function stallMs({ options, nodes }: World): number {
  const timeoutMs = (nodes[0] as SimulatedNode).server.config.number('cluster-durable-timeout');
  return slowest(options, timeoutMs + options.cluster.nodeTimeoutMs / 5 + 400);
}

/** After a refusal no timeout has to pass: only three ticks, and about twelve round trips and eight saves. */
function shortMs({ options }: World): number {
  return 2 * slowest(options, 200);
}

function death(world: World, primary: SimNode, dice: Dice): Drill {
  const replicas = replicasOf(world, primary);
  const end = dice.pick(['killed', 'powerLost'] as const);
  const isByKeepers = end === 'killed' || votersOf(primary.topology).length < 3;
  const isReplaceable = isByKeepers || victims(world, dice).length > 0;
  const victim = dice.pick([...replicas, ...(isReplaceable ? [primary, primary] : [])]);
  victim.stop(end, dice);
  const count = Number(victim === primary);
  const electionMs = count * replacementBoundMs(world.options, 1, replicas.length);
  return {
    what: `${victim.index} ${end}`,
    servesWithinMs: end === 'killed' ? shortMs(world) : electionMs + stallMs(world),
    forMs: 0,
    // The votes of the primaries may elect two replicas, one after the other.
    failovers: { min: count, max: count * (isByKeepers ? 1 : replicas.length) },
    undo: () => victim.start(),
  };
}

/** The members must not outbid each other while the first one is still saving. */
function slowDeath(world: World, primary: SimNode, dice: Dice): Drill {
  const syncMs = Math.round(dice.logarithmic(100, 700));
  const recover = slowDisks(world.nodes, syncMs);
  primary.stop('killed', dice);
  const forMs = shortMs(world) + SYNCS_PER_FAILOVER * syncMs;
  return {
    what: `${primary.index} killed, and each sync takes ${syncMs} ms`,
    ...{ servesWithinMs: forMs, forMs, failovers: { min: 1, max: 1 } },
    undo() {
      recover();
      primary.start();
    },
  };
}

/** No machine may have most keepers of a shard. Null if the operators have left too few machines or copies for that. */
function lostMachine(world: World, primary: SimNode, dice: Dice): Drill | null {
  const { options } = world;
  const shard = [primary, ...replicasOf(world, primary)];
  const lost = neighboursOf(world, dice.pick([primary, dice.pick(world.nodes)]));
  const copies = shard.filter((node) => !lost.includes(node)).length;
  const names = new Set(world.nodes.map(({ index }) => machineNameOf(options, index)));
  const stopsAll = options.cluster.requireFullCoverage && votersOf(primary.topology).length > 1;
  const copiesMin = 1 + Number(options.directives?.['min-replicas-to-write']);
  if (stopsAll || names.size < 3 || copies < copiesMin) return null;
  for (const node of lost) node.stop('powerLost', dice);
  return {
    what: `machine of ${namesOf(lost)} lost`,
    servesWithinMs: replacementBoundMs(options, 1, copies) + stallMs(world),
    forMs: 0,
    // Other shards fail over too.
    failovers: { min: Number(lost.includes(primary)), max: world.nodes.length - lost.length },
    undo: () => startAll(lost),
  };
}

function firewall(world: World, primary: SimNode): Drill {
  return {
    what: `firewall around ${primary.index}`,
    servesWithinMs: shortMs(world),
    forMs: LASTING_TIMEOUTS * world.options.cluster.nodeTimeoutMs,
    failovers: { min: 1, max: 1 },
    undo: wallIn(world, primary),
  };
}

function brokenLink(world: World, primary: SimNode, dice: Dice): Drill | null {
  const broken = breakLink(world, primary, dice);
  return (
    broken && {
      what: `broken link ${broken.what}`,
      // The other node may be the second of two voters.
      servesWithinMs: null,
      forMs: LASTING_TIMEOUTS * world.options.cluster.nodeTimeoutMs,
      failovers: { min: 0, max: 0 },
      undo: broken.undo,
    }
  );
}

function fullDisk(world: World, primary: SimNode): Drill {
  const { disk } = primary as SimulatedNode;
  // A save that is under way would free the space of its temporary file.
  disk.files.capacityBytes = 0;
  primary.send([['CLUSTER', 'SAVECONFIG']]);
  const forMs = 2 * stallMs(world) + shortMs(world);
  return {
    what: `full disk of ${primary.index}`,
    servesWithinMs: forMs,
    forMs,
    failovers: { min: 1, max: 1 },
    undo() {
      disk.files.capacityBytes = Number.POSITIVE_INFINITY;
    },
  };
}
