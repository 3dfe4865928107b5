import { afterAll, beforeAll } from 'vitest';
import { runningServers } from './redis-server.ts';

/** Defines tests, and stops the servers that they leave running. */
export function stoppingServers(defineTests: () => void): void {
  let before = new Set(runningServers);
  beforeAll(() => {
    before = new Set(runningServers);
  });
  defineTests();
  afterAll(async () => {
    const forgotten = [...runningServers].filter((server) => !before.has(server));
    await Promise.all(forgotten.map((server) => server.stop('SIGKILL')));
  });
}
