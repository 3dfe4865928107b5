// A machine of a playground: a name, the server that runs on it at times, its log and its disk.

import { MemoryNode, type MemoryNodeParts } from '@slotmesh/memory-host';
import type { ClusterNode } from '@slotmesh/server';
import type { NodeAddress } from '@slotmesh/slot-migration';
import { keepLatest } from '../bounds.ts';
import { notPossible } from '../errors.ts';
import { FIXED_DIRECTIVES } from './settings.ts';

export const CONFIG_PATH: string = `/${FIXED_DIRECTIVES['cluster-config-file']}`;
export const DATA_PATH: string = `/${FIXED_DIRECTIVES.dbfilename}`;
const LOG_LINES_MAX = 500;

export class Node extends MemoryNode {
  /** The latest lines of its servers. */
  readonly log: string[];
  #id = '';
  #backup: ReadonlyMap<string, Uint8Array> | null = null;

  constructor(parts: Omit<MemoryNodeParts, 'log'>) {
    const log: string[] = [];
    super({ ...parts, log: (line) => keepLatest(log, line, LOG_LINES_MAX) });
    this.log = log;
  }

  get name(): string {
    return this.machine;
  }

  get endpoint(): NodeAddress {
    return { host: this.address, port: this.port };
  }

  /** Null while the node is down, or has not read nodes.conf yet. */
  get cluster(): ClusterNode | null {
    return this.isRunning ? this.server.cluster : null;
  }

  /** A node that is down has the id of its last server. */
  get id(): string {
    this.#noteId();
    return this.#id;
  }

  get keyCount(): number {
    return this.isRunning ? this.server.keyspace.databases[0].size : 0;
  }

  override kill(): void {
    this.#noteId();
    super.kill();
  }

  #noteId(): void {
    const topology = this.cluster?.topology;
    if (topology !== undefined) this.#id = topology.idOf(topology.self);
  }

  /** Copies the disk aside. */
  backUp(): void {
    this.#backup = copyOf(this.disk.files);
  }

  /** Replaces the disk by its copy. */
  restore(): void {
    const files = copyOf(this.#backup ?? notPossible(`${this.name} has no backup`));
    this.erase(() => true);
    for (const [path, bytes] of files) this.disk.files.set(path, bytes);
  }

  erase(isMeant: (path: string) => boolean): void {
    if (this.isRunning) notPossible(`${this.name} is running: kill it first`);
    for (const path of this.disk.files.keys()) if (isMeant(path)) this.disk.files.delete(path);
  }
}

function copyOf(files: ReadonlyMap<string, Uint8Array>): Map<string, Uint8Array> {
  return new Map([...files].map(([path, bytes]) => [path, bytes.slice()]));
}
