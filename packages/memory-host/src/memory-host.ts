// The surroundings of one server in memory: a process, the files of its machine, and its place in a network.

import type { Random } from '@slotmesh/machine';
import type {
  Connection,
  ConnectionHandler,
  ConnectionTarget,
  Host,
  HostCertificates,
  HostNetwork,
  HostProcess,
  ProcessFacts,
  Service,
} from '@slotmesh/server';
import type { MemoryDisk } from './memory-disk.ts';
import { MemoryFiles } from './memory-files.ts';
import { VERSION } from './process/version.ts';
import type { VirtualNetwork } from './virtual-network.ts';
import type { VirtualProcess } from './virtual-process.ts';

/** What the surroundings of a server in memory consist of. */
export interface MemoryHostParts {
  readonly process: VirtualProcess;
  readonly network: VirtualNetwork;
  /** The address of the machine. */
  readonly address: string;
  readonly disk: MemoryDisk;
  readonly random: Random;
}

/** Connections in memory are marked as TLS, and need no files. */
const NO_FILES: HostCertificates = {
  load: () => ({ kind: 'unchanged' }),
  facts: () => ({}),
};

class MachineNetwork implements HostNetwork {
  readonly certificates = NO_FILES;
  readonly #parts: MemoryHostParts;

  constructor(parts: MemoryHostParts) {
    this.#parts = parts;
  }

  connect(target: ConnectionTarget, handler: ConnectionHandler): Connection {
    const { network, process: owner, address } = this.#parts;
    return network.connect(owner, address, target, handler);
  }

  listen(services: readonly Service[]): Service | null {
    const { network, process: owner, address } = this.#parts;
    return network.listen(owner, address, services);
  }
}

/** A process in memory has no figures of its own: they are those of everything that runs beside it. */
export class MemoryProcess implements HostProcess {
  facts(): ProcessFacts {
    return {
      version: VERSION,
      processId: 1,
      operatingSystem: 'none',
      runtime: 'memory',
      architectureBits: 64,
      executable: '',
      monotonicClock: 'virtual',
      memoryResident: 0,
      systemMemory: 0,
      heapUsed: 0,
      heapHeld: 0,
      cpuUserSeconds: 0,
      cpuSystemSeconds: 0,
      cpuUserSecondsMainThread: 0,
      cpuSystemSecondsMainThread: 0,
    };
  }

  collectGarbage(): void {}

  heapReport(): string {
    return '';
  }

  sleep(): void {}
}

/** The surroundings of one server in memory. */
export class MemoryHost implements Host {
  readonly time: VirtualProcess;
  readonly network: HostNetwork;
  readonly files: MemoryFiles;
  readonly process: HostProcess = new MemoryProcess();
  readonly #random: Random;

  constructor(parts: MemoryHostParts) {
    this.time = parts.process;
    this.network = new MachineNetwork(parts);
    this.files = new MemoryFiles(parts.disk, parts.process);
    this.#random = parts.random;
  }

  randomBytes(count: number): Uint8Array {
    return Uint8Array.from({ length: count }, () => this.#random.below(256));
  }
}
