// Servers in memory that get little CPU. A TLS handshake is their greatest cost, and Node.js accepts one connection per port and turn.

import type { SocketItem, VirtualProcess, VirtualSocket } from '@slotmesh/memory-host';
import type { Site } from '../admin/site.ts';

const MESSAGES_PER_HANDSHAKE = 20;

interface Loop {
  /** The work of the present turn. */
  workMs: number;
  isScheduled: boolean;
  /** The kernel's queue of each port. A connection stays in it after its opener has given up. */
  readonly backlogs: Map<number, (() => void)[]>;
}

/** From now on a handshake takes `handshakeMs` of each end's time. */
export function starve({ servers: { network, time } }: Site, handshakeMs: number): void {
  const loops = new Map<VirtualProcess, Loop>();
  /** What has arrived for connections that are not accepted yet. */
  const early = new Map<VirtualSocket, SocketItem[]>();

  function charge(process: VirtualProcess, workMs: number): Loop {
    const loop = loops.get(process) ?? { workMs: 0, isScheduled: false, backlogs: new Map() };
    loops.set(process, loop);
    loop.workMs += workMs;
    if (!loop.isScheduled) process.soon(() => turn(process, loop));
    loop.isScheduled = true;
    return loop;
  }

  function turn(process: VirtualProcess, loop: Loop): void {
    const accepts = [...loop.backlogs.values()].flatMap((backlog) => backlog.splice(0, 1));
    const workMs = loop.workMs + accepts.length * handshakeMs;
    loop.workMs = 0;
    loop.isScheduled = workMs > 0;
    if (workMs === 0) return;
    process.pause();
    const run = (): void => {
      process.resume();
      for (const accept of accepts) accept();
      process.soon(() => turn(process, loop));
    };
    time.at(time.nowMs + Math.ceil(workMs), { run });
  }

  const [connect, deliver] = [network.connect.bind(network), network.deliver.bind(network)];
  network.connect = (process, ...rest) => {
    charge(process, handshakeMs);
    return connect(process, ...rest);
  };
  network.deliver = (to, item) => {
    const { backlogs } = charge(to.process, handshakeMs / MESSAGES_PER_HANDSHAKE);
    if (to.handler !== null) return deliver(to, item);
    const waiting = early.get(to);
    if (waiting !== undefined) return void waiting.push(item);
    if (item.kind !== 'opened') return deliver(to, item);
    const items: SocketItem[] = [item];
    early.set(to, items);
    const accept = (): void => {
      early.delete(to);
      for (const one of items) deliver(to, one);
    };
    backlogs.set(to.localPort, [...(backlogs.get(to.localPort) ?? []), accept]);
  };
}
