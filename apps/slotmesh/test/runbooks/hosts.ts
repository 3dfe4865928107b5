// Machines as network namespaces on one bridge. The process that uses this is the operator's machine, and must be in namespaces of
// its own: it changes its network and mounts over /etc/hosts.

import assert from 'node:assert/strict';
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { until as waitUntil } from '../../../../scripts/testing/eventually.ts';

const WAIT_MS_MAX = 120_000;

/** Asks again and again until `condition` holds. */
export function until(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
  return waitUntil(what, condition, { timeoutMs: WAIT_MS_MAX });
}

/** Runs a shell script, which ends at its first error. */
export async function shell(script: string, env = {}): Promise<{ ok: boolean; output: string }> {
  const child = spawn('sh', ['-ec', script], {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, ...env },
    timeout: WAIT_MS_MAX,
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
  const [code] = await once(child, 'close');
  return { ok: code === 0, output };
}

function run(command: string): void {
  execFileSync('sh', ['-ec', command]);
}

export class Host {
  readonly name: string;
  /** Stands for the machine's root folder. */
  readonly root: string;
  /** Runs the command that follows it on this host. */
  readonly enter: string;
  address = '';
  #service: ChildProcess | null = null;

  constructor(name: string, namespacePid: number) {
    this.name = name;
    this.root = resolve(name);
    this.enter = `nsenter --target ${namespacePid} --net`;
    mkdirSync(this.root);
    writeFileSync(`${this.root}/log`, '');
  }

  get log(): string {
    return readFileSync(`${this.root}/log`, 'utf8');
  }

  /** Starts the host's one service, and waits until it is ready. */
  async start(command: string, env = {}): Promise<void> {
    const logged = this.log.length;
    const service = spawn('sh', ['-c', `exec ${this.enter} ${command} >>${this.root}/log 2>&1`], {
      stdio: 'ignore',
      env: { ...process.env, ...env },
    });
    this.#service = service;
    await until(`${this.name} is ready`, () => {
      assert.equal(service.exitCode, null, this.log);
      return this.log.includes('Ready to accept connections', logged);
    });
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const service = this.#service;
    assert(service?.kill(signal), `nothing runs on ${this.name}`);
    await once(service as ChildProcess, 'exit');
    this.#service = null;
  }
}

export class Network {
  readonly #hosts = new Map<string, Host>();

  constructor() {
    assert.equal(process.pid, 1, 'this must run in namespaces of its own');
    writeFileSync('nsswitch.conf', 'hosts: files\n');
    this.#writeNames();
    run(`mount --bind hosts /etc/hosts
      mount --bind nsswitch.conf /etc/nsswitch.conf
      ip link set lo up
      ip link add name lan type bridge
      ip address add 10.77.0.254/24 dev lan
      ip link set lan up`);
  }

  get hosts(): Host[] {
    return [...this.#hosts.values()];
  }

  host(name: string): Host {
    return this.#hosts.get(name) ?? assert.fail(`there is no host ${name}`);
  }

  async add(name: string): Promise<Host> {
    const holder = spawn('unshare', ['--net', 'sh', '-c', 'echo; exec sleep infinity']);
    await once(holder.stdout, 'data');
    const host = new Host(name, holder.pid as number);
    this.#hosts.set(name, host);
    run(`ip link add name ${name} type veth peer name eth0 netns ${holder.pid}
      ip link set ${name} master lan up
      ${host.enter} sh -ec 'ip link set lo up; ip link set eth0 up'`);
    this.renumber(new Map([[host, `10.77.0.${this.#hosts.size}`]]));
    return host;
  }

  /** Gives hosts other addresses under the same names. */
  renumber(addresses: ReadonlyMap<Host, string>): void {
    for (const [host, address] of addresses) {
      host.address = address;
      run(
        `${host.enter} sh -ec 'ip address flush dev eth0; ip address add ${address}/24 dev eth0'`,
      );
    }
    // A real machine announces its new address to its neighbours.
    run('ip neighbour flush dev lan');
    this.#writeNames();
  }

  #writeNames(): void {
    writeFileSync('hosts', '127.0.0.1 localhost\n');
    appendFileSync('hosts', this.hosts.map(({ address, name }) => `${address} ${name}\n`).join(''));
  }
}
