import { expect, it } from 'vitest';
import { PrimaryLink } from '../../src/replication/primary-link.ts';
import type { ConnectionHandler, Host } from '../../src/runtime/host.ts';
import { Turn } from '../../src/runtime/turn.ts';
import { StubConnection } from '../support/stub-connection.ts';
import { surroundings } from '../support/surroundings.ts';

const PRIMARY = { host: '10.0.0.9', port: 7000 };

function primaryLink(more = {}) {
  const { time, hostTime, guard } = surroundings();
  const opened: { connection: StubConnection; handler: ConnectionHandler }[] = [];
  const network = {
    connect: (_target: unknown, handler: ConnectionHandler) => {
      const connection = new StubConnection();
      opened.push({ connection, handler });
      return connection;
    },
  };
  const events: string[] = [];
  const link = new PrimaryLink({
    host: { time: hostTime, network } as unknown as Host,
    turn: new Turn(hostTime, guard),
    listener: {
      linkUp: (number) => events.push(`${number} up`),
      linkData: (number, bytes) => events.push(`${number} ${new TextDecoder().decode(bytes)}`),
      linkDown: (number) => events.push(`${number} down`),
    },
    connectTimeoutMs: () => 1000,
    ...more,
  });
  return { time, link, opened, events };
}

it('is closed after everything was sent, though the primary does not read', () => {
  const { time, link, opened, events } = primaryLink();
  link.connect(1, PRIMARY);
  const [{ connection, handler }] = opened;
  handler.onOpened?.();
  connection.unsentBytes = 10;
  link.send(1, new TextEncoder().encode('the last offset'));
  link.close(1);
  time.advance(0);
  expect([connection.written, connection.state]).toEqual([['the last offset'], 'ended']);
  handler.onClosed();
  expect(events).toEqual(['1 up']);
});

it('hears nothing of a link that another one has replaced', () => {
  const { link, opened, events } = primaryLink();
  link.connect(1, PRIMARY);
  link.connect(2, PRIMARY);
  const [old, present] = opened;
  expect(old.connection.state).toBe('destroyed');
  for (const { handler } of opened) handler.onOpened?.();
  old.handler.onData(Uint8Array.of(65));
  old.handler.onClosed();
  present.handler.onData(Uint8Array.of(66));
  present.handler.onClosed();
  expect(events).toEqual(['2 up', '2 B', '2 down']);
});

it('gives an attempt to connect up after its time, and keeps a link that is open', () => {
  const { time, link, opened } = primaryLink();
  link.connect(1, PRIMARY);
  time.advance(1000);
  expect(opened[0].connection.state).toBe('destroyed');
  link.connect(2, PRIMARY);
  opened[1].handler.onOpened?.();
  time.advance(1000);
  expect(opened[1].connection.state).toBe('open');
});

it('gives up an attempt whose first packet was lost, once for each return of the primary on the bus', () => {
  let pingSentMs = 1;
  const topology = { find: () => 1, pingSentMs: () => pingSentMs, outboundLink: () => 2 };
  const members = { topology, core: { options: { nodeTimeoutMs: 60_000 } } };
  const { time, link, opened } = primaryLink({
    connectTimeoutMs: () => 60_000,
    expectedAt: () => ({ members, id: 'a', credentials: [] }),
  });
  link.connect(1, PRIMARY);
  time.advance(5000);
  expect(opened[0].connection.state).not.toBe('destroyed');
  pingSentMs = 0;
  time.advance(1000);
  expect(opened[0].connection.state).toBe('destroyed');
  link.connect(2, PRIMARY);
  time.advance(5000);
  expect(opened[1].connection.state).not.toBe('destroyed');
});
