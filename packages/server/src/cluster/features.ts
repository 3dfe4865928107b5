// A feature of the cluster builds on the cluster's rules, and has messages of its own: durable writes, or users that are the same on
// all nodes. The node calls its features through one interface, in the order in which they were added.
//
// Their messages travel as those of a module. Only nodes of this project get them.

import type { BusHeader, BusMessage, ModuleMessage } from '@slotmesh/cluster-bus';
import type { OperatorCommand, OperatorOutcome, RoleEffect } from '@slotmesh/cluster-core';
import { assert } from '@slotmesh/machine';
import type { NodesConf } from '@slotmesh/nodes-conf';
import { type LinkId, NO_NODE, type Topology } from '@slotmesh/topology';
import type { Guard } from '../runtime/guard.ts';

export const MODULE_ID: Uint8Array = new TextEncoder().encode('slotmesh');

type Execute = (command: OperatorCommand) => OperatorOutcome;

export interface ClusterFeature {
  /** Completes the sentence "Error while ...". */
  readonly task: string;
  /** The types of its messages. They are part of the wire format, and no two features share one. */
  readonly messageTypes: readonly number[];

  /** Takes a message after the rules have seen its header. `member` is the id of the sender, which has proven the link. */
  receive(member: string, type: number, payload: Uint8Array): void;
  /** A PING has arrived. Its link may be unproven. */
  pinged?(link: LinkId, header: BusHeader): void;
  /** Called at each beat, before the rules' tick. */
  tick(): void;
  /** A batch of the rules has been carried out, so the table may have changed. */
  settle(): void;

  /** The data are loaded, and the rules open links from now on. */
  start?(): void;
  /** The server begins to end; its other parts are still open. `isClean`: it has saved its data, as far as it was asked to. */
  stop?(isClean: boolean): void;
  /** Calls `done` when it writes no file any more. The lock on nodes.conf protects its files until then. */
  close?(done: () => void): void;

  /** A save of nodes.conf begins. Returns what this feature adds to the file. */
  saving?(): Partial<NodesConf>;
  /** That save is on the disk. */
  saved?(): void;

  /** Called before a change of the role is carried out. */
  beforeRole?(effect: RoleEffect): void;
  /** Refuses an operator's command, or has `carryOut` execute it. */
  execute?(command: OperatorCommand, carryOut: Execute): OperatorOutcome;
  /** Returns true if it holds a published message back. Then it calls `send` later, or drops the message. */
  holdPublished?(sizeBytes: number, send: () => void): boolean;
}

/** The features of one node. */
export class Features {
  readonly all: ClusterFeature[] = [];
  readonly #topology: Topology;
  readonly #guard: Guard;
  readonly #byMessageType = new Map<number, ClusterFeature>();

  constructor(topology: Topology, guard: Guard) {
    this.#topology = topology;
    this.#guard = guard;
  }

  /** To be called before the bus listens. */
  add<Feature extends ClusterFeature>(feature: Feature): Feature {
    for (const type of feature.messageTypes) {
      assert(!this.#byMessageType.has(type), 'two features share a type of message');
      this.#byMessageType.set(type, feature);
    }
    this.all.push(feature);
    return feature;
  }

  /** Takes a message after the rules have handled it. @internal */
  observe(link: LinkId, message: BusMessage): void {
    if (message.kind === 'module') this.receive(link, message);
    else if (message.kind === 'ping')
      for (const one of this.all) one.pinged?.(link, message.header);
  }

  /** Ignores the messages of other modules, and those on a link that their sender has not proven. */
  receive(link: LinkId, { header, moduleId, type, payload }: ModuleMessage): void {
    const feature = this.#byMessageType.get(type);
    if (feature === undefined || !MODULE_ID.every((byte, i) => byte === moduleId[i])) return;
    const sender = header?.sender ?? '';
    const node = this.#topology.find(sender);
    if (node === NO_NODE) return;
    if (link !== this.#topology.inboundLink(node) && link !== this.#topology.outboundLink(node))
      return;
    this.#guard.run(feature.task, () => feature.receive(sender, type, payload));
  }

  tick(): void {
    for (const feature of this.all) this.#guard.run(feature.task, () => feature.tick());
  }

  /** Each feature may refuse the command before `carryOut` gets it. */
  execute(command: OperatorCommand, carryOut: Execute): OperatorOutcome {
    const through = (next: Execute, feature: ClusterFeature): Execute => {
      return (given) => feature.execute?.(given, next) ?? next(given);
    };
    return this.all.reduceRight(through, carryOut)(command);
  }

  close(done: () => void): void {
    const closeFrom = (i: number): void => {
      const feature = this.all.at(i);
      if (feature === undefined) done();
      else if (feature.close === undefined) closeFrom(i + 1);
      else feature.close(() => closeFrom(i + 1));
    };
    closeFrom(0);
  }
}
