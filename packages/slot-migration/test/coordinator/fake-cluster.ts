// A cluster in memory with the commands and rules that a migration depends on, as redis-server has them. News of slots
// reaches other nodes only while time passes.

import { keySlot, SlotSet } from '@slotmesh/crc16-slots';
import { type Reply, ReplyError } from '@slotmesh/resp';
import {
  type ClusterAnswer,
  type ClusterReply,
  type ClusterRequest,
  type ClusterTask,
  type NodeCall,
  NoReply,
} from '../../src/index.ts';

const OK = 'OK';
const text = new TextDecoder();
const bytes = new TextEncoder();

export class FakeNode {
  readonly id: string;
  readonly port: number;
  readonly keys = new Map<string, string>();
  /** The owner of each slot according to this node. */
  readonly owners = new Map<number, string>();
  readonly migrating = new Map<number, string>();
  readonly importing = new Map<number, string>();
  epoch: number;
  primary: string | null = null;
  isUp = true;
  isAsking = false;

  constructor(id: string, port: number) {
    this.id = id;
    this.port = port;
    this.epoch = port;
  }

  has(slot: number): boolean {
    return this.primary === null && this.owners.get(slot) === this.id;
  }

  keysIn(slot: number): string[] {
    return [...this.keys.keys()].filter((key) => keySlot(key) === slot);
  }
}

/** Replaces the reply of a command. Undefined: the command is executed as usual. */
export type Fault = (command: string, node: FakeNode) => ClusterReply | undefined;

export class FakeCluster {
  readonly nodes: readonly FakeNode[];
  nowMs = 0;
  /** All commands so far, with the node. */
  readonly log: string[] = [];
  /** Decides before a command is executed. */
  before: Fault = () => undefined;
  /** Decides after a command has been executed: the reply is lost. */
  after: Fault = () => undefined;

  readonly #slots: SlotSet;

  /** The first node has `slots`. A node with the id `rest` has all others, which no test looks at. */
  constructor(ids: readonly string[], slots: SlotSet) {
    this.nodes = [...ids, 'rest'].map((id, i) => new FakeNode(id, i + 1));
    this.#slots = slots;
    for (const node of this.nodes) for (const slot of slots) node.owners.set(slot, ids[0]);
  }

  node(id: string): FakeNode {
    const found = this.nodes.find((node) => node.id === id);
    if (found === undefined) throw new Error(`no node ${id}`);
    return found;
  }

  /** Runs a task. `onAnswer` is called after each request has been carried out, with their number. */
  run<T>(task: ClusterTask<T>, onAnswer: (requests: number) => void = () => undefined): T {
    let step = task.next();
    for (let requests = 1; !step.done; requests++) {
      const answer = this.answer(step.value);
      onAnswer(requests);
      if (requests > 20_000) throw new Error(`no end: ${this.log.slice(-20).join('\n')}`);
      step = task.next(answer);
    }
    return step.value;
  }

  answer(request: ClusterRequest): ClusterAnswer {
    if (request.kind === 'wait') {
      this.nowMs += request.ms;
      this.gossip();
      return { nowMs: this.nowMs, replies: [] };
    }
    this.nowMs++;
    return { nowMs: this.nowMs, replies: request.calls.map((call) => this.#call(call)) };
  }

  /** Where a client finds a key: the value, or undefined. */
  get(key: string): string | undefined {
    const slot = keySlot(key);
    const claims = this.nodes.filter((node) => node.isUp && node.has(slot));
    const [owner] = claims.sort((a, b) => b.epoch - a.epoch);
    const value = owner?.keys.get(key);
    const next = owner?.migrating.get(slot);
    if (value !== undefined || next === undefined) return value;
    const target = this.node(next);
    return target.importing.has(slot) || target.has(slot) ? target.keys.get(key) : undefined;
  }

  /** The slots that are open on any node that runs. */
  get openSlots(): string {
    const up = this.nodes.filter(({ isUp, primary }) => isUp && primary === null);
    return String(
      SlotSet.from(up.flatMap((one) => [...one.migrating.keys(), ...one.importing.keys()])),
    );
  }

  /** All nodes hear which node owns each slot. A node that loses a slot deletes its keys, as redis-server does. */
  gossip(): void {
    const up = this.nodes.filter((node) => node.isUp);
    for (const speaker of [...up].sort((a, b) => a.epoch - b.epoch)) {
      for (const slot of speaker.owners.keys()) {
        if (!speaker.has(slot)) continue;
        for (const hearer of up) {
          const known = this.nodes.find(({ id }) => id === hearer.owners.get(slot));
          if (hearer === speaker || (known !== undefined && known.epoch >= speaker.epoch)) continue;
          if (hearer.importing.has(slot)) continue;
          if (hearer.has(slot)) for (const key of hearer.keysIn(slot)) hearer.keys.delete(key);
          hearer.owners.set(slot, speaker.id);
        }
      }
    }
  }

  /**
   * `id` stops, and `replica` takes its place with a copy of its keys. It knows nothing of open slots.
   */
  failOver(id: string, replica: string): void {
    const [old, next] = [this.node(id), this.node(replica)];
    // A node tells all others at once when it takes a slot.
    this.gossip();
    old.isUp = false;
    next.primary = null;
    next.epoch = 1 + Math.max(...this.nodes.map(({ epoch }) => epoch));
    for (const [key, value] of old.keys) next.keys.set(key, value);
    for (const [slot, owner] of next.owners) if (owner === id) next.owners.set(slot, replica);
    this.gossip();
  }

  #call({ address, command }: NodeCall): ClusterReply {
    const node = this.nodes.find(({ port }) => port === address.port);
    if (node === undefined || !node.isUp) return new NoReply('connection refused');
    // A repair counts the keys of all slots, so this has to be quick.
    if (command[1] === 'COUNTKEYSINSLOT' && !this.#slots.has(Number(command[2]))) return 0;
    const words = command.map((word) => (typeof word === 'string' ? word : text.decode(word)));
    const line = words.join(' ');
    this.log.push(`${node.id}: ${line}`);
    const instead = this.before(line, node);
    if (instead !== undefined) return instead;
    const reply = this.#execute(node, words);
    return this.after(line, node) ?? reply;
  }

  #execute(node: FakeNode, words: readonly string[]): Reply {
    const [name, ...args] = words;
    const wasAsking = node.isAsking;
    node.isAsking = name === 'ASKING';
    if (name === 'ASKING') return OK;
    if (name === 'SELECT')
      return args[0] === '0' ? OK : new ReplyError('ERR DB index is out of range');
    if (name === 'MIGRATE') return this.#migrate(node, args);
    if (name === 'DUMP') {
      const value = wasAsking || node.has(keySlot(args[0])) ? node.keys.get(args[0]) : undefined;
      return value === undefined ? null : bytes.encode(`${value}${node.id.padEnd(10)}`);
    }
    const [command, slot] = [args[0], Number(args[1])];
    if (command === 'NODES') return bytes.encode(this.#table(node));
    if (command === 'COUNTKEYSINSLOT') return node.keysIn(slot).length;
    if (command === 'GETKEYSINSLOT') {
      return node
        .keysIn(slot)
        .slice(0, Number(args[2]))
        .map((key) => bytes.encode(key));
    }
    if (command === 'SETSLOT') return this.#setSlot(node, slot, args[2], args[3]);
    if (command === 'BUMPEPOCH') {
      node.epoch = 1 + Math.max(...this.nodes.map(({ epoch }) => epoch));
      return OK;
    }
    if (command === 'ADDSLOTS' || command === 'DELSLOTS') {
      for (const each of args.slice(1).map(Number)) {
        if (command === 'ADDSLOTS') node.owners.set(each, node.id);
        else node.owners.delete(each);
      }
      return OK;
    }
    return new ReplyError(`ERR unknown subcommand '${command}'. Try CLUSTER HELP.`);
  }

  #setSlot(node: FakeNode, slot: number, state: string, other: string): Reply {
    const isOwn = node.has(slot);
    if (node.primary !== null) return new ReplyError('ERR Please use SETSLOT only with masters.');
    if (state === 'STABLE') {
      node.migrating.delete(slot);
      node.importing.delete(slot);
    } else if (state === 'MIGRATING') {
      if (!isOwn) return new ReplyError(`ERR I'm not the owner of hash slot ${slot}`);
      node.migrating.set(slot, other);
    } else if (state === 'IMPORTING') {
      if (isOwn) return new ReplyError(`ERR I'm already the owner of hash slot ${slot}`);
      node.importing.set(slot, other);
    } else {
      if (isOwn && other !== node.id && node.keysIn(slot).length > 0) {
        return new ReplyError(`ERR Can't assign hashslot ${slot} while I still hold keys`);
      }
      if (other === node.id && node.importing.has(slot)) {
        node.epoch = 1 + Math.max(...this.nodes.map(({ epoch }) => epoch));
      }
      node.migrating.delete(slot);
      node.importing.delete(slot);
      node.owners.set(slot, other);
    }
    return OK;
  }

  #migrate(node: FakeNode, args: readonly string[]): Reply {
    const target = this.nodes.find(({ port }) => port === Number(args[1]));
    const keys = args.slice(args.indexOf('KEYS') + 1).filter((key) => node.keys.has(key));
    if (keys.length === 0) return 'NOKEY';
    if (!target?.isUp) return new ReplyError('IOERR error or timeout connecting to the client');
    const slot = keySlot(keys[0]);
    const accepts = target.importing.has(slot) || (target.has(slot) && !target.migrating.has(slot));
    if (!accepts) return new ReplyError('ERR Target instance replied with error: MOVED 1 x:1');
    let isBusy = false;
    for (const key of keys) {
      if (target.keys.has(key) && !args.includes('REPLACE')) {
        isBusy = true;
        continue;
      }
      target.keys.set(key, node.keys.get(key) as string);
      node.keys.delete(key);
    }
    const busy = 'ERR Target instance replied with error: BUSYKEY Target key name already exists.';
    return isBusy ? new ReplyError(busy) : OK;
  }

  get #others(): SlotSet {
    return SlotSet.ALL.difference(this.#slots);
  }

  #table(observer: FakeNode): string {
    return this.nodes
      .map((node) => {
        const own = [...observer.owners].flatMap(([slot, owner]) =>
          owner === node.id ? [slot] : [],
        );
        const slots = SlotSet.from(own).union(node.id === 'rest' ? this.#others : SlotSet.EMPTY);
        const open = [
          ...[...node.migrating].map(([slot, to]) => `[${slot}->-${to}]`),
          ...[...node.importing].map(([slot, from]) => `[${slot}-<-${from}]`),
        ];
        const isSelf = node === observer;
        const role = node.primary === null ? 'master' : 'slave';
        const flags = isSelf ? `myself,${role}` : role;
        const marks = isSelf ? open.join(' ') : '';
        return `${node.id} 127.0.0.1:${node.port}@1 ${flags} ${node.primary ?? '-'} 0 0 ${node.epoch} connected ${slots} ${marks}`.trimEnd();
      })
      .join('\n');
  }
}
