// The routes and their guards, on a cluster in memory behind real ports.

import { once } from 'node:events';
import { type IncomingMessage, type OutgoingHttpHeaders, request } from 'node:http';
import { createServer } from 'node:net';
import { Writable } from 'node:stream';
import { EMPTY_VIEW, type Update } from '@slotmesh/observer';
import { startCluster } from 'slotmesh/testing';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { forTest } from '../../../scripts/testing/lifetimes.ts';
import { describeWithPromtool, promtoolFindings } from '../../../scripts/testing/promtool.ts';
import { type Dashboard, type DashboardOptions, startDashboard } from '../src/index.ts';
import { BACKLOG_BYTES_MAX, VIEWERS_MAX, Viewers } from '../src/viewers.ts';
import { Viewer } from './support/viewer.ts';

const cluster = await startCluster();
afterAll(() => cluster.stop());

async function start(options: Partial<DashboardOptions> = {}): Promise<Dashboard> {
  const seeds = [{ host: '127.0.0.1', port: cluster.port }];
  return forTest(await startDashboard({ seeds, port: 0, ...options }));
}

/** `fetch` would not send every header and path. */
async function ask(
  { port }: Dashboard,
  line: string,
  headers: OutgoingHttpHeaders = {},
  body?: string,
) {
  const [method, path] = line.split(' ');
  const sent = request({ host: '127.0.0.1', port, method, path, headers, agent: false }).end(body);
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  const text = Buffer.concat(await response.toArray()).toString();
  return { status: response.statusCode, headers: response.headers, text };
}

const JSON_BODY = { 'content-type': 'application/json' };
const basic = (login: string) => ({
  authorization: `Basic ${Buffer.from(login).toString('base64')}`,
});

describe('the page', () => {
  it('is served with a policy that allows nothing foreign, and no frame', async () => {
    const dashboard = await start();
    expect(dashboard.url).toBe(`http://127.0.0.1:${dashboard.port}/`);
    const { status, headers, text } = await ask(dashboard, 'GET /?any');
    expect([status, text]).toEqual([200, expect.stringContaining('page.js')]);
    expect(headers['content-security-policy']).toMatch(
      /^default-src 'self';.*frame-ancestors 'none'/,
    );
    expect((await ask(dashboard, 'GET /page.js')).headers['content-type']).toContain('javascript');
  });

  it.each([
    ['GET /../index.js', 404],
    ['GET /%2e%2e%2findex.js', 404],
    ['GET /missing.js', 404],
    ['DELETE /', 405],
    ['GET /actions', 405],
  ])('answers %s with %i', async (line, status) => {
    expect((await ask(await start(), line)).status).toBe(status);
  });
});

describe('the guard', () => {
  it.each<[string, OutgoingHttpHeaders, number]>([
    ['GET /', { host: 'localhost:9' }, 200],
    ['GET /', { host: '[::1]:9' }, 200],
    ['GET /', { host: 'Board.example' }, 200],
    ['GET /', { host: 'rebound.example' }, 403],
    ['GET /', { host: '127.0.0.1.rebound.example' }, 403],
    ['GET /', { 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'document' }, 200],
    ['GET /', { 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'iframe' }, 403],
    ['GET /events', { 'sec-fetch-site': 'same-site' }, 403],
    ['GET /metrics', { origin: 'http://other.example' }, 403],
    ['POST /actions', { origin: 'null' }, 403],
    ['POST /actions', { host: 'localhost:9', origin: 'http://localhost:8' }, 403],
    ['POST /actions', { host: 'localhost:9', origin: 'http://localhost:9' }, 415],
  ])('answers %s and %j with %i', async (line, headers, status) => {
    const dashboard = await start({ allowedHosts: ['board.example'], allowsActions: true });
    expect((await ask(dashboard, line, headers)).status).toBe(status);
  });

  it('asks for the password on every route', async () => {
    const dashboard = await start({ password: 'pä:ss', allowsActions: true });
    for (const line of ['GET /', 'GET /events', 'GET /metrics', 'POST /actions']) {
      for (const headers of [{}, basic('me:pä'), basic('pä:ss'), { authorization: 'Basic' }]) {
        expect(await ask(dashboard, line, headers)).toMatchObject({
          status: 401,
          headers: { 'www-authenticate': expect.stringMatching(/^Basic /) },
        });
      }
    }
    expect((await ask(dashboard, 'GET /', basic('anybody:pä:ss'))).status).toBe(200);
  });

  it.each(['0.0.0.0', '::'])('refuses to listen on %s without a password', async (bind) => {
    await expect(start({ bind })).rejects.toThrow('needs a password');
  });
});

describe('actions', () => {
  const PLAN = JSON.stringify({ kind: 'plan-rebalance', strategy: 'even' });

  it('are off by default', async () => {
    const { status, text } = await ask(await start(), 'POST /actions', JSON_BODY, PLAN);
    expect([status, JSON.parse(text).reason]).toEqual([
      403,
      expect.stringContaining('--allow-actions'),
    ]);
  });

  it.each([
    [202, PLAN],
    [400, '{'],
    [413, ' '.repeat(5000)],
    [422, 'null'],
    [422, '{"kind":"failover","node":{}}'],
  ])('are answered with %i', async (status, body) => {
    const answer = await ask(
      await start({ allowsActions: true }),
      'POST /actions',
      JSON_BODY,
      body,
    );
    expect([answer.status, JSON.parse(answer.text).isAccepted]).toEqual([status, status === 202]);
  });
});

describe('viewers', () => {
  it('are limited in number', async () => {
    const { url } = await start();
    const viewers = await Promise.all(Array.from({ length: VIEWERS_MAX }, () => Viewer.open(url)));
    await viewers[0].until(({ shards }) => shards.length === 3);
    await expect(Viewer.open(url)).rejects.toThrow('503');
    viewers[0].close();
    const late = await eventually('a place is free', () => Viewer.open(url));
    await late.until(({ shards }) => shards.length === 3);
  });

  it('lose their connection if they stop reading', async () => {
    const stalled = new Writable({ write: () => undefined });
    const update: Update = {
      kind: 'whole',
      view: { ...EMPTY_VIEW, heatAdvice: 'x'.repeat(2 ** 20) },
    };
    const listeners = new Set<(update: Update) => void>();
    new Viewers().add(stalled, {
      subscribe(listener) {
        listeners.add(listener);
        return () => listeners.delete(listener);
      },
    });
    for (let sent = 0; sent <= BACKLOG_BYTES_MAX; sent += 2 ** 20) {
      expect(stalled.destroyed).toBe(false);
      for (const listener of listeners) listener(update);
    }
    await once(stalled, 'close');
    expect(listeners.size).toBe(0);
  });
});

it('says that an address is not a server of the right kind', async () => {
  const other = createServer((socket) => socket.resume().end('HTTP/1.1 400 Bad Request\r\n\r\n'));
  await once(other.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void other.close());
  const { port } = other.address() as { port: number };
  const dashboard = await start({ seeds: [{ host: '127.0.0.1', port }] });
  await eventually('the cause is named', async () =>
    expect(await dashboard.probe()).toContain('not a reply of a Redis server'),
  );
});

describeWithPromtool('the metrics', () => {
  it('are accepted by promtool', async () => {
    const dashboard = await start();
    await eventually('all nodes are scraped', async () => {
      const { text } = await ask(dashboard, 'GET /metrics');
      expect(text.match(/^redis_up\b.* 1$/gm)).toHaveLength(cluster.nodes.length);
      expect(promtoolFindings(text)).toBe('');
    });
  });
});
