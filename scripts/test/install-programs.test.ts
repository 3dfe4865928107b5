import { describe, expect, it } from 'vitest';
import { BROWSER, ensurePrograms } from '../testing/install-programs.ts';
import { ensureNewerServers, NEWER_SERVERS } from '../testing/newer-servers.ts';
import { ensureRuntimes } from '../testing/runtimes.ts';

/** A machine that records what is asked of it. `installed` are the programs it has; `failing` are the commands that exit with 1. */
function makeMachine(options: {
  installed?: string[];
  uid?: number;
  files?: string[];
  failing?: string[];
}) {
  const installed = new Set(options.installed);
  const files = new Set(options.files);
  const log: string[] = [];
  return {
    log,
    files,
    uid: options.uid ?? 0,
    run(command: string, args: string[]) {
      const line = `${command} ${args[0]}`;
      log.push(line);
      const isProbed = args[0] === '-v' || ['chromium', 'bun', 'deno'].includes(command);
      const isMissing = isProbed && !installed.has(command);
      const failed = options.failing?.includes(line) || isMissing;
      if (line === 'apt-get install' && !failed) {
        log.push(files.has('/usr/sbin/policy-rc.d') ? 'start forbidden' : 'SERVICE STARTED');
        for (const name of args.filter((arg) => !arg.startsWith('-'))) installed.add(name);
      }
      return { status: failed ? 1 : 0, output: failed ? 'first\nE: no network\n' : '' };
    },
    exists: (path: string) => files.has(path),
    write: (path: string) => void files.add(path),
    remove: (path: string) => void files.delete(path),
  };
}

const silent = (): void => {};

describe('ensurePrograms', () => {
  it('does nothing where everything is there', () => {
    const machine = makeMachine({ installed: ['redis-server', 'lua5.1'] });
    expect(ensurePrograms(silent, machine)).toBeNull();
    expect(machine.log).toEqual(['redis-server -v', 'lua5.1 -v']);
  });

  it('installs them as root without starting a service, and takes its policy file away', () => {
    const machine = makeMachine({});
    expect(ensurePrograms(silent, machine)).toBeNull();
    expect(machine.log).toEqual([
      'redis-server -v',
      'lua5.1 -v',
      'apt-get --version',
      'apt-get update',
      'apt-get install',
      'start forbidden',
      'redis-server -v',
      'lua5.1 -v',
    ]);
    expect(machine.files.size).toBe(0);
  });

  it('installs only what is missing', () => {
    const machine = makeMachine({ installed: ['redis-server'], files: ['/run/systemd/system'] });
    const said: string[] = [];
    expect(ensurePrograms((line) => said.push(line), machine)).toBeNull();
    expect(said).toEqual(['lua5.1 is missing: installing with apt-get']);
    expect(machine.log).not.toContain('systemctl disable');
  });

  it('installs the programs that it is given', () => {
    const machine = makeMachine({});
    const said: string[] = [];
    expect(ensurePrograms((line) => said.push(line), machine, [BROWSER])).toBeNull();
    expect(said).toEqual(['chromium is missing: installing with apt-get']);
  });

  it("leaves the machine's own policy file alone", () => {
    const machine = makeMachine({ files: ['/usr/sbin/policy-rc.d'] });
    expect(ensurePrograms(silent, machine)).toBeNull();
    expect(machine.files.size).toBe(1);
  });

  it('disables the service where systemd runs', () => {
    const machine = makeMachine({ files: ['/run/systemd/system'] });
    expect(ensurePrograms(silent, machine)).toBeNull();
    expect(machine.log).toContain('systemctl disable');
  });

  it('says why it cannot', () => {
    expect(ensurePrograms(silent, makeMachine({ uid: 1000 }))).toContain('only root');
    expect(ensurePrograms(silent, makeMachine({ failing: ['apt-get --version'] }))).toContain(
      'no apt-get',
    );
    const offline = makeMachine({ failing: ['apt-get update'] });
    expect(ensurePrograms(silent, offline)).toBe(
      'redis-server and lua5.1 are missing and apt-get update failed: E: no network',
    );
    expect(offline.files.size).toBe(0);
  });
});

describe('ensureNewerServers', () => {
  const commands = NEWER_SERVERS.map(({ command }) => command);

  it('does nothing where all are there', () => {
    const machine = makeMachine({ files: commands });
    expect(ensureNewerServers(silent, machine)).toBeNull();
    expect(machine.log).toEqual([]);
  });

  it('installs what is missing with what there is', () => {
    const machine = makeMachine({ files: commands.slice(1), failing: ['micromamba --version'] });
    const said: string[] = [];
    expect(ensureNewerServers((line) => said.push(line), machine)).toBeNull();
    expect(said).toEqual(['installing Redis 8 with conda']);
    expect(machine.log).toEqual(['micromamba --version', 'conda --version', 'conda create']);
  });

  it('says why it cannot', () => {
    const failing = ['micromamba --version', 'conda --version'];
    expect(ensureNewerServers(silent, makeMachine({ failing }))).toBe(
      'Redis 8 and Valkey 9 cannot be compared with: there is no micromamba or conda',
    );
    expect(ensureNewerServers(silent, makeMachine({ failing: ['micromamba create'] }))).toBe(
      'Redis 8 and Valkey 9 cannot be compared with: E: no network',
    );
  });
});

describe('ensureRuntimes', () => {
  it('installs only what is missing', () => {
    const said: string[] = [];
    for (const installed of [['bun', 'deno'], ['bun']]) {
      expect(ensureRuntimes((line) => said.push(line), makeMachine({ installed }))).toBeNull();
    }
    expect(said).toEqual(['installing deno with npm']);
  });

  it('says why it cannot', () => {
    expect(ensureRuntimes(silent, makeMachine({ failing: ['npm install'] }))).toBe(
      'bun and deno cannot be installed: first',
    );
  });
});
