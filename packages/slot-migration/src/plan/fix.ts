// Plans the repair of a cluster: slots without an owner, with several owners, or with an interrupted migration.
//
// For each slot, one node is chosen, and the keys of all others move to it. No key is ever deleted. If a node that may
// have keys or the slot does not answer, the slot is reported and not repaired.

import { SLOT_COUNT, SlotSet } from '@slotmesh/crc16-slots';
import { option } from '@slotmesh/machine/internal';
import type { ClusterView, KnownNode } from './cluster-view.ts';
import { PlanError } from './errors.ts';
import {
  coverStep,
  type FixAction,
  type FixStep,
  finishActions,
  settleActions,
  withdrawActions,
} from './fix-steps.ts';
import { Member } from './member.ts';
import { briefly } from './wording.ts';

/** Why slots cannot be repaired without the risk of losing data. */
export type FixProblemCode =
  /** A primary that may have the slot or its keys has not answered. */
  | 'PRIMARY_UNREACHABLE'
  /** A node has not said how many keys it has in the slots. See {@link slotsToCount}. */
  | 'KEYS_NOT_COUNTED'
  /** No primary has answered. */
  | 'NO_PRIMARY';

/** Slots that the plan does not repair. */
export interface FixProblem {
  readonly code: FixProblemCode;
  readonly slots: SlotSet;
  /** For operators. */
  readonly message: string;
}

/** How a cluster is repaired. */
export interface FixOptions {
  /**
   * Treats primaries that have not answered as lost, with all their keys. False by default. If such a node comes back,
   * it deletes its keys in the slots that were given to others.
   */
  readonly abandonUnreachable?: boolean;
}

/** The repair of a cluster. */
export interface FixPlan {
  /** In this order: first the steps that give slots to nodes, because keys cannot move while a slot has no owner. */
  readonly steps: readonly FixStep[];
  /** What cannot be repaired without risk. */
  readonly problems: readonly FixProblem[];
  /** Describes the plan in lines of text, for a dry run. */
  explain(): string[];
}

/**
 * The slots that have no owner, several owners, or an interrupted migration. `planFix` has to know how many keys each
 * primary has in them.
 */
export function slotsToCount(views: readonly ClusterView[]): SlotSet {
  return questionableSlots(membersOf(views).members);
}

function questionableSlots(members: readonly Member[]): SlotSet {
  const owners = new Uint16Array(SLOT_COUNT);
  for (const { slots } of members) for (const slot of slots) owners[slot]++;
  const found = members.flatMap(({ openSlots }) => [...openSlots]);
  owners.forEach((count, slot) => {
    if (count !== 1) found.push(slot);
  });
  return SlotSet.from(found);
}

/**
 * Plans the repair of a cluster from what its nodes say. Give it a view of every primary that answers. Views of replicas
 * are ignored.
 *
 * Keys in slots other than {@link slotsToCount} are moved to the owner of the slot if a node without the slot has them.
 * @throws PlanError `DUPLICATE_NODE`
 */
export function planFix(views: readonly ClusterView[], options: FixOptions = {}): FixPlan {
  option.flag(options.abandonUnreachable, 'abandonUnreachable');
  const { members, missing } = membersOf(views);
  const unreachable = options.abandonUnreachable ? [] : missing;
  const problems = new ProblemList();
  const uncovered: number[] = [];
  const repairs: FixStep[] = [];
  const questionable = questionableSlots(members);
  const strays = SlotSet.from(members.flatMap(({ straySlots }) => [...straySlots]));
  for (const slot of questionable.union(strays)) {
    const owners = members.filter(({ slots }) => slots.has(slot));
    if (members.length === 0) {
      problems.add('NO_PRIMARY', slot, 'no primary has answered');
      continue;
    }
    const lost = unreachable.find((node) => mayHave(node, slot, owners));
    const silent = questionable.has(slot) && members.find((one) => !one.hasCounted(slot));
    if (lost !== undefined) {
      const message = `${lost.id} does not answer, and may have keys of these slots`;
      problems.add('PRIMARY_UNREACHABLE', slot, message);
    } else if (silent) {
      const message = `${silent.id} has not said how many keys it has in these slots`;
      problems.add('KEYS_NOT_COUNTED', slot, message);
    } else if (owners.length === 0) {
      uncovered.push(slot);
    } else {
      repairs.push(repairSlot(slot, members, owners));
    }
  }
  const steps = [...coverSlots(uncovered, members), ...repairs];
  const list = problems.all();
  return { steps, problems: list, explain: () => explain(steps, list) };
}

/** A primary that has not answered, with all slots that it has according to any other node. */
type MissingPrimary = Pick<KnownNode, 'id' | 'configEpoch' | 'slots'>;

function membersOf(views: readonly ClusterView[]): {
  members: Member[];
  missing: MissingPrimary[];
} {
  const members: Member[] = [];
  const answered = new Set<string>();
  for (const view of views) {
    if (answered.has(view.self)) {
      throw new PlanError('DUPLICATE_NODE', `there are two views of ${view.self}`);
    }
    answered.add(view.self);
    const self = view.nodes.find(({ id }) => id === view.self);
    if (self?.role === 'primary') members.push(new Member(view, self));
  }
  const missing = new Map<string, MissingPrimary>();
  for (const { id, role, flags, configEpoch, slots } of views.flatMap(({ nodes }) => nodes)) {
    if (role !== 'primary' || answered.has(id) || flags.includes('handshake')) continue;
    const known = missing.get(id);
    missing.set(id, {
      id,
      configEpoch: Math.max(configEpoch, known?.configEpoch ?? 0),
      slots: slots.union(known?.slots ?? SlotSet.EMPTY),
    });
  }
  return { members, missing: [...missing.values()] };
}

/** Whether a node that does not answer may have the slot, or keys that no other node has. */
function mayHave(missing: MissingPrimary, slot: number, owners: readonly Member[]): boolean {
  if (owners.length === 0) return true;
  if (owners.some((owner) => owner.migrating(slot) === missing.id)) return true;
  // A claim with a smaller epoch is outdated: another node has taken over.
  const newest = Math.max(...owners.map(({ configEpoch }) => configEpoch));
  return missing.configEpoch >= newest && missing.slots.has(slot);
}

/** Repairs a slot that has at least one owner. */
function repairSlot(slot: number, members: readonly Member[], owners: readonly Member[]): FixStep {
  const [current] = [...owners].sort(
    (a, b) => b.configEpoch - a.configEpoch || b.keys(slot) - a.keys(slot),
  );
  const disputed = owners.length > 1;
  const target = disputed
    ? undefined
    : members.find((one) => one.id === current.migrating(slot) && one.importing(slot) !== null);
  const owner = target ?? current;
  const actions: FixAction[] =
    target === undefined
      ? settleActions(slot, current, disputed)
      : finishActions(slot, current, target);
  for (const other of members) {
    if (other !== owner && other !== current) actions.push(...withdrawActions(slot, other, owner));
  }
  return {
    slots: SlotSet.of(slot),
    owner: owner.id,
    reason: reasonOf(slot, members, owners, current, owner),
    actions,
  };
}

function reasonOf(
  slot: number,
  members: readonly Member[],
  owners: readonly Member[],
  current: Member,
  owner: Member,
): string {
  if (owners.length > 1) {
    const ids = owners.map(({ id }) => id).join(' and ');
    const equal = owners.every((one) => one === owner || one.configEpoch === owner.configEpoch);
    const why = equal
      ? 'no other has more keys of it than'
      : 'the greatest config epoch is that of';
    return `${ids} claim the slot, and ${why} ${owner.id}`;
  }
  if (owner !== current) {
    return `the migration from ${current.id} to ${owner.id} was interrupted and can be finished`;
  }
  const strays = members.filter((one) => one !== owner && one.keys(slot) > 0);
  if (strays.length > 0) {
    const ids = strays.map(({ id }) => id).join(' and ');
    return `keys of the slot are on ${ids}, and belong to its owner ${owner.id}`;
  }
  return 'the slot is open, but it is not moving between two nodes';
}

/** Gives slots without an owner to the nodes that have their keys, or else to the nodes with the fewest slots. */
function coverSlots(slots: readonly number[], members: readonly Member[]): FixStep[] {
  const groups = new Map<string, { owner: Member; reason: string; slots: number[] }>();
  const assign = (slot: number, owner: Member, why: string): void => {
    const reason = `no node has these slots, and ${owner.id} ${why}`;
    const group = groups.get(reason) ?? { owner, reason, slots: [] };
    groups.set(reason, group);
    group.slots.push(slot);
  };
  const gathering: FixStep[] = [];
  const counts = new Map(members.map((one) => [one, one.slots.count]));
  const withoutKeys: number[] = [];
  for (const slot of slots) {
    const holders = members.filter((one) => one.keys(slot) > 0);
    if (holders.length === 0) {
      withoutKeys.push(slot);
      continue;
    }
    const owner = holders.reduce((most, one) => (one.keys(slot) > most.keys(slot) ? one : most));
    counts.set(owner, (counts.get(owner) ?? 0) + 1);
    assign(slot, owner, holders.length === 1 ? 'has their keys' : 'has most of their keys');
  }
  for (const [owner, range] of shareOut(withoutKeys, counts)) {
    for (const slot of range) assign(slot, owner, 'has the fewest slots');
  }
  const covering = [...groups.values()].map((one) => coverStep(one.owner, one.slots, one.reason));
  for (const { owner, slots: covered } of groups.values()) {
    for (const slot of covered) {
      const others = members.filter((one) => one !== owner);
      const actions = others.flatMap((one) => withdrawActions(slot, one, owner));
      if (actions.length === 0) continue;
      const reason = `${owner.id} has received the slot, and other nodes have keys of it or have it open`;
      gathering.push({ slots: SlotSet.of(slot), owner: owner.id, reason, actions });
    }
  }
  return [...covering, ...gathering];
}

/** Splits the slots into one part per node, so that the nodes with the fewest slots get most. */
function shareOut(
  slots: readonly number[],
  counts: ReadonlyMap<Member, number>,
): [Member, number[]][] {
  const shares = [...counts].map(([member, count]) => ({ member, count, share: 0 }));
  for (const _ of slots) {
    const next = shares.reduce((least, one) =>
      one.count + one.share < least.count + least.share ? one : least,
    );
    next.share++;
  }
  let start = 0;
  return shares.map(({ member, share }) => {
    start += share;
    return [member, slots.slice(start - share, start)];
  });
}

/** Collects problems, with all slots of the same problem in one. */
class ProblemList {
  private readonly found = new Map<string, { code: FixProblemCode; slots: number[] }>();

  add(code: FixProblemCode, slot: number, message: string): void {
    const known = this.found.get(message);
    if (known === undefined) this.found.set(message, { code, slots: [slot] });
    else known.slots.push(slot);
  }

  all(): FixProblem[] {
    return [...this.found].map(([message, { code, slots }]) => {
      return { code, slots: SlotSet.from(slots), message };
    });
  }
}

/** Joins the slots of steps with the same owner and reason. */
export function groupSteps(steps: readonly FixStep[]): Omit<FixStep, 'actions'>[] {
  const groups = new Map<string, { owner: string; reason: string; slots: number[] }>();
  for (const { slots, owner, reason } of steps) {
    const group = groups.get(owner + reason) ?? { owner, reason, slots: [] };
    groups.set(owner + reason, group);
    for (const slot of slots) group.slots.push(slot);
  }
  return [...groups.values()].map((group) => ({ ...group, slots: SlotSet.from(group.slots) }));
}

function explain(steps: readonly FixStep[], problems: readonly FixProblem[]): string[] {
  if (steps.length + problems.length === 0) return ['Nothing to repair.'];
  return [
    ...groupSteps(steps).map(
      ({ slots, owner, reason }, i) => `${i + 1}. Slots ${briefly(slots)} to ${owner}: ${reason}.`,
    ),
    ...problems.map(
      ({ slots, message }) => `Not repaired: slots ${briefly(slots)}, because ${message}.`,
    ),
  ];
}

/** The views with 0 keys in every slot that a plan needs counted. Such a plan finds no keys on a wrong node. */
export function withoutKeys(views: readonly ClusterView[]): ClusterView[] {
  const keys = new Map([...slotsToCount(views)].map((slot) => [slot, 0]));
  return views.map((view) => ({ ...view, keys }));
}
