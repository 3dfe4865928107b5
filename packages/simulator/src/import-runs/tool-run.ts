// One process of `slotmesh import`. It is the tool that ships, and is judged by what it sends and prints.

import { VirtualProcess, type VirtualSocket } from '@slotmesh/memory-host';
import {
  Import,
  type ImportAccess,
  type ImportCommand,
  ImportError,
  type ImportFile,
  type ImportPlan,
  Stopped,
  StopSignal,
} from '@slotmesh/operator/internal';
import type { Server } from '@slotmesh/server';
import { MigrationError } from '@slotmesh/slot-migration';
import type { Command } from '@slotmesh/slot-migration/internal';
import { getOrAdd } from '../collections.ts';
import { owns } from '../tables.ts';
import type { Place } from '../world/contract.ts';
import { NodeProcess } from '../world/node-host.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { GROUPS, imageOf } from './data.ts';
import { demand } from './rules.ts';
import type { RunningTool, Scene } from './scene.ts';
import { isFenced, roomOf } from './source.ts';
import { ToolWire } from './tool-wire.ts';

export const TOOL_HOST = '10.205.0.1';
const LIFT = /redis-cli -h (\S+) -p (\d+) (CONFIG SET [a-z-]+ \d+)/g;
const STILL_FENCED = /(still|be|stays) fenced|may still have/;

export interface Order extends Omit<ImportCommand, 'name' | 'from'> {
  readonly from: Place | ImportFile;
  readonly cluster: Place;
}

export type Ending = 'done' | 'killed' | 'stopped' | ImportError['code'];

export class ToolRun implements RunningTool {
  readonly steps: Set<string> = new Set();
  /** All that it has printed. */
  readonly lines: string[] = [];
  /** The commands that it has printed for lifting fences. */
  readonly lifts: Map<SimulatedNode, string[][]> = new Map();
  ending: Ending | null = null;
  readonly #scene: Scene;
  readonly #program: VirtualProcess;
  readonly #signal = new StopSignal();
  readonly #ended: () => void;
  /** By slot. */
  readonly #followed = new Map<number, Server>();
  readonly #fenced = new Set<SimulatedNode>();
  #hasPlan = false;
  /** The number of lines before the last fence. */
  #fenceLine = 0;

  constructor(scene: Scene, { from, cluster, ...flags }: Order, ended: () => void) {
    const { world } = scene;
    const print = (text: string): void => this.#print(text);
    this.#scene = scene;
    this.#ended = ended;
    this.#program = new VirtualProcess(world.time);
    const job = new Import(
      { name: 'import', from: 'host' in from ? this.#accessTo(from) : from, ...flags },
      {
        time: this.#program,
        cluster: this.#accessTo(cluster),
        output: { step: print, note: print, status: () => undefined },
        uniqueId: () => `import-${world.events}`,
      },
    );
    const failed = (error: unknown): void => this.#fail(error);
    const carryOut = ({ lines, start }: ImportPlan): void => {
      this.#hasPlan = true;
      lines.forEach(print);
      if (start === null) this.#end('done');
      else job.run(start(this.#signal), ({ text }) => this.#end('done', text), failed);
    };
    this.#program.soon(() => job.run(job.plan(), carryOut, failed));
  }

  stop(): void {
    if (this.#hasPlan) this.#signal.stop(new Stopped());
    else this.kill();
  }

  kill(): void {
    this.#end('killed');
  }

  #print(text: string): void {
    const { world, source, beyondFence } = this.#scene;
    this.lines.push(text);
    world.note('tool', text);
    for (const [, host, port, command] of text.matchAll(LIFT)) {
      const node = source.nodeAt({ host, port: Number(port) });
      if (node) getOrAdd(this.lifts, node, () => []).push(command.split(' '));
    }
    if (!text.startsWith('Warning')) return;
    for (const node of source.nodes)
      if (text.includes(`${node.place.host}:`)) beyondFence.add(node);
  }

  #fail(error: unknown): void {
    if (error instanceof Stopped) this.#end('stopped');
    else if (error instanceof ImportError) this.#end(error.code, error.message);
    else if (error instanceof MigrationError) this.#end('REFUSED', error.message);
    else this.#scene.world.fail(error);
  }

  #end(ending: Ending, text = ''): void {
    if (this.ending !== null) return;
    this.ending = ending;
    this.#print(`[${ending}] ${text}`);
    this.#program.end();
    this.#scene.world.network.sockets.processEnded(this.#program, TOOL_HOST, true);
    this.#ended();
  }

  /** I5, after its end. */
  judgeFence(): void {
    if (this.ending === 'done' || this.ending === 'killed') return;
    const left = [...this.#fenced].find((node) => node.isUp && isFenced(node));
    const hasSaid = this.lines.slice(this.#fenceLine).some((line) => STILL_FENCED.test(line));
    demand('I5', left !== undefined && !hasSaid && `${left.index} is left fenced without a word`);
  }

  /** The tool would catch what a rule throws. */
  #judge(check: () => void): void {
    try {
      check();
    } catch (error) {
      this.#scene.world.fail(error);
    }
  }

  #accessTo(address: Place): ImportAccess {
    const [{ world, source }, program] = [this.#scene, this.#program];
    const open: ImportAccess['open'] = (to, timeoutMs, opened) => {
      const place = source.route(to, this.#hasPlan);
      const { socket } = new ToolWire({
        ...{ program, timeoutMs, opened },
        connect: (handler) => world.network.sockets.connect(program, TOOL_HOST, place, handler),
        sent: (command, own) => this.#judge(() => this.#sent(command, own)),
      });
      const node = nodeAt(socket);
      if (node !== null && source.nodes.includes(node)) this.#meter(socket, node);
    };
    return { address, open };
  }

  /** Redis counts replies against `maxmemory` as soon as it has made them. Our server measures them only now and then. */
  #meter(socket: VirtualSocket, node: SimulatedNode): void {
    const { peer } = socket;
    const write = peer.write.bind(peer);
    peer.write = (bytes) => {
      write(bytes);
      if (peer.unsentBytes === 0) return;
      // Neither counts the buffers of replicas.
      const unread = [...node.server.processor.clients]
        .filter(({ address, isReplica }) => address.startsWith(TOOL_HOST) && !isReplica)
        .reduce((sum, { reply, transport }) => sum + reply.length + transport.outputBytes, 0);
      const problem = `${node.index} holds ${unread} bytes for the tool, and has room for ${roomOf(node)}`;
      this.#judge(() => demand('I4', unread > roomOf(node) && problem));
    };
  }

  #sent(command: Command, socket: VirtualSocket): void {
    const scene = this.#scene;
    const node = nodeAt(socket) as SimulatedNode;
    const words = command.slice(0, 7).map((word) => (word instanceof Uint8Array ? '.' : `${word}`));
    const step = stepOf(words);
    scene.world.exchanged(node, 'from the tool', () => words.join(' '));
    const isForeign = scene.source.unrelated.nodes.includes(node);
    demand('I3', isForeign && /PSYNC|CONFIG SET/.test(step) && `it gets ${words.join(' ')}`);
    if (step === 'PSYNC') {
      for (const { slot } of GROUPS) if (owns(node, slot)) this.#followed.set(slot, node.server);
    } else if (step === 'CONFIG SET' && Number(words[3]) > 0) {
      demand('I5', !this.lifts.has(node) && 'no command to lift the fence was printed');
      this.#fenced.add(node);
      this.#fenceLine = this.lines.length;
    } else if (step === 'FINISH' && !this.steps.has(step)) this.#decided(words[3]);
    for (const ambush of scene.ambushes) ambush(step);
    this.steps.add(step);
  }

  #decided(id: string): void {
    const scene = this.#scene;
    const { source, images } = scene;
    scene.decidedId = id;
    if (this.#followed.size === 0) return;
    images.push(imageOf((slot) => this.#followed.get(slot) ?? source.primaryOf(slot).server));
    scene.holdSource();
  }
}

function nodeAt({ peer: { process: program } }: VirtualSocket): SimulatedNode | null {
  return program instanceof NodeProcess ? (program.node as SimulatedNode) : null;
}

function stepOf([name, second, third]: readonly string[]): string {
  if (name === 'CLUSTER' && second === 'IMPORT') return third;
  return name === 'CONFIG' ? `${name} ${second}` : name;
}
