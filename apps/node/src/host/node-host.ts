// A server's surroundings in a Node.js process: sockets, files, clocks and timers.

import { randomBytes } from 'node:crypto';
import { NodeTime } from '@slotmesh/io/internal';
import { useLatin1Codec } from '@slotmesh/resp';
import type { Config, Host, Log } from '@slotmesh/server';
import { NodeFiles } from './files.ts';
import { NodeFolders } from './folders.ts';
import { fastestLatin1 } from './latin1.ts';
import { NodeNetwork } from './network.ts';
import { NodeProcess } from './process.ts';

export class NodeHost implements Host {
  readonly time: NodeTime = new NodeTime();
  /** @internal */
  readonly folders: NodeFolders = new NodeFolders();
  readonly files: NodeFiles = new NodeFiles(this.folders);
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
