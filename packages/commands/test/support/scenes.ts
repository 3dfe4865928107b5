// Scenes with several clients: each is played here and on a real server.

import { expect, test } from 'vitest';
import {
  describeWithNewerServers,
  type NewerServer,
} from '../../../../scripts/testing/newer-servers.ts';
import {
  describeWithRedis,
  startRedis,
  useServer,
} from '../../../../scripts/testing/real-redis.ts';
import { parseScene } from '../../../../scripts/testing/scenes/language.ts';
import { explain, playScene } from '../../../../scripts/testing/scenes/play.ts';
import { SocketStage } from '../../../../scripts/testing/scenes/socket-stage.ts';
import { ProcessorStage } from './processor-stage.ts';
import { TestNode } from './test-node.ts';

/** Expects the same of each scene on both servers. `scenes` are texts by their names. `newer` takes the place of redis-server 7.0. */
export function describeScenes(
  name: string,
  scenes: Readonly<Record<string, string>>,
  newer?: NewerServer,
): void {
  const play = (): void => {
    const server = useServer(() => startRedis({ command: newer?.command }));

    for (const [title, text] of Object.entries(scenes)) {
      test(title, async () => {
        const steps = parseScene(`0: FLUSHALL; CONFIG SET notify-keyspace-events ''\n${text}`);
        const node = new TestNode();
        node.nowMs = Date.now();
        const ours = new ProcessorStage(node);
        const difference = await playScene(steps, ours, new SocketStage(server.port));
        if (difference !== null) expect.fail(explain(steps, difference));
      });
    }
  };
  if (newer === undefined) describeWithRedis(name, play);
  else describeWithNewerServers(name, play, [newer]);
}
