import { fileURLToPath } from 'node:url';
import { type Ended, WatchedProcess } from '../../../../scripts/testing/watched-process.ts';

const BIN = fileURLToPath(new URL('../../bin/slotmesh', import.meta.url));

export function slotmesh(args: readonly string[], input = ''): Promise<Ended> {
  const program = new WatchedProcess([process.execPath, BIN, ...args], { stdio: 'pipe' });
  program.child.stdin?.end(input);
  return program.ended;
}

export function lostWrites(node: { address: string }, ...args: string[]): Promise<Ended> {
  return slotmesh(['lost-writes', node.address, ...args]);
}

export function replay(node: { port: number }, lines: string): Promise<Ended> {
  return slotmesh(['cli', '--strict', '-p', String(node.port)], lines);
}
