// A server's surroundings in a Node.js process: sockets, files, clocks and timers.

import { randomBytes } from 'node:crypto';
import { Connection, listenTcp } from '@slotmesh/io';
import { useLatin1Codec } from '@slotmesh/resp';
import type {
  Config,
  ConnectionHandler,
  ConnectionTarget,
  Host,
  HostNetwork,
  Log,
  Service,
} from '@slotmesh/server';
import { NodeFiles } from './files.ts';
import { fastestLatin1 } from './latin1.ts';
import { Listeners } from './listeners.ts';
import { NodeProcess } from './process.ts';
import { sourceAddress } from './source-address.ts';
import { NodeTime } from './time.ts';

class NodeNetwork implements HostNetwork {
  readonly listeners: Listeners<Service>;
  readonly #config: Config;

  constructor(config: Config, log: Log) {
    this.#config = config;
    this.listeners = new Listeners(config, log, (place, { accept }) => listenTcp(place, accept));
  }

  connect(target: ConnectionTarget, handler: ConnectionHandler): Connection {
    const localAddress = sourceAddress(this.#config);
    return Connection.open(localAddress === '' ? target : { ...target, localAddress }, handler);
  }

  listen(services: readonly Service[]): Service | null {
    return this.listeners.listen(services);
  }
}

export class NodeHost implements Host {
  readonly time: NodeTime = new NodeTime();
  readonly files: NodeFiles = new NodeFiles();
  readonly process: NodeProcess = new NodeProcess();
  readonly network: NodeNetwork;

  constructor(config: Config, log: Log) {
    this.network = new NodeNetwork(config, log);
    useLatin1Codec(fastestLatin1());
  }

  randomBytes(count: number): Uint8Array {
    return randomBytes(count);
  }
}
