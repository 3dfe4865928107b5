import { expect, it } from 'vitest';
import { runScene } from './run-scene.ts';

it('the runbooks lose no acknowledged write, and the cluster heals at new addresses', async ({
  skip,
}) => {
  const output = await runScene(skip, new URL('scene.ts', import.meta.url));
  expect(output).toMatch(/^found all [1-9]\d* acknowledged writes$/m);
}, 900_000);
