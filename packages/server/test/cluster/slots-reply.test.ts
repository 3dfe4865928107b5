import { expect, it } from 'vitest';
import { LoneServer } from '../support/lone-server.ts';

it('the cached reply of CLUSTER SLOTS follows the table, the settings and the protocol', () => {
  const node = LoneServer.running({ isCluster: true });
  const slotsAfter = (command: string) => node.run(`${command}\r\nCLUSTER SLOTS`);
  expect(slotsAfter('CLUSTER ADDSLOTS 5')).toContain(':5\r\n:5\r\n');
  expect(slotsAfter('CLUSTER ADDSLOTS 6')).toContain(':5\r\n:6\r\n');
  expect(slotsAfter('CONFIG SET cluster-preferred-endpoint-type unknown-endpoint')).toContain(
    '*4\r\n$-1\r\n',
  );
  expect(slotsAfter('HELLO 3')).toContain('*4\r\n_\r\n');
});
