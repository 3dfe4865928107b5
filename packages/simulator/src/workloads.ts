// The clients that send commands while faults strike. Each workload is one kind of client.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { NO_NODE } from '@slotmesh/topology';
import type { RecordedWorld } from './history/history.ts';
import type { Writes } from './history/writes.ts';
import { anyOf } from './operators/operator.ts';
import type { Dice } from './random.ts';
import { isPrimary, isSamePlace } from './tables.ts';
import type { Change, ClientRequest, Publication, SimNode, World } from './world/contract.ts';
import { channelOf, collectionOf } from './world/keys.ts';

/** A kind of client that sends commands while faults strike. */
export interface Workload<O extends object = object> {
  readonly name: string;
  readonly title: string;
  /** Mean time between two actions, drawn between these. */
  readonly everyMs: { readonly min: number; readonly max: number };
  /** Draws the options of the workload for a run; plain data. */
  draw(dice: Dice): O;
  /** One action of a client. */
  act(world: RecordedWorld, options: O, dice: Dice): void;
}

/** The options of a row have the type that `draw` returns. */
const workload = <O extends object>(row: Workload<O>) => row as Workload;

const reads = workload({
  name: 'reads',
  title: 'single-key reads that follow MOVED and ASK, some by READONLY clients',
  everyMs: { min: 20, max: 1000 },
  // The number of different slots, and the probability that a client has sent READONLY.
  draw: (dice) => ({ slots: dice.between(1, 64), readonlyClients: dice.fraction() }),
  act(world, options, dice) {
    const up = world.upNodes();
    if (up.length === 0) return;
    const slot = slotOf(dice.below(options.slots));
    const readonlyClient = dice.chance(options.readonlyClients);
    send(world, dice.pick(up), { slot, readonlyClient, asking: false }, dice);
  },
});

/** How long a client waits that `leaves`. */
const PATIENCE_MS = 200;
/** Keys that a client looks at until it finds one to delete. */
const LOOKS = 5;
/** The share of deletions in collections that remove what the server chooses, and not a certain element. */
const TAKES = 0.7;
const TAKE_CHOICES = 1000;

/**
 * Each write creates its own key, or adds its own element to a collection, so the data tell which writes they contain. Some clients write several keys in a transaction, and some
 * wait for replicas.
 */
const writes = workload({
  name: 'writes',
  title: 'single-key writes that follow MOVED and ASK, transactions and WAIT',
  everyMs: { min: 20, max: 500 },
  draw: (dice) => ({
    slots: dice.between(1, 64),
    // Probabilities that a command deletes a key, is a transaction, and is followed by WAIT.
    deletes: dice.fraction() * 0.5,
    groups: dice.chance(0.5) ? dice.fraction() * 0.5 : 0,
    waits: dice.chance(0.6) ? dice.fraction() : 0,
    waitReplicas: dice.between(1, 2),
    waitMs: Math.round(dice.logarithmic(50, 5000)),
    // Probabilities that a client disconnects early, and that a write adds an element to a collection.
    leaves: dice.chance(0.3) ? dice.fraction() : 0,
    elements: dice.chance(0.7) ? dice.fraction() : 0,
  }),
  act(world, options, dice) {
    const up = world.upNodes();
    if (up.length === 0) return;
    const { slots, deletes = 0, groups = 0, waits = 0, waitReplicas = 1, waitMs = 1000 } = options;
    const { elements = 0 } = options;
    const { writes: history } = world.history;
    const slot = slotOf(dice.below(slots));
    const isDelete = dice.chance(deletes);
    const size = dice.chance(groups) ? dice.between(2, 4) : 1;
    const wait = dice.chance(waits) && { wait: { replicas: waitReplicas, timeoutMs: waitMs } };
    const leaves = dice.chance(options.leaves ?? 0) && { leaveAfterMs: PATIENCE_MS };
    const add = (): Change => {
      const isElement = elements > 0 && dice.chance(elements);
      return { kind: 'add', slot, value: history.nextValue(), isElement };
    };
    const change = isDelete
      ? deletion(history, slot, dice)
      : { changes: Array.from({ length: size }, add) };
    if (change === null) return;
    const command = { slot, ...change, readonlyClient: false, asking: false, ...wait, ...leaves };
    send(world, dice.pick(up), command, dice);
  },
});

/** The deletion of a key or an element that a client has written, and no client has deleted yet; null: none was found. */
function deletion(
  writes: Writes,
  slot: number,
  dice: Dice,
): Pick<ClientRequest, 'changes' | 'take'> | null {
  const those = writes.of(slot);
  for (let i = 0; i < LOOKS && those.length > 0; i++) {
    const { kind, value, isElement = false } = dice.pick(those);
    if (kind !== 'add' || writes.isDeleted(value)) continue;
    if (isElement && (!collectionOf(slot).hasRemoval || dice.chance(TAKES))) {
      return { take: dice.below(TAKE_CHOICES) };
    }
    writes.deletionSent(value);
    return { changes: [{ kind: 'remove', slot, value, isElement }] };
  }
  return null;
}

/** The n-th slot of a workload. They are spread over all slots. */
function slotOf(n: number): number {
  return (n * 257) % SLOT_COUNT;
}

/** Client libraries give up after so many redirections. */
const REDIRECTIONS_MAX = 5;
/** After TRYAGAIN they repeat the command: some of its keys have moved to another node, and others have not. */
const TRY_AGAIN_MS = 100;

/** Sends a command to a node, and on to those to which it is redirected. Each hop takes the delay of the network. */
function send(world: World, node: SimNode, command: ClientRequest, dice: Dice, hops = 0): void {
  const { minMs, meanMs } = world.network.delay;
  world.after(minMs + dice.exponential(meanMs), () => {
    node.request(command, (reply) => {
      if (hops === REDIRECTIONS_MAX) return;
      if (reply.kind === 'tryAgain') {
        world.after(TRY_AGAIN_MS, () => send(world, node, command, dice, hops + 1));
      }
      if (!('place' in reply)) return;
      const next = world.nodes.find(({ place }) => isSamePlace(place, reply.place));
      if (next === undefined) return;
      send(world, next, { ...command, asking: reply.kind === 'ask' }, dice, hops + 1);
    });
  });
}

const CHANNEL = 'numbered';
const CHANNEL_BYTES: Uint8Array = new TextEncoder().encode(CHANNEL);

/** Each message is unique, so that checks can identify it. */
const publishes = workload({
  name: 'publishes',
  title: 'messages to channels of the cluster and of shards',
  everyMs: { min: 50, max: 2000 },
  // The share of messages for shard channels.
  draw: (dice) => ({ sharded: dice.fraction() * 0.5 }),
  act(world, options, dice) {
    const node = anyOf(world.upNodes(), dice);
    if (node !== null) publish(node, newMessage(dice), dice.chance(options.sharded));
  },
});

/** Every node publishes a message for the cluster and one for its shard. */
export function publishEverywhere(world: World): void {
  const dice = world.dice('workload/publish everywhere');
  for (const node of world.liveNodes()) {
    for (const sharded of [false, true]) publish(node, newMessage(dice), sharded);
  }
}

/** Sharded messages go to a channel of the node's own shard, if the shard has slots. */
function publish(node: SimNode, message: Uint8Array, sharded: boolean): void {
  if (!sharded) {
    node.publish(CHANNEL_BYTES, message, false);
    return;
  }
  const { topology } = node;
  const primary = isPrimary(node) ? topology.self : topology.primaryOf(topology.self);
  if (primary === NO_NODE || topology.slotsOf(primary).count === 0) return;
  node.publish(channelOf(CHANNEL, topology.slotsOf(primary).first), message, true);
}

/** The number of a message; null if it is not of this workload. */
export function numberOf({ channel, message }: Publication): number | null {
  if (message.length !== 8 || channel.length < CHANNEL.length) return null;
  if (CHANNEL_BYTES.some((byte, i) => byte !== channel[i])) return null;
  const view = new DataView(message.buffer, message.byteOffset, message.byteLength);
  // 53 of the 64 random bits fit into a number.
  return view.getUint32(0) * 0x20_0000 + (view.getUint32(4) >>> 11);
}

function newMessage(dice: Dice): Uint8Array {
  const message = new Uint8Array(8);
  const view = new DataView(message.buffer);
  view.setUint32(0, dice.uint32());
  view.setUint32(4, dice.uint32());
  return message;
}

export const WORKLOADS: readonly Workload[] = [writes, reads, publishes];
