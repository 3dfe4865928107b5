// `cluster-announce-machine` on the bus, in nodes.conf and in INFO.

import { expect, it } from 'vitest';
import { Machines } from '../support/machines.ts';

const NAMED = 'cluster-announce-machine worker-1.example';

function nameAtOther(machines: Machines): string | undefined {
  const { topology } = machines.server(1).cluster!;
  return topology.labelsOf(topology.ownerOf(0)).machine;
}

it('spreads the name, its change and its removal', () => {
  const machines = new Machines([NAMED, ''], 2);
  expect(machines.call(0, 'INFO slotmesh')).toContain('machine_name:worker-1.example\r\n');
  expect(machines.call(1, 'INFO slotmesh')).not.toContain('machine_name');
  expect(nameAtOther(machines)).toBe('worker-1.example');
  for (const name of ['8-bytes.', 'x'.repeat(255), '']) {
    machines.call(0, ['CONFIG', 'SET', 'cluster-announce-machine', name]);
    machines.time.advance(100);
    expect(nameAtOther(machines) ?? '').toBe(name);
  }
});

it.each([0, 1])('keeps it at every moment of a restart of node %i', (i) => {
  const machines = new Machines([NAMED, ''], 2);
  machines.stop(i);
  machines.start(i, `10.0.0.${i}`);
  machines.time.advanceUntil(() => nameAtOther(machines) !== 'worker-1.example', 10_000);
  expect(nameAtOther(machines)).toBe('worker-1.example');
});

it.each(['a b', 'ä', 'x'.repeat(256)])('refuses a wrong name', (name) => {
  const reply = new Machines([''], 1).call(0, ['CONFIG', 'SET', 'cluster-announce-machine', name]);
  expect(reply).toContain('The name of a machine');
});
