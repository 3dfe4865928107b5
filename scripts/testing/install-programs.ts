// Gives the tests the real servers and interpreters where they are missing and may be installed: on Debian and its relatives, as root.

import { spawnSync } from 'node:child_process';
import { existsSync, rmSync, writeFileSync } from 'node:fs';

const POLICY = '/usr/sbin/policy-rc.d';

/** What the installation needs from the machine; a test brings its own. */
export interface Machine {
  readonly uid: number;
  run(command: string, args: string[]): { readonly status: number | null; readonly output: string };
  exists(path: string): boolean;
  write(path: string, text: string, mode: number): void;
  remove(path: string): void;
}

export const thisMachine: Machine = {
  run(command, args) {
    const result = spawnSync(command, args, {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive', RUNLEVEL: '1' },
    });
    const output = `${result.stdout ?? ''}${result.stderr ?? ''}${result.error?.message ?? ''}`;
    return { status: result.status, output };
  },
  exists: existsSync,
  write: (path, text, mode) => writeFileSync(path, text, { mode, flag: 'wx' }),
  remove: (path) => rmSync(path, { force: true }),
  uid: process.getuid?.() ?? -1,
};

/** A program of Debian. */
export interface Program {
  readonly name: string;
  /** An option with which it ends at once, with exit code 0 if it is usable. */
  readonly versionOption: string;
  readonly packages: readonly string[];
  /** The system service that its packages bring. */
  readonly service?: string;
}

/** The programs that tests compare with. */
export const PEERS: readonly Program[] = [
  {
    name: 'redis-server',
    versionOption: '-v',
    packages: ['redis-server', 'redis-tools'],
    service: 'redis-server.service',
  },
  { name: 'lua5.1', versionOption: '-v', packages: ['lua5.1'] },
];

export const PROMTOOL: Program = {
  name: 'promtool',
  versionOption: '--version',
  packages: ['prometheus'],
  service: 'prometheus.service',
};

/** The programs that check metrics, or give a process limits, a terminal, or a network of its own. */
export const TOOLS: readonly Program[] = [
  PROMTOOL,
  { name: 'prlimit', versionOption: '--version', packages: ['util-linux'] },
  { name: 'script', versionOption: '--version', packages: ['bsdutils'] },
  { name: 'ip', versionOption: '-V', packages: ['iproute2'] },
];

/** Runs Debian's Python with its modules, whichever is first on the PATH. */
export const PYTHON = '/usr/bin/python3';

/** The frameworks that run through the proxy. */
export const FRAMEWORKS: readonly Program[] = [
  {
    name: PYTHON,
    versionOption:
      "-cimport importlib.util as u; exit(not all(map(u.find_spec, ['celery', 'rq', 'django_redis'])))",
    packages: ['python3-celery', 'python3-rq', 'python3-django-redis'],
  },
  { name: 'sidekiq', versionOption: '--version', packages: ['ruby-sidekiq'] },
];

export const BROWSER: Program = {
  name: 'chromium',
  versionOption: '--version',
  packages: ['chromium'],
};

/**
 * Makes programs available if it can. Returns null when they are there, otherwise one line that says why they are not.
 *
 * Some packages would start a system service and have it started at every boot. Nobody asked for that: a policy file
 * forbids the start, and where systemd runs the service is disabled again.
 *
 * `say` is told before the installation starts, which takes a while.
 */
export function ensurePrograms(
  say: (line: string) => void,
  machine: Machine = thisMachine,
  programs: readonly Program[] = PEERS,
): string | null {
  const wanted = missingPrograms(machine, programs);
  const missing = wanted.map(({ name }) => name);
  if (missing.length === 0) return null;
  const problem = `${missing.join(' and ')} ${missing.length === 1 ? 'is' : 'are'} missing`;
  if (machine.uid !== 0) return `${problem} and only root could install that`;
  if (machine.run('apt-get', ['--version']).status !== 0) {
    return `${problem} and there is no apt-get to install that with`;
  }
  say(`${problem}: installing with apt-get`);
  const packages = wanted.flatMap((program) => program.packages);
  const ownPolicy = !machine.exists(POLICY);
  if (ownPolicy) machine.write(POLICY, '#!/bin/sh\nexit 101\n', 0o755);
  try {
    for (const args of [
      ['update', '-q'],
      ['install', '-q', '-y', '--no-install-recommends', ...packages],
    ]) {
      const { status, output } = machine.run('apt-get', args);
      if (status === 0) continue;
      const reason = output.trim().split('\n').at(-1) || `exit code ${status}`;
      return `${problem} and apt-get ${args[0]} failed: ${reason}`;
    }
  } finally {
    if (ownPolicy) machine.remove(POLICY);
  }
  const services = wanted.flatMap(({ service }) => service ?? []);
  if (services.length > 0 && machine.exists('/run/systemd/system')) {
    machine.run('systemctl', ['disable', '--now', ...services]);
  }
  if (missingPrograms(machine, programs).length === 0) return null;
  return `${problem} although apt-get says that it installed everything`;
}

export function missingPrograms(machine: Machine, programs: readonly Program[]): Program[] {
  return programs.filter(
    ({ name, versionOption }) => machine.run(name, [versionOption]).status !== 0,
  );
}
