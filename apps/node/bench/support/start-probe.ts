import { fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import type { Stalls, Target } from './stall-probe.ts';

/** Runs `work` beside `stall-probe.ts`, which has a process of its own. `stalls` returns its results so far. */
export async function withProbe<Result>(
  { port, pid }: Target,
  work: (stalls: () => Promise<Stalls>) => Promise<Result>,
): Promise<Result> {
  const register = new URL('../../../../scripts/lib/register-ts.mjs', import.meta.url).href;
  const probe = fork(fileURLToPath(new URL('./stall-probe.ts', import.meta.url)), [], {
    execArgv: ['--disable-warning=ExperimentalWarning', '--import', register],
  });
  probe.send({ port, pid });
  await once(probe, 'message');
  return work(async () => {
    probe.send('longest');
    return (await once(probe, 'message'))[0];
  }).finally(() => probe.kill());
}
