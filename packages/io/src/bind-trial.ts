// Finds out in the same turn whether an address can be listened on, with the public API alone. That API reports the outcome in a later
// turn, so a child process tries it while this one waits. It takes some tens of milliseconds.

import { spawnSync } from 'node:child_process';

const TRIAL = `
const server = require('node:net').createServer();
server.on('error', ({ code }) => console.log(JSON.stringify({ code })));
server.listen(JSON.parse(process.argv[1]), () => {
  console.log(JSON.stringify({ port: server.address().port }));
  server.close();
});`;

/** The port that was free, or the error code of the OS. */
export type BindOutcome = { readonly port: number } | { readonly code: string };

export function tryBind(options: { host: string; port: number; ipv6Only: boolean }): BindOutcome {
  const { stdout, status, error } = spawnSync(
    process.execPath,
    ['-e', TRIAL, JSON.stringify(options)],
    { encoding: 'utf8', env: { ...process.env, NODE_OPTIONS: '' } },
  );
  if (status === 0) return JSON.parse(stdout) as BindOutcome;
  return { code: (error as NodeJS.ErrnoException | undefined)?.code ?? 'UNKNOWN' };
}
