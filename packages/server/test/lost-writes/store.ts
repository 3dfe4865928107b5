// One node whose store of lost writes a test calls directly.

import { encodeCommands } from '@slotmesh/resp';
import type { GivenUp } from '../../src/lost-writes/sources.ts';
import { DurableCluster } from '../support/durable-cluster.ts';

export const BOUND = 'slotmesh-lost-writes-max-size';

/** These commands after offset 100, cut into single bytes. */
export function streamOf(...commands: string[]): GivenUp {
  const bytes = encodeCommands(commands.map((command) => command.split(' ')));
  return {
    historyId: 'a'.repeat(40),
    offset: 100 + bytes.length,
    forkOffset: 100,
    stream: { database: 0, chunks: Array.from(bytes, (byte) => Uint8Array.of(byte)) },
  };
}

export class Store extends DurableCluster {
  constructor(directives: Record<string, string> = { save: '3600 1' }, replicas = 0) {
    super({ primaries: 1, replicas, isOn: false, directives });
  }

  keep(given: GivenUp): boolean {
    const outcomes: boolean[] = [];
    this.nodes[0].server.lostWrites.keep(given, (isKept) => outcomes.push(isKept));
    this.until(() => outcomes.length > 0);
    this.advance(10);
    return outcomes[0];
  }

  get paths(): string[] {
    return [...this.nodes[0].disk.files.keys()].filter((path) => /set-aside|\.lost-/.test(path));
  }

  /** The words of a file of commands. */
  words(path = this.paths[0]): string {
    const lines = new TextDecoder().decode(this.nodes[0].disk.files.get(path)).split('\r\n');
    return lines.filter((line) => /^[^#*$]/.test(line)).join(' ');
  }
}
