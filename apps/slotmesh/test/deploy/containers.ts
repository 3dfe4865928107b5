// Containers without an engine: the files of the image in a folder, and the command in a network namespace.

import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { deployed, localized, ROOT } from '../runbooks/files.ts';
import { type Host, type Network, shell } from '../runbooks/hosts.ts';

export interface ContainerSpec {
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Mounted secrets, by their paths under /run. */
  readonly files?: Readonly<Record<string, string>>;
  readonly workingDir?: string;
  /** Its names in DNS. */
  readonly aliases?: readonly string[];
}

/** Each probe starts a process, so it is not repeated quickly. */
export const PROBING = { timeoutMs: 120_000, intervalMs: 700 } as const;

const quoted = (word: string): string => `'${word.replaceAll("'", `'\\''`)}'`;
let lastAddress = 100;

export class Container {
  readonly host: Host;
  readonly #args: readonly string[];

  /** A new container at a new address, with the volume of the former one of its name. */
  static async create(
    network: Network,
    name: string,
    specAt: (address: string) => ContainerSpec,
  ): Promise<Container> {
    const host = network.hosts.find((one) => one.name === name) ?? (await network.add(name));
    const address = `10.77.0.${++lastAddress}`;
    const spec = specAt(address);
    host.aliases = spec.aliases ?? [];
    network.renumber(new Map([[host, address]]));
    return new Container(host, spec);
  }

  private constructor(host: Host, { args, env, files = {}, workingDir = '/' }: ContainerSpec) {
    this.host = host;
    this.#args = args;
    const { root } = host;
    const PATH = `${root}:${ROOT}apps/slotmesh/bin:${dirname(process.execPath)}:${process.env.PATH}`;
    const variables = this.#line(Object.entries(env).map((pair) => pair.join('=')));
    const all = {
      ...Object.fromEntries(Object.entries(files).map(([path, text]) => [path.slice(1), text])),
      'slotmesh.conf': deployed('slotmesh.conf', host),
      'slotmesh-container': deployed('slotmesh-container', host),
      exec: `#!/bin/sh\ncd ${this.#line([workingDir])}\nexport TMPDIR=${root} PATH=${quoted(PATH)} ${variables}\nexec ${host.enter} "$@"\n`,
    };
    mkdirSync(`${root}/data`, { recursive: true });
    for (const [path, text] of Object.entries(all)) {
      mkdirSync(dirname(`${root}/${path}`), { recursive: true });
      writeFileSync(`${root}/${path}`, text, { mode: 0o700 });
    }
  }

  /** What stands before a shell command to run it in the container. */
  get prefix(): string {
    return `${this.host.root}/exec`;
  }

  #line(words: readonly string[]): string {
    return words.map((word) => quoted(localized(word, this.host))).join(' ');
  }

  start(): Promise<void> {
    return this.host.start(`${this.prefix} ${this.#line(this.#args)}`);
  }

  exec(words: readonly string[]): Promise<{ ok: boolean; output: string }> {
    return shell(`${this.prefix} ${this.#line(words)}`);
  }

  /** The output of a command that must succeed; by default that of a job's container. */
  async run(words: readonly string[] = this.#args): Promise<string> {
    const { ok, output } = await this.exec(words);
    assert(ok, `${this.host.name}: ${words.join(' ')}\n${output.slice(-3000)}`);
    return output;
  }

  async untilPasses(probe: readonly string[]): Promise<void> {
    await eventually('a probe', () => this.run(probe), PROBING);
  }

  deleteVolume(): void {
    rmSync(`${this.host.root}/data`, { recursive: true });
  }
}
