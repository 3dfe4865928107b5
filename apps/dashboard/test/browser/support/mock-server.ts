// Serves the page, bundled from its sources, with the view of a `MockCluster`.

import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join } from 'node:path';
import { json } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import type { ActionResult, Update } from '@slotmesh/observer';
import { temporaryDirectory } from '../../../../../scripts/testing/ports.ts';
import { bundlePage } from '../../../page/bundle.mjs';
import type { MockCluster } from './mock-cluster.ts';

const TYPES = new Map([
  ['.html', 'text/html'],
  ['.js', 'text/javascript'],
  ['.css', 'text/css'],
  ['.svg', 'image/svg+xml'],
]);

export interface MockServer {
  readonly url: string;
  /** The actions that the page has sent. */
  readonly actions: unknown[];
  /** The answer to every action. */
  result: ActionResult;
  /** While true, the server keeps its connections and sends nothing. */
  isHanging: boolean;
  stop(): Promise<void>;
}

export async function startMockServer(cluster: MockCluster): Promise<MockServer> {
  const files = await bundledFiles();
  const viewers = new Set<ServerResponse>();
  const send = (update: Update, to: Iterable<ServerResponse> = viewers): void => {
    if (mock.isHanging) return;
    for (const viewer of to) viewer.write(`data: ${JSON.stringify(update)}\n\n`);
  };
  const server = createServer(async (request, response) => {
    const name = request.url?.slice(1) || 'index.html';
    response.setHeader('Content-Security-Policy', "default-src 'self'");
    if (name === 'events') {
      response.setHeader('Content-Type', 'text/event-stream');
      if (!mock.isHanging) viewers.add(response.on('close', () => viewers.delete(response)));
      send({ kind: 'whole', view: cluster.view }, [response]);
    } else if (name === 'actions') {
      mock.actions.push(await json(request));
      response.end(JSON.stringify(mock.result));
    } else {
      response.setHeader('Content-Type', TYPES.get(extname(name)) ?? 'application/octet-stream');
      response.end(files.get(name));
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  cluster.onUpdate = send;
  const heartbeat = setInterval(() => cluster.change({}), 1000);
  const mock: MockServer = {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    ...{ actions: [], result: { isAccepted: true }, isHanging: false },
    async stop() {
      clearInterval(heartbeat);
      server.close().closeAllConnections();
      await once(server, 'close');
    },
  };
  return mock;
}

async function bundledFiles(): Promise<Map<string, Buffer>> {
  const { path, remove } = temporaryDirectory('slotmesh-page-');
  try {
    const entry = fileURLToPath(new URL('../../../page/main.tsx', import.meta.url));
    await bundlePage({ entry, outDir: path, title: 'slotmesh' });
    return new Map(readdirSync(path).map((name) => [name, readFileSync(join(path, name))]));
  } finally {
    await remove();
  }
}
