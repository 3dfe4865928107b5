// Commands on sorted sets and positions against Valkey, reply by reply: fixed lines, and random commands on
// small sets, on large ones, and on sets that become large.

import { expect, test } from 'vitest';
import {
  describeWithReference,
  startReference,
  useServer,
} from '../../../scripts/testing/real-redis.ts';
import { lines } from './support/corpus.ts';
import { geoCommands, sortedSetCommands, type TextCommand } from './support/sorted-set-commands.ts';
import { GEO_LINES, SORTED_SET_LINES } from './support/sorted-set-lines.ts';
import { TestNode } from './support/test-node.ts';
import { differences, ourReplies, realReplies, type TestCommand } from './support/transcript.ts';

describeWithReference('sorted sets answer as Valkey does', () => {
  const server = useServer(startReference);

  async function compare(commands: readonly TestCommand[], protocol: 2 | 3): Promise<string> {
    const all = [['HELLO', String(protocol)], ['FLUSHALL'], ...commands];
    const node = new TestNode();
    node.nowMs = Date.now();
    const theirs = await realReplies(server.port, all);
    return differences(commands, ourReplies(node, all).slice(2), theirs.slice(2)).join('\n');
  }

  const binary = (commands: readonly TextCommand[]): TestCommand[] =>
    commands.map((command) => command.map((word) => Buffer.from(word, 'latin1')));

  for (const protocol of [2, 3] as const) {
    test(`the forms of all commands, RESP${protocol}`, async () => {
      expect(await compare(lines(SORTED_SET_LINES), protocol)).toBe('');
      expect(await compare(lines(GEO_LINES), protocol)).toBe('');
    });

    test.each([20, 150, 1000])(`random commands on %i members, RESP${protocol}`, async (size) => {
      for (let seed = 1; seed <= 6; seed++) {
        const commands = binary(sortedSetCommands(seed * size, 800, size));
        expect(await compare(commands, protocol), `seed ${seed}`).toBe('');
      }
    });

    test(`random positions, RESP${protocol}`, async () => {
      for (let seed = 1; seed <= 6; seed++) {
        expect(await compare(geoCommands(seed, 800), protocol), `seed ${seed}`).toBe('');
      }
    });
  }
});
