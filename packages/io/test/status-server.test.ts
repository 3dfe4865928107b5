import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { afterEach, expect, it, vi } from 'vitest';
import { listenForSockets, StatusServer, type StatusSource } from '../src/index.ts';

const cleanups: (() => void)[] = [];
afterEach(() => {
  vi.useRealTimers();
  for (const cleanup of cleanups.splice(0)) cleanup();
});

function serve(source: Partial<StatusSource> = {}) {
  const failed = vi.fn();
  const metrics = vi.fn(() => 'a 1\n');
  const server = new StatusServer({ metrics, notReadyReason: () => null, failed, ...source });
  let onAccepted = (): void => undefined;
  const listener = listenForSockets({ host: '127.0.0.1', port: 0 }, (socket) => {
    server.accept(socket);
    onAccepted();
  });
  cleanups.push(
    () => listener.close(),
    () => server.close(),
  );
  /** Resolves when the server has the connection. */
  const open = (): Promise<Socket> =>
    new Promise((resolve) => {
      const socket = connect(listener.port, '127.0.0.1').on('error', () => undefined);
      onAccepted = () => resolve(socket);
    });
  /** All that the server sends before it closes the connection. */
  const send = async (request: string): Promise<string> => {
    const socket = await open();
    let text = '';
    socket.on('data', (chunk) => (text += chunk)).write(request);
    await new Promise((resolve) => socket.once('close', resolve));
    return text;
  };
  const ask = (line: string, header = 'A: b') =>
    send(`${line} HTTP/1.1\r\nHost: x\r\n${header}\r\n\r\n`);
  return { open, send, ask, failed, metrics };
}

it('answers its two paths, for any method and query', async () => {
  const { ask } = serve({ notReadyReason: async () => 'why' });
  expect(await ask('GET /metrics?a=b')).toMatch(
    /^HTTP\/1.1 200 .*version=0\.0\.4.*\r\n\r\na 1\n$/s,
  );
  expect(await ask('HEAD /metrics')).toMatch(/^HTTP\/1.1 200 .*\r\n\r\n$/s);
  expect(await ask('OPTIONS /ready')).toMatch(/^HTTP\/1.1 503 .*not ready: why\n$/s);
  expect(await ask('GET /')).toMatch(/^HTTP\/1.1 404 /);
});

it('refuses what is no HTTP, and large headers', async () => {
  const { ask, send } = serve();
  expect(await send('*1\r\n$4\r\nPING\r\n')).toMatch(/^HTTP\/1.1 400 /);
  expect(await ask('GET /ready', `A: ${'b'.repeat(9000)}`)).toMatch(/^HTTP\/1.1 431 /);
});

it('does the work of one request of a pipeline', async () => {
  const { send, metrics } = serve();
  const text = await send('GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n'.repeat(50));
  expect(text.match(/HTTP/g)).toHaveLength(1);
  expect(metrics).toHaveBeenCalledOnce();
});

it('closes the oldest connection when it is full', async () => {
  const { open, ask } = serve();
  const oldestClosed = once((await open()).resume(), 'close');
  for (let i = 1; i < StatusServer.CONNECTIONS_MAX; i++) await open();
  expect(await ask('GET /ready')).toMatch(/^HTTP\/1.1 200 /);
  await oldestClosed;
});

it('closes a connection after ten seconds', async () => {
  const { open } = serve();
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  const socket = (await open()).resume();
  vi.advanceTimersByTime(10_000);
  await once(socket, 'close');
  expect(socket.bytesRead).toBe(0);
});

it('asks the source about the address, and reports its errors', async () => {
  const refusing = serve({ refusalOf: (address) => `not from ${address}` });
  expect(await refusing.ask('GET /ready')).toMatch(/^HTTP\/1.1 403 .*not from 127.0.0.1\n$/s);
  const error = new Error('broken');
  const { ask, failed } = serve({ metrics: () => Promise.reject(error) });
  expect(await ask('GET /metrics')).toMatch(/^HTTP\/1.1 500 /);
  expect(failed).toHaveBeenCalledWith(error);
});
