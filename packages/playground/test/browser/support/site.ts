// Builds the static playground, and serves it below a base path as a plain web server would.

import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join } from 'node:path';
import { writePlayground } from '../../../../../apps/dashboard/playground/write-playground.ts';
import { temporaryDirectory } from '../../../../../scripts/testing/ports.ts';

const BASE = '/some/base/playground/';
const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.svg': 'image/svg+xml',
};

export interface Site {
  readonly url: string;
  readonly files: ReadonlyMap<string, Buffer>;
  close(): Promise<unknown>;
}

/** `scenarios` are sources by their names. */
export async function serveSite(scenarios: Readonly<Record<string, string>> = {}): Promise<Site> {
  const files = await build(scenarios);
  const server = createServer(({ url = '' }, response) => {
    const [path] = url.split('?');
    const name = path.slice(BASE.length) || 'index.html';
    const file = path.startsWith(BASE) ? files.get(name) : undefined;
    const type = TYPES[extname(name)] ?? 'application/octet-stream';
    response.writeHead(file === undefined ? 404 : 200, { 'Content-Type': type }).end(file);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}${BASE}`,
    files,
    close() {
      server.close().closeAllConnections();
      return once(server, 'close');
    },
  };
}

async function build(scenarios: Readonly<Record<string, string>>): Promise<Map<string, Buffer>> {
  const { path, remove } = temporaryDirectory('slotmesh-playground-');
  const [outDir, scenarioDir] = [join(path, 'out'), join(path, 'scenarios')];
  try {
    mkdirSync(scenarioDir);
    for (const [name, source] of Object.entries(scenarios))
      writeFileSync(join(scenarioDir, `${name}.txt`), source);
    await writePlayground(outDir, scenarioDir);
    return new Map(readdirSync(outDir).map((name) => [name, readFileSync(join(outDir, name))]));
  } finally {
    await remove();
  }
}
