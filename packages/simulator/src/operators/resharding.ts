// Slots that move key by key, with the commands of redis-cli --cluster reshard, and what --cluster fix does with slots that are still open.

import type { SlotSet } from '@slotmesh/crc16-slots';
import { type Reply, ReplyError } from '@slotmesh/resp';
import type { RecordedWorld } from '../history/history.ts';
import type { Verdict } from '../invariants/invariant.ts';
import { disagreement } from '../liveness/quiescence.ts';
import { isOpen, isPrimary, ownerOf, ownSlots } from '../tables.ts';
import type { SimNode, Words } from '../world/contract.ts';
import { databaseOf, selecting } from '../world/keys.ts';
import { busySlot, isLive, type OperatorAction } from './operator.ts';

/** Few, so that much happens while a slot moves. */
const KEYS_PER_MIGRATE = 3;
const SLOTS_MAX = 5;
const MIGRATE_MS_MAX = 1000;

export const reshard: OperatorAction = {
  name: 'reshard',
  title: 'moves slots and their keys to another primary, step by step, as redis-cli does',
  weight: 10,
  isOnRequest: true,
  *run(context) {
    const { world, nodes, dice } = context;
    const { history } = world;
    const [busy, owner] = busySlot(context) ?? [];
    const others = dice.sample(nodes().filter(isPrimary), 2).filter((node) => node !== owner);
    const [source, target] = owner === undefined ? others : [owner, ...others];
    // Two tools that move the same slot would undo each other's steps.
    if (target === undefined || history.isResharding) return;
    history.isResharding = true;
    try {
      if (closeSlots(world, disagreement(world))) yield 'closes slots that are open';
      const own = ownSlots(source);
      // Those with keys, and one that may have none.
      const wanted = busy === undefined ? [...source.data.slots(), own.first] : [busy];
      const slots = [...new Set(wanted)].filter((slot) => {
        return own.has(slot) && !world.nodes.some((node) => isOpen(node, slot));
      });
      for (const slot of dice.sample(slots, SLOTS_MAX)) {
        yield* moveSlot(world, slot, source, target);
      }
    } finally {
      history.isResharding = false;
      history.closingSlot = null;
    }
  },
};

/** Stops at the first command that fails, and leaves the slot open. */
function* moveSlot(
  world: RecordedWorld,
  slot: number,
  source: SimNode,
  target: SimNode,
): Generator<string, void> {
  const isSet = function* (node: SimNode, state: string, other: SimNode): Steps<boolean> {
    return (yield* ask(node, setSlot(slot, state, other.id))) === 'OK';
  };
  const { life } = source;
  // Applications have only a few keys.
  const keysPerMigrate = world.history.busySlots.includes(slot) ? 1 : KEYS_PER_MIGRATE;
  if (!(yield* isSet(target, 'IMPORTING', source))) return;
  if (!(yield* isSet(source, 'MIGRATING', target))) return;
  for (let database = 0; database < (world.options.databases ?? 1); ) {
    const words = ['CLUSTER', 'GETKEYSINSLOT', `${slot}`, `${keysPerMigrate}`];
    const keys = yield* ask(source, words, (answered) => {
      source.send([...selecting(database), words], answered);
    });
    // If the source was started again, the connection of the tool is broken.
    if (!Array.isArray(keys) || source.life !== life) return;
    if (keys.length === 0) {
      database++;
      continue;
    }
    const moved = yield* ask(source, ['MIGRATE'], (answered) => {
      migrate(world, keys as string[], source, target, answered);
    });
    if (moved !== 'OK') return;
  }
  world.history.closingSlot = slot;
  if (yield* isSet(target, 'NODE', target)) yield* isSet(source, 'NODE', target);
  world.history.closingSlot = null;
}

type Steps<T> = Generator<string, T>;
type Answered = (reply: Reply) => void;

/** Sends a command and waits for the reply; undefined: there is none, because the process has ended. */
function* ask(
  node: SimNode,
  words: Words,
  send = (answered: Answered): void => node.send([words], answered),
): Steps<Reply | undefined> {
  const { life } = node;
  const name = `${node.index}: ${words.slice(0, 4).join(' ')}`;
  let reply: Reply | undefined;
  if (!isLive(node)) return undefined;
  send((answer) => {
    reply = answer;
  });
  while (reply === undefined && node.isUp && node.life === life) yield `${name}: no reply yet`;
  yield `${name} -> ${reply instanceof ReplyError ? reply.message : reply}`;
  return reply;
}

export function setSlot(slot: number, ...state: readonly string[]): Words {
  return ['CLUSTER', 'SETSLOT', `${slot}`, ...state];
}

export function migrateSlots(slots: SlotSet, target: SimNode): Words {
  const ranges = slots.ranges().flatMap(({ start, end }) => [`${start}`, `${end}`]);
  return ['CLUSTER', 'MIGRATESLOTS', 'SLOTSRANGE', ...ranges, 'NODE', target.id];
}

/** Sends MIGRATE for keys of one database. Unless it succeeds, keys may be at both nodes afterwards, with equal values. */
export function migrate(
  world: RecordedWorld,
  keys: readonly string[],
  from: SimNode,
  { place: { host, port } }: SimNode,
  answered: Answered = () => undefined,
): void {
  const database = databaseOf(keys[0] ?? '');
  const target = [host, `${port}`, '', `${database}`, `${MIGRATE_MS_MAX}`];
  let isOver = false;
  const end = (isMoved: boolean): void => {
    isOver = true;
    const { copies, doubledKeys } = world.history;
    if (!isMoved) for (const key of keys) doubledKeys.add(key);
    for (const key of keys) copies[isMoved ? 'delete' : 'add'](Number.parseInt(key, 10));
  };
  from.send(
    [...selecting(database), ['ASKING'], ['MIGRATE', ...target, 'REPLACE', 'KEYS', ...keys]],
    (reply) => {
      end(reply === 'OK');
      answered(reply);
    },
  );
  // After a timeout the source serves the waiting clients before it answers.
  world.after(MIGRATE_MS_MAX - 1, () => {
    if (!isOver) for (const key of keys) world.history.doubledKeys.add(key);
  });
  // The source may have ended.
  world.after(2 * MIGRATE_MS_MAX, () => isOver || end(false));
}

/**
 * Takes the next step for each slot that is still open, if the nodes agree about everything else: its keys go to one node, which then owns
 * it. To be called again and again. False if there was nothing to do.
 */
export function closeSlots(world: RecordedWorld, trouble: Verdict): boolean {
  if (!trouble?.startsWith('Q7')) return false;
  const primaries = world.nodes.filter(isPrimary);
  const slots = primaries.flatMap(({ topology: { migratingSlots, importingSlots } }) => {
    return [...migratingSlots.keys(), ...importingSlots.keys()];
  });
  for (const slot of new Set(slots)) {
    const source = primaries.find(({ topology }) => topology.migratingSlots.has(slot));
    const importer = primaries.find(({ topology }) => topology.importingSlots.has(slot));
    const isMoving = source !== undefined && importer !== undefined;
    const [from, to] = isMoving ? [source, importer] : [importer ?? source, ownerOf(world, slot)];
    // A paused script may have deleted a key that comes back. A tool would get BUSY.
    if (from === undefined || to === undefined || from.isBusy) continue;
    const left = from === to ? [] : from.data.keysOf(slot);
    const keys = left.filter((key) => databaseOf(key) === databaseOf(left[0]));
    if (keys.length > 0) migrate(world, keys, from, to);
    else if (!isMoving) from.send([setSlot(slot, 'STABLE')]);
    else {
      to.send([setSlot(slot, 'NODE', to.id)]);
      // All nodes have to hear of it before another one takes a config epoch.
      break;
    }
  }
  return true;
}
