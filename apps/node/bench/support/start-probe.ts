import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import type { Target } from './stall-probe.ts';

/** Starts `stall-probe.ts` in a process of its own. */
export async function startProbe(target: Target): Promise<ChildProcess> {
  const register = new URL('../../../../scripts/lib/register-ts.mjs', import.meta.url).href;
  const file = fileURLToPath(new URL('./stall-probe.ts', import.meta.url));
  const probe = fork(file, [], {
    execArgv: ['--disable-warning=ExperimentalWarning', '--import', register],
  });
  probe.send(target);
  await once(probe, 'message');
  return probe;
}
