// The pods of a run with `--join`, as an orchestrator has them: numbers, names, volumes, addresses that get reused, and DNS.

import { type ClusterRecord, isNewer, parseRecord, type Shape } from '@slotmesh/operator/internal';
import { getOrAdd } from '../collections.ts';
import type { Dice } from '../random.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import { NODES_FILE, type Place, type SimNode, type World } from '../world/contract.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';

/** The cost of a run grows with the square of its nodes. */
export const PODS_MAX = 8;
const LISTED_MAX = 3;

export interface DnsTrouble {
  /** An answer may be this old. */
  readonly staleMs: number;
  readonly delayMs: number;
  /** Probability that an address is left out. */
  readonly omission: number;
}

/** Where a pod was since when. Null: it was deleted. */
type Stays = { readonly sinceMs: number; readonly host: string | null }[];

export function fieldOf(node: SimNode, name: string): string {
  const fields = (node as SimulatedNode).server.cluster?.automation?.fields() ?? [];
  return String(fields.find(([one]) => one === name)?.[1] ?? '');
}

export function stateOf(node: SimNode): string {
  return fieldOf(node, 'join_state');
}

/** Whether the node is known to be in a cluster whose founding has ended. */
export function isFounded(node: SimNode): boolean {
  return !['blank', 'founding'].includes(stateOf(node));
}

export function passesProbe(node: SimulatedNode): boolean {
  return node.isUp && !node.isPaused && node.server.notReadyReason === null;
}

const ALL = new WeakMap<World, Pods>();

export function podsOf(world: World): Pods {
  if (!ALL.has(world)) ALL.set(world, new Pods(world as ClusterWorld));
  return ALL.get(world) as Pods;
}

export class Pods {
  /** Those of the judged cluster, by their numbers. */
  readonly #numbered = new Map<number, SimulatedNode>();
  readonly #world: ClusterWorld;
  readonly #dice: Dice;
  /** By the name of a pod. */
  readonly #stays = new Map<string, Stays>();
  readonly #names = new Map<SimNode, string>();
  readonly #freePlaces: Place[] = [];
  readonly #hasHostnames: boolean;
  /** `--join` has one name for all pods, and not the names of the first ones. */
  readonly #hasService: boolean;
  readonly firstShape: Shape;
  dnsTrouble: DnsTrouble | null = null;

  constructor(world: ClusterWorld) {
    const { nodes, voters } = world.options;
    this.#world = world;
    this.#dice = world.dice('pods');
    this.#hasHostnames = this.#dice.chance(0.6);
    this.#hasService = this.#dice.chance(0.3);
    this.firstShape = { shards: voters, replicas: Math.min(2, Math.floor(nodes / voters) - 1) };
  }

  get all(): SimulatedNode[] {
    return [...this.#numbered.values()];
  }

  /** Those that have not left the cluster. */
  get active(): SimulatedNode[] {
    return this.all.filter((node) => stateOf(node) !== 'retired');
  }

  /** The newest record of a finished founding. */
  get record(): ClusterRecord | null {
    const founded = this.all.filter(isFounded);
    const records = founded.flatMap((node) => parseRecord(fieldOf(node, 'cluster_record')) ?? []);
    return records.length === 0 ? null : records.reduce((a, b) => (isNewer(b, a) ? b : a));
  }

  get #founderCount(): number {
    return this.firstShape.shards * (this.firstShape.replicas + 1);
  }

  /** The names of the first pods. */
  get listed(): string[] {
    const length = Math.min(LISTED_MAX, this.#founderCount);
    return Array.from({ length }, (_, i) => `pod-${i}.ours`);
  }

  /** Starts a blank pod with the lowest free number. */
  add(): SimulatedNode {
    let number = 0;
    while (this.#numbered.has(number)) number++;
    const node = this.#world.createNode();
    const { durable, machines, year, recommended } = this.#world.options;
    this.#numbered.set(number, node);
    return this.#launch(node, `pod-${number}.ours`, {
      'slotmesh-join': this.#hasService ? 'ours' : this.listed.join(','),
      // A preset decides these.
      ...(!year &&
        !recommended && {
          'slotmesh-shards': `${this.firstShape.shards}`,
          'slotmesh-replicas': `${this.firstShape.replicas}`,
          'slotmesh-durable': durable ? 'yes' : 'no',
        }),
      ...(machines && { 'cluster-announce-machine': `machine-${this.#dice.below(machines)}` }),
    });
  }

  /** Starts a pod of a second cluster, which has one shard with one replica. */
  addStranger(): SimulatedNode {
    const name = `pod-${this.#world.strangers.length}.theirs`;
    return this.#launch(this.#world.createStranger(), name, {
      'slotmesh-join': 'pod-0.theirs,pod-1.theirs',
      'slotmesh-shards': '1',
      'slotmesh-replicas': '1',
      ...(this.#world.options.recommended && { 'slotmesh-durable': 'no' }),
    });
  }

  #launch(node: SimulatedNode, name: string, flags: Record<string, string>): SimulatedNode {
    this.#names.set(node, name);
    node.pod = {
      directives: { ...flags, ...(this.#hasHostnames && { 'cluster-announce-hostname': name }) },
      lookUp: (asked) => this.lookUp(asked),
    };
    this.move(node);
    node.start();
    return node;
  }

  /** Gives a pod that is down another address. Often it is one that another pod has had. */
  move(node: SimulatedNode): void {
    const reused = this.#dice.chance(0.6) ? this.#freePlaces.pop() : undefined;
    if (node.life > 0) this.#freePlaces.push(node.place);
    node.place = reused ?? this.#world.newPlace();
    this.#publish(node, node.place.host);
  }

  /** Kills the pod, and empties its volume. */
  wipe(node: SimulatedNode): void {
    node.stop(this.#dice.pick(['killed', 'powerLost'] as const), this.#dice);
    node.disk.files.put(NODES_FILE, null);
    node.loseDataFile();
  }

  /** Deletes the pod and its volume. */
  remove(node: SimulatedNode): void {
    this.wipe(node);
    node.isKeptDown = true;
    for (const [number, one] of this.#numbered) if (one === node) this.#numbered.delete(number);
    this.#freePlaces.push(node.place);
    this.#publish(node, null);
  }

  #publish(node: SimNode, host: string | null): void {
    const name = this.#names.get(node) as string;
    getOrAdd(this.#stays, name, () => []).unshift({ sinceMs: this.#world.nowMs, host });
  }

  lookUp(asked: string): { hosts: string[]; delayMs: number } {
    if (/^[\d.]+$/.test(asked)) return { hosts: [asked], delayMs: 0 };
    const dice = this.#dice;
    const { staleMs = 0, delayMs = 0, omission = 0 } = this.dnsTrouble ?? {};
    // Enough blank pods that see only each other under one name cannot know of the rest. Only a list of founders rules that out.
    const isExact = asked === 'ours' && this.couldFoundTwice;
    const asOfMs = this.#world.nowMs - (isExact ? 0 : dice.fraction() * staleMs);
    const hosts = [...this.#stays]
      .filter(([name]) => name === asked || name.endsWith(`.${asked}`))
      .flatMap(([, stays]) => stays.find(({ sinceMs }) => sinceMs <= asOfMs)?.host ?? [])
      .filter(() => isExact || !dice.chance(omission));
    return { hosts: dice.shuffle(hosts), delayMs: dice.exponential(delayMs) };
  }

  /** Whether there may be enough blank pods for a second cluster. */
  get couldFoundTwice(): boolean {
    const { all } = this;
    const blank = all.filter((node) => !node.isUp || !isFounded(node)).length;
    return blank >= (blank === all.length ? 2 : 1) * this.#founderCount;
  }
}
