import { expect, it } from 'vitest';
import { clusterViewOf } from '../../src/index.ts';

it('reads the host that Valkey 9.1 prints for Redis 8 as unknown', () => {
  const line = `${'a'.repeat(40)} ${'b'.repeat(40)}\xff\n:7000@17000 myself,master - 0 0 3 connected`;
  expect(clusterViewOf(line).nodes).toMatchObject([{ host: '', port: 7000 }]);
});
