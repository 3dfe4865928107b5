// Hot path: per message. Watches the server of a simulated node, hashes what happens there, and tells the observers of the world.

import type { Instruments, Server } from '@slotmesh/server';
import type { SimNode } from './contract.ts';
import type { NodeClients } from './node-clients.ts';
import type { NodeSurroundings } from './node-surroundings.ts';

/** For the next life of a node. */
export function watchNode(
  node: SimNode & { readonly server: Server },
  { tell, hash, time, network, note, options }: NodeSurroundings,
  clients: () => NodeClients,
): Pick<Instruments, 'cluster' | 'data' | 'commands'> {
  const { life, index } = node;
  /** Observers do not know a server that has not started yet. */
  const isKnown = (): boolean => node.life > life;
  /** Up to where the stream of the primary has arrived. */
  let bridgeBytes = 0;
  let receivedOffset = 0;
  let wasPrimary = false;
  let writtenOffset = -1;
  /** At the end of the last batch. */
  let id = '';
  const commands: Instruments['commands'] = {
    beginning: (call, args) => tell('commandBeginning', node, call, args),
    ended: (call, end) => tell('commandEnded', node, call, end),
  };
  const hasSlowScripts = options.incidents?.some((name) => name.endsWith('-script'));
  return {
    ...(((options.judge ?? 'nodes') !== 'nodes' || hasSlowScripts) && { commands }),
    cluster: {
      stepping(input) {
        if (!isKnown()) return;
        hash.input(time.nowMs, index, input);
        if (input.kind === 'message') {
          network.delivered++;
          if (node.core.hasLink(input.link)) tell('receiving', node, input.link, input.message);
        } else if (input.kind === 'tick') tell('ticking', node);
        else if (input.kind === 'linkUp') tell('linkUp', node, input.link, input.remoteHost);
        else if (input.kind === 'linkDown') tell('linkDown', node, input.link);
        else if (input.kind === 'publish') tell('published', node, input);
        else if (input.kind === 'saveFailed') note(input.kind, input.reason, node);
      },
      settled() {
        if (!isKnown()) return;
        id = node.id;
        tell('settled', node);
      },
      sending(link, message) {
        hash.message(index, link, message);
        tell('sending', node, link, message);
      },
      noticed(notice) {
        hash.value(index, notice);
        tell('noticed', node, notice);
      },
      executed(given, outcome) {
        // With durable writes every reset is a hard one.
        const isHard = options.durable && given.kind === 'reset' && node.id !== id;
        const command = isHard ? { ...given, hard: true } : given;
        clients().outcome = outcome;
        hash.value(index, [command, outcome]);
        tell('executed', node, command, outcome);
      },
      reclaiming: () => tell('reclaiming', node),
      reclaimed: () => tell('reclaimed', node),
      served(command) {
        // While writes are paused or their slot is held, the command waits. It asks again afterwards.
        const isHeld = node.replication.isPaused || node.server.processor.holdsSlot(command.slot);
        // A script or a transaction counts when it begins.
        if (command.hasBegun !== true && (!command.write || !isHeld)) tell('served', node, command);
      },
      delivered: (publication) => tell('delivered', node, publication),
    },
    data: {
      replicationNoticed(notice) {
        hash.value(index, notice);
        tell('replicationNoticed', node, notice);
      },
      wrote() {
        const { replication, position } = node;
        // The writes of the turn in which a primary is replaced still leave for its replicas.
        const mayHaveWritten = wasPrimary || replication.isPrimary;
        wasPrimary = replication.isPrimary;
        if (!isKnown() || !mayHaveWritten || position.offset === writtenOffset) return;
        writtenOffset = position.offset;
        tell('wrote', node, position);
      },
      streamBegun() {
        const { bridge } = node.replication;
        bridgeBytes = bridge?.bridgeBytes ?? 0;
        receivedOffset = bridge?.offset ?? node.position.offset;
        tell('streamBegun', node);
      },
      streamReceived(received) {
        // A bridge is no part of the stream. The data that it leads to are compared as any others.
        const bytes = received.subarray(Math.min(bridgeBytes, received.length));
        bridgeBytes -= received.length - bytes.length;
        const position = { id: node.position.id, offset: receivedOffset };
        receivedOffset += bytes.length;
        hash.value(index, receivedOffset);
        tell('streamReceived', node, position, bytes);
      },
      applied: () => tell('applied', node, node.position),
      deleting(slots) {
        const { data } = node;
        const isUsed = (slot: number): boolean => data.valuesOf(slot).size > 0;
        const those = slots === 'all' ? slots : slots.filter(isUsed);
        if (those.length > 0) tell('deleting', node, those);
      },
      lostWritesCounted: () => tell('lossCounted', node),
      emptied: () => tell('dataReplaced', node, null),
      loaded: () => tell('dataReplaced', node, node.position),
    },
  };
}
