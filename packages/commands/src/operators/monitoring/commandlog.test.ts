import { expect, test } from 'vitest';
import {
  describeWithReference,
  startReference,
} from '../../../../../scripts/testing/real-redis.ts';
import { TestNode } from '../../../test/support/test-node.ts';
import { differences, ourReplies, realReplies, words } from '../../../test/support/transcript.ts';

const LARGE = 'x'.repeat(200);

describeWithReference('COMMANDLOG', () => {
  test('answers as Valkey does', async () => {
    const commands = `CLIENT SETNAME me
      CONFIG SET slowlog-log-slower-than -1 commandlog-request-larger-than 228 commandlog-reply-larger-than 208
      SET k ${LARGE.slice(1)}; GET k; SET k ${LARGE}; GET k; AUTH u ${LARGE}; APPEND k ${LARGE}; GETRANGE k 0 -1
      COMMANDLOG LEN large-request; COMMANDLOG LEN LARGE-REPLY; COMMANDLOG LEN slow; COMMANDLOG LEN x; COMMANDLOG LEN
      CONFIG SET commandlog-reply-larger-than -1
      COMMANDLOG GET -1 large-request; COMMANDLOG GET 1 large-reply; COMMANDLOG GET 0 large-reply; COMMANDLOG GET -2 x
      COMMANDLOG GET x slow; COMMANDLOG GET 1 x; COMMANDLOG RESET x; COMMANDLOG RESET large-reply; COMMANDLOG GET 9 large-reply
      CONFIG SET commandlog-large-request-max-len 1; ECHO ${LARGE}${LARGE}; COMMANDLOG GET -1 large-request; COMMANDLOG X`
      .split(/;\s*|\n\s*/)
      .map(words);
    const comparable = (reply: string): string =>
      reply.replaceAll(/:\d{10}\r/g, 'time').replaceAll(/\$\d+\r\n127[^\r]+/g, 'address');
    const server = await startReference();
    const theirs = (await realReplies(server.port, commands)).map(comparable);
    await server.stop();
    const ours = ourReplies(new TestNode(), commands).map(comparable);
    expect(theirs.join('')).toContain('(72 more bytes)');
    expect(differences(commands, ours, theirs)).toEqual([]);
  });
});

test('a blocked command is logged and counted when it is answered', () => {
  const node = new TestNode();
  const [admin, blocked] = [node.connect(), node.connect()];
  admin.run('CONFIG', 'SET', 'commandlog-reply-larger-than', '200');
  blocked.run('BLPOP', 'list', '0');
  expect(node.processor.stats.commandsProcessed).toBe(1);
  admin.run('RPUSH', 'list', LARGE);
  expect(admin.run('COMMANDLOG', 'GET', '-1', 'large-reply')).toMatch(/^\*1\r.*:222\r.*BLPOP/s);
  expect(admin.run('INFO', 'commandstats')).toContain('cmdstat_blpop:calls=1,');
});
