// Replicas know which slots are being moved from CLUSTER SETSLOT in the stream of their primary.

import { NO_NODE, type Topology } from '@slotmesh/topology';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import type { ServerState } from '../engine/server-state.ts';
import { Sink } from '../services/propagation/change-feed.ts';

/**
 * For a replica that has just come: its data do not say which slots are open. The others know it already. The backlog may also open slots
 * that were closed while no replica was there to be told.
 */
export function sendOpenSlots(server: ServerState): void {
  const topology = server.ports.cluster?.topology;
  if (topology === undefined || (server.replication?.slotFollowerCount ?? 0) === 0) return;
  const { migratingSlots, importingSlots } = topology;
  for (const slot of [...server.slotsOpenInStream]) {
    if (!migratingSlots.has(slot) && !importingSlots.has(slot)) send(server, slot, 'STABLE');
  }
  for (const slots of [migratingSlots, importingSlots]) {
    for (const slot of slots.keys()) sendOpenSlot(server, topology, slot);
  }
}

/**
 * At a replica that begins to follow a stream: its primary tells it at once which slots are open. Others may have been open in its former
 * life, or for a primary that ended before it carried out a SETSLOT.
 */
export function closeOpenSlots({ ports: { cluster } }: ServerState): void {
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
export function sendSlot(server: ServerState, slot: number): void {
  const topology = server.ports.cluster?.topology;
  if (topology === undefined || server.isReplica) return;
  const owner = topology.ownerOf(slot);
  if (owner !== NO_NODE) send(server, slot, 'NODE', topology.idOf(owner));
  send(server, slot, 'STABLE');
  sendOpenSlot(server, topology, slot);
}

function sendOpenSlot(server: ServerState, topology: Topology, slot: number): void {
  const target = topology.migratingSlots.get(slot);
  const source = topology.importingSlots.get(slot);
  if (target !== undefined) send(server, slot, 'MIGRATING', topology.idOf(target));
  if (source !== undefined) send(server, slot, 'IMPORTING', topology.idOf(source));
}

/** A SETSLOT with this state, in lower case, is in the stream: this node has sent it, or has received it as a replica. */
export function noteInStream(
  { slotsOpenInStream }: ServerState,
  slot: number,
  state: string,
): void {
  if (state === 'stable') slotsOpenInStream.delete(slot);
  else if (state !== 'node') slotsOpenInStream.add(slot);
}

function send(server: ServerState, slot: number, ...words: readonly string[]): void {
  noteInStream(server, slot, words[0].toLowerCase());
  const command = new CommandBuffer().begin('CLUSTER').word('SETSLOT').integer(slot);
  for (const word of words) command.word(word);
  server.feed.send(Sink.replicas, 0, command);
}
