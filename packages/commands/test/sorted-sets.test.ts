// Commands on sorted sets and positions against Valkey, reply by reply: fixed lines, and random commands on
// small sets, on large ones, and on sets that become large.

import { expect, test } from 'vitest';
import { describeOnReference } from '../../../scripts/testing/real-redis.ts';
import { compareWithRedis } from './support/compare-with-redis.ts';
import { lines } from './support/corpus.ts';
import { geoCommands, sortedSetCommands, type TextCommand } from './support/sorted-set-commands.ts';
import { GEO_LINES, SORTED_SET_LINES } from './support/sorted-set-lines.ts';
import type { TestCommand } from './support/transcript.ts';

describeOnReference('sorted sets answer as Valkey does', (server) => {
  const binary = (commands: readonly TextCommand[]): TestCommand[] =>
    commands.map((command) => command.map((word) => Buffer.from(word, 'latin1')));

  for (const protocol of [2, 3] as const) {
    test(`the forms of all commands, RESP${protocol}`, async () => {
      expect(await compareWithRedis(server.port, lines(SORTED_SET_LINES), protocol)).toBe('');
      expect(await compareWithRedis(server.port, lines(GEO_LINES), protocol)).toBe('');
    });

    test.each([20, 150, 1000])(`random commands on %i members, RESP${protocol}`, async (size) => {
      for (let seed = 1; seed <= 6; seed++) {
        const commands = binary(sortedSetCommands(seed * size, 800, size));
        expect(await compareWithRedis(server.port, commands, protocol), `seed ${seed}`).toBe('');
      }
    });

    test(`random positions, RESP${protocol}`, async () => {
      for (let seed = 1; seed <= 6; seed++) {
        expect(
          await compareWithRedis(server.port, geoCommands(seed, 800), protocol),
          `seed ${seed}`,
        ).toBe('');
      }
    });
  }
});
