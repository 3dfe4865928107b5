// A cluster in memory, and an observer on a machine of its own.

import { MemoryCluster, type MemoryClusterOptions, VirtualProcess } from '@slotmesh/memory-host';
import { latin1 } from '@slotmesh/resp';
import {
  type Action,
  applyUpdate,
  createObserver,
  EMPTY_VIEW,
  type Observer,
  type ObserverOptions,
  type Update,
  type View,
} from '../src/index.ts';

export class Scene {
  readonly cluster: MemoryCluster;
  readonly observer: Observer;
  readonly ids: readonly string[];
  /** What a page would have: every update has travelled as JSON. */
  view: View = EMPTY_VIEW;
  readonly updates: Update[] = [];
  /** Everything that the observer has sent. */
  sent = '';
  openConnections = 0;
  unsubscribe: () => void = () => undefined;

  constructor(options: MemoryClusterOptions = {}, settings: Partial<ObserverOptions> = {}) {
    const directives = { 'cluster-node-timeout': '2000', ...options.directives };
    const cluster = new MemoryCluster({ replicas: 1, ...options, directives });
    this.cluster = cluster;
    this.ids = cluster.nodes.map((_, i) => this.text(i, 'CLUSTER', 'MYID'));
    const connect: ObserverOptions['host']['network']['connect'] = (target, handler) => {
      this.openConnections++;
      const socket = cluster.open(target, {
        onData: handler.onData,
        onClosed: (reason) => {
          this.openConnections--;
          handler.onClosed(reason);
        },
      });
      const write = (bytes: Uint8Array) => {
        this.sent += latin1(bytes);
        socket.write(bytes);
      };
      return { write, destroy: () => socket.destroy() };
    };
    this.observer = createObserver({
      host: { time: new VirtualProcess(cluster.time), network: { connect } },
      seeds: [{ host: cluster.nodes[0].address, port: cluster.nodes[0].port }],
      ...settings,
    });
  }

  /** Subscribes, and waits for the first verdict. */
  watch(): this {
    this.unsubscribe = this.observer.subscribe((update) => {
      this.updates.push(update);
      this.view = applyUpdate(this.view, JSON.parse(JSON.stringify(update)));
    });
    this.until(({ health }) => health.status !== 'connecting');
    return this;
  }

  /** Lets time pass until the view is as wanted. Returns the virtual time that this took. */
  until(isReached: (view: View) => unknown, limitMs = 60_000): number {
    const { time } = this.cluster;
    const startMs = time.nowMs;
    if (time.advanceUntil(() => Boolean(isReached(this.view)), limitMs))
      return time.nowMs - startMs;
    const { health, nodes, operation, events } = this.view;
    throw new Error(
      `${isReached} is false for ${JSON.stringify({ health, operation, events, nodes })}`,
    );
  }

  /** Carries out an action to its end. */
  complete(action: Action) {
    const result = this.observer.act(action);
    if (!result.isAccepted) throw new Error(result.reason);
    this.cluster.advance(150);
    this.until(({ operation }) => !/running|stopping/.test(operation?.state ?? 'running'), 120_000);
    return this.view.operation;
  }

  scrape(): string {
    let page = '';
    this.observer.scrape((text) => {
      page = text;
    });
    this.until(() => page !== '');
    return page;
  }

  text(index: number, ...command: string[]): string {
    const reply = this.cluster.call(index, ...command);
    return reply instanceof Uint8Array ? latin1(reply) : String(reply);
  }

  node(index: number) {
    return this.view.nodes.find(({ id }) => id === this.ids[index]);
  }

  load(index: number) {
    return this.view.loads.at(-1)?.nodes.find(({ id }) => id === this.ids[index]);
  }

  /** The events in the order of their times, as `kind node`, with nodes by their indexes. */
  get story(): string[] {
    return [...this.view.events]
      .sort((a, b) => a.atMs - b.atMs)
      .map(({ kind, node }) => (node === null ? kind : `${kind} ${this.ids.indexOf(node)}`));
  }
}
