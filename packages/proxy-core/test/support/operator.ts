// What an operator does to the cluster behind a proxy on virtual time.

import { keySlot } from '@slotmesh/crc16-slots';
import { type Reply, ReplyError } from '@slotmesh/resp';
import type { VirtualProxy } from './virtual-proxy.ts';

const decoder = new TextDecoder();

/** The text of an error. Other replies stay as they are. */
export function shown(reply: Reply): Reply {
  return reply instanceof ReplyError ? `-${reply.message}` : reply;
}

/** The slot of one key, moved key by key in three steps. */
export class SlotMove {
  readonly #scene: VirtualProxy;
  readonly #slot: string;
  readonly #source: number;
  readonly #target: number;

  /** Opens the slot. By default it moves to the next of three primaries. */
  constructor(scene: VirtualProxy, key: string, target: number = (scene.ownerOf(key) + 1) % 3) {
    this.#scene = scene;
    this.#slot = String(keySlot(new TextEncoder().encode(key)));
    this.#source = scene.ownerOf(key);
    this.#target = target;
    this.#setSlot(target, 'IMPORTING', this.#source);
    this.#setSlot(this.#source, 'MIGRATING', target);
  }

  moveKeys(): this {
    const { cluster } = this.#scene;
    const { address, port } = cluster.nodes[this.#target];
    const keys = cluster.call(this.#source, 'CLUSTER', 'GETKEYSINSLOT', this.#slot, '1000');
    for (const key of keys as Uint8Array[]) {
      must(cluster.call(this.#source, 'MIGRATE', address, String(port), key, '0', '5000'));
    }
    return this;
  }

  close(): void {
    for (const node of [this.#target, this.#source]) this.#setSlot(node, 'NODE', this.#target);
    this.#scene.cluster.agree();
  }

  #setSlot(node: number, state: string, other: number): void {
    const { cluster } = this.#scene;
    const id = cluster.call(other, 'CLUSTER', 'MYID') as Uint8Array;
    must(cluster.call(node, 'CLUSTER', 'SETSLOT', this.#slot, state, id));
  }
}

export function moveSlotOf(scene: VirtualProxy, key: string, target?: number): void {
  new SlotMove(scene, key, target).moveKeys().close();
}

/** Lets the replica of one of the first three primaries take over, by command. */
export function failOver(scene: VirtualProxy, key: string): void {
  const { cluster } = scene;
  const replica = (scene.ownerOf(key) + 3) % 6;
  must(cluster.call(replica, 'CLUSTER', 'FAILOVER'));
  const isPrimary = () => {
    const [role] = cluster.call(replica, 'ROLE') as Uint8Array[];
    return decoder.decode(role) === 'master';
  };
  for (let i = 0; i < 500 && !isPrimary(); i++) cluster.advance(10);
  cluster.agree();
}

/** Makes the last node, a replica, a primary without slots. Returns its index. */
export function addEmptyPrimary({ cluster }: VirtualProxy): number {
  const index = cluster.nodes.length - 1;
  const [{ address, port }] = cluster.nodes;
  must(cluster.call(index, 'CLUSTER', 'RESET', 'SOFT'));
  must(cluster.call(index, 'CLUSTER', 'MEET', address, String(port)));
  cluster.advance(5000);
  return index;
}

function must(reply: Reply): void {
  if (reply instanceof ReplyError) throw reply;
}
