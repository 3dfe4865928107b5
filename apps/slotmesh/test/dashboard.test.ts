// `slotmesh dashboard`, and the dashboard of a local cluster.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it, onTestFinished } from 'vitest';
import { ask } from '../../../scripts/testing/clients/resp-connection.ts';
import { useFolder } from '../../../scripts/testing/lifetimes.ts';
import { freeClusterPort, freePort } from '../../../scripts/testing/ports.ts';
import { Viewer } from '../../dashboard/test/support/viewer.ts';
import { parseDashboardCommand } from '../src/dashboard/options.ts';
import { DEFAULT_DASHBOARD_PORT } from '../src/ports.ts';
import { occupy } from './support/occupy.ts';
import { endAll, Program } from './support/program.ts';

const directory = useFolder();
afterEach(endAll);

const urlOf = ({ stdout }: Program) => /^Dashboard: (.*)$/m.exec(stdout)?.[1] ?? '';

/** Starts a cluster of one node. */
async function launch(...args: readonly string[]) {
  const port = await freeClusterPort();
  const shape = ['--primaries', '1', '--replicas', '0', '--port', `${port}`, '--reset'];
  const launcher = new Program(directory, 'cluster', ...shape, '--proxy-port', 'no', ...args);
  return { port, launcher };
}

async function occupied(port: number): Promise<number> {
  onTestFinished((await occupy(port)).giveBack);
  return port;
}

describe('the command line', () => {
  const parse = (line: string, environment = {}) =>
    parseDashboardCommand(line.split(' '), environment);

  it('keeps the port and the password of the page apart from those of the nodes', () => {
    expect(parse('-h db -p 7000 -a nodes --user me --port 81 --password page')).toMatchObject({
      port: 81,
      options: {
        seeds: [{ host: 'db', port: 7000 }],
        credentials: { user: 'me', password: 'nodes' },
        password: 'page',
        allowsActions: false,
      },
    });
    expect(parse('db:1 --password page')?.options.credentials).toBeUndefined();
  });

  it('takes passwords from URLs, files and the environment', () => {
    const environment = { REDISCLI_AUTH: 'nodes', SLOTMESH_DASHBOARD_PASSWORD: 'page' };
    expect(parse('db:1', environment)).toMatchObject({
      port: null,
      options: { credentials: { password: 'nodes' }, password: 'page' },
    });
    const file = join(directory, 'password');
    writeFileSync(file, 'filed\n');
    const args = ['redis://:url@db', '--password-file', file];
    expect(parseDashboardCommand(args, environment)?.options).toMatchObject({
      credentials: { password: 'url' },
      password: 'filed',
    });
  });

  it.each([
    ['--allow-actions', 'give the address of a node'],
    ['db:1 --port 70000', '--port must be a number from 0 to 65535'],
    ['db:1 --password=', '--password is empty'],
    ['db:1 --password a --password-file b', 'either'],
    ['db:1 --allow-host http://a', 'a host name alone'],
    ['redis://db/1', 'leave out the database'],
    ['db:1 --insecure', 'needs --tls'],
  ])('refuses %s', (line, message) => {
    expect(() => parse(line)).toThrow(message);
  });
});

describe('slotmesh dashboard', () => {
  it('shows a cluster with a password, says if that is wrong, and ends on Ctrl-C', async () => {
    const { port, launcher } = await launch('--dashboard-port', 'no');
    await launcher.printed('The cluster is ready');
    expect(launcher.stdout).not.toContain('Dashboard');
    await ask(port, 'CONFIG', 'SET', 'requirepass', 'right');
    const start = (password: string) =>
      new Program(directory, 'dashboard', `redis://:${password}@127.0.0.1:${port}`, '--port', '0');

    const program = start('right');
    await program.printed('Ctrl-C');
    const viewer = await Viewer.open(urlOf(program));
    expect((await viewer.until(({ nodes }) => nodes.length === 1)).allowsActions).toBe(false);
    expect((await program.end('SIGINT')).code).toBe(0);

    const other = start('wrong');
    await other.printed('Ctrl-C');
    await (await Viewer.open(urlOf(other))).until(({ health }) =>
      health.problem?.includes('WRONGPASS'),
    );
    await other.complained(`slotmesh dashboard: 127.0.0.1:${port}`);
  });

  it('refuses a port that is taken, and an open address without a password', async () => {
    const port = await occupied(await freePort());
    const run = (...args: string[]) =>
      new Program(directory, 'dashboard', `127.0.0.1:${port}`, ...args).ended;
    expect(await run('--port', `${port}`)).toMatchObject({
      code: 1,
      stderr: `slotmesh dashboard: 127.0.0.1:${port} is taken\n`,
    });
    expect(await run('--bind', '0.0.0.0')).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('needs a password'),
    });
  });
});

describe('the dashboard of a local cluster', () => {
  it('takes the next free port, has a full heat map, and ends with the cluster', async () => {
    await occupied(DEFAULT_DASHBOARD_PORT);
    const { launcher } = await launch('--allow-actions');
    await launcher.printed('The cluster is ready');
    expect((await fetch(urlOf(launcher))).status).toBe(200);
    const viewer = await Viewer.open(urlOf(launcher));
    expect(await viewer.until(({ heat }) => heat.length > 0)).toMatchObject({
      allowsActions: true,
      heatAdvice: null,
    });
    expect(await launcher.end('SIGINT')).toMatchObject({ code: 0, stderr: '' });
  });

  it('cannot have a chosen port that is taken', async () => {
    const port = await occupied(await freePort());
    const { launcher } = await launch('--dashboard-port', `${port}`);
    expect(await launcher.ended).toMatchObject({
      code: 1,
      stderr: `slotmesh cluster: port ${port} is taken (dashboard)\n`,
    });
  });
});
