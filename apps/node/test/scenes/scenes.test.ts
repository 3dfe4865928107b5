// Clients that leave, reset, half-close, stop reading or send slowly in the middle of something: each scene is played on
// our node and on Valkey, and every client must receive the same. To add one, write it into a text file of this folder.

import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import {
  describeWithReference,
  freePort,
  startReference,
  temporaryDirectory,
} from '../../../../scripts/testing/real-redis.ts';
import { parseSceneFile } from '../../../../scripts/testing/scenes/language.ts';
import { explain, playScene } from '../../../../scripts/testing/scenes/play.ts';
import { SocketStage } from '../../../../scripts/testing/scenes/socket-stage.ts';
import { Config, loadConfigText, Node } from '../../src/index.ts';

const FOLDER = fileURLToPath(new URL('.', import.meta.url));

for (const file of readdirSync(FOLDER).filter((name) => name.endsWith('.txt'))) {
  describeWithReference(`scenes: ${file.replace(/\.txt$/, '')}`, () => {
    for (const [title, steps] of parseSceneFile(readFileSync(FOLDER + file, 'utf8'))) {
      // Servers of its own: what a scene leaves behind, paused clients for one, is not the next one's.
      test.each([1, 2])(`${title.replaceAll('%', '%%')}, io-threads %i`, async (threads) => {
        const directory = temporaryDirectory();
        const [node, server] = await Promise.all([
          startNode(directory.path, threads),
          startReference(),
        ]);
        try {
          const [ours, theirs] = [new SocketStage(node.port), new SocketStage(server.port)];
          const difference = await playScene(steps, ours, theirs);
          if (difference !== null) expect.fail(explain(steps, difference));
        } finally {
          await Promise.all([node.kill(), server.stop('SIGKILL')]);
          await directory.remove();
        }
      });
    }
  });
}

async function startNode(dir: string, threads: number): Promise<Node> {
  const config = new Config();
  const port = await freePort();
  loadConfigText(
    config,
    `bind 127.0.0.1\nport ${port}\ndir ${dir}\nsave ""\nio-threads ${threads}`,
  );
  return Node.start({ config, writeLog: () => undefined });
}
