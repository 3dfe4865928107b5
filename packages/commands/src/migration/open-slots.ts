// Replicas know which slots are being moved from CLUSTER SETSLOT in the stream of their primary.

import { NO_NODE, type Topology } from '@slotmesh/topology';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import { Sink } from '../services/propagation/change-feed.ts';
import type { Services } from '../services/services.ts';

export class OpenSlots {
  readonly #server: Services;
  /** Slots that are open according to the replication stream. */
  readonly #inStream = new Set<number>();

  constructor(server: Services) {
    this.#server = server;
  }

  /**
   * For a replica that has just come: its data do not say which slots are open. The others know it already. The backlog may also open slots
   * that were closed while no replica was there to be told.
   */
  sendAll(): void {
    const topology = this.#server.ports.cluster?.topology;
    if (topology === undefined || (this.#server.replication?.slotFollowerCount ?? 0) === 0) return;
    const { migratingSlots, importingSlots } = topology;
    for (const slot of [...this.#inStream]) {
      if (!migratingSlots.has(slot) && !importingSlots.has(slot)) this.#send(slot, 'STABLE');
    }
    for (const slots of [migratingSlots, importingSlots]) {
      for (const slot of slots.keys()) this.#sendOpenSlot(topology, slot);
    }
  }

  /**
   * At a replica that begins to follow a stream: its primary tells it at once which slots are open. Others may have been open in its former
   * life, or for a primary that ended before it carried out a SETSLOT.
   */
  closeAll(): void {
    const { cluster } = this.#server.ports;
    if (cluster === null) return;
    const { migratingSlots, importingSlots } = cluster.topology;
    for (const slot of [...migratingSlots.keys(), ...importingSlots.keys()]) {
      cluster.execute({ kind: 'setSlot', slot, state: 'stable', id: '', mode: 'follow' });
    }
  }

  /**
   * After a SETSLOT that the replicas were sent first: tells them what has become of it. It may have been refused here, and a replica that
   * has come meanwhile was told the former state. One that is away finds both in the backlog.
   */
  sendSlot(slot: number): void {
    const topology = this.#server.ports.cluster?.topology;
    if (topology === undefined || this.#server.availability.isReplica) return;
    const owner = topology.ownerOf(slot);
    if (owner !== NO_NODE) this.#send(slot, 'NODE', topology.idOf(owner));
    this.#send(slot, 'STABLE');
    this.#sendOpenSlot(topology, slot);
  }

  #sendOpenSlot(topology: Topology, slot: number): void {
    const target = topology.migratingSlots.get(slot);
    const source = topology.importingSlots.get(slot);
    if (target !== undefined) this.#send(slot, 'MIGRATING', topology.idOf(target));
    if (source !== undefined) this.#send(slot, 'IMPORTING', topology.idOf(source));
  }

  /** A SETSLOT with this state, in lower case, is in the stream: this node has sent it, or has received it as a replica. */
  noteInStream(slot: number, state: string): void {
    if (state === 'stable') this.#inStream.delete(slot);
    else if (state !== 'node') this.#inStream.add(slot);
  }

  #send(slot: number, ...words: readonly string[]): void {
    this.noteInStream(slot, words[0].toLowerCase());
    const command = new CommandBuffer().begin('CLUSTER').word('SETSLOT').integer(slot);
    for (const word of words) command.word(word);
    this.#server.feed.send(Sink.replicas, 0, command);
  }
}
