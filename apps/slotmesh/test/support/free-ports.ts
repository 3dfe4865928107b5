import { BUS_PORT_OFFSET, freeClusterPort } from '../../../../scripts/testing/ports.ts';
import { isFree } from '../../src/ports.ts';

/** Ports in a row that are free together with their bus ports. */
export async function freePorts(count: number): Promise<number[]> {
  for (;;) {
    const first = await freeClusterPort();
    const ports = Array.from({ length: count }, (_, i) => first + i);
    const all = ports.slice(1).flatMap((port) => [port, port + BUS_PORT_OFFSET]);
    if ((await Promise.all(all.map((port) => isFree(port, '127.0.0.1')))).every(Boolean))
      return ports;
  }
}
