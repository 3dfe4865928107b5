import { describe, expect, it, vi } from 'vitest';
import { LOST, VirtualProcess } from '../src/index.ts';
import { CLIENT, SERVER, TwoMachines } from './support/two-machines.ts';

describe('a connection', () => {
  it('opens, carries bytes both ways in their order, and closes at both ends', () => {
    const machines = new TwoMachines(5);
    const client = machines.connect();
    client.write('early ');
    client.write('words');
    machines.settle(9);
    expect(client.events).toEqual([]);
    machines.settle(1);
    expect(client.events).toEqual(['opened']);
    const [server] = machines.accepted;
    expect(server.events).toEqual(['early ', 'words']);
    server.write('a reply');
    machines.settle(5);
    expect(client.events).toEqual(['opened', 'a reply']);
    const { connection } = server;
    expect([connection.remoteAddress, connection.localAddress]).toEqual([CLIENT, SERVER]);
    expect(connection.remotePort).toBe(client.connection.localPort);
    client.connection.destroy();
    machines.settle(5);
    expect(client.events.at(-1)).toBe('closed');
    expect(server.events.at(-1)).toBe('closed');
  });

  it('copies what is written: the memory is free at once', () => {
    const machines = new TwoMachines();
    const [client, server] = machines.open();
    const bytes = new TextEncoder().encode('abc');
    client.connection.write(bytes);
    bytes.fill(0);
    machines.settle();
    expect(server.events).toEqual(['abc']);
  });

  it('is closed where no process listens, or the one that did has ended', () => {
    const machines = new TwoMachines();
    const nowhere = machines.connect(1);
    machines.settle();
    expect(nowhere.events).toEqual(['closed']);
    machines.server.end();
    machines.network.processEnded(machines.server, SERVER, true);
    const late = machines.connect();
    machines.settle();
    expect(late.events).toEqual(['closed']);
  });

  it('tells its writer how much the reader has not taken, and when all of it is', () => {
    const machines = new TwoMachines();
    const [client, server] = machines.open();
    client.connection.pause();
    server.write('x'.repeat(100_000));
    machines.settle();
    const unsent = server.connection.unsentBytes;
    expect(unsent).toBeGreaterThan(0);
    expect(unsent).toBeLessThan(100_000);
    expect(client.events).toEqual([]);
    client.connection.resume();
    machines.settle();
    expect(client.events).toEqual(['100000 bytes']);
    expect(server.connection.unsentBytes).toBe(0);
    expect(server.events).toEqual(['drained']);
  });

  it('tells a slow reader of the end that follows the last bytes', () => {
    const machines = new TwoMachines();
    const [client, server] = machines.open();
    machines.server.kibReadMs = 1024;
    client.write('words');
    client.connection.end();
    machines.settle(100);
    expect(server.events).toEqual(['words', 'finished']);
  });

  it('keeps the order of what arrives around a pause of its reader', () => {
    const machines = new TwoMachines();
    const [client, server] = machines.open();
    client.connection.pause();
    server.write('1');
    machines.settle();
    server.write('2');
    client.connection.resume();
    server.write('3');
    machines.settle();
    expect(client.events).toEqual(['1', '2', '3']);
  });

  it('lets one side finish sending and go on reading', () => {
    const machines = new TwoMachines();
    const [client, server] = machines.open();
    client.write('a question');
    client.connection.halfClose();
    client.write('dropped');
    machines.settle(5000);
    expect(server.events).toEqual(['a question', 'finished']);
    server.write('the answer');
    server.connection.end();
    machines.settle();
    expect(client.events).toEqual(['the answer', 'closed']);
    expect(server.events.at(-1)).toBe('closed');
  });

  it('that has ended reads nothing more, and is closed within seconds whatever the other side does', () => {
    const machines = new TwoMachines();
    const [client, server] = machines.open();
    server.write('bye');
    server.connection.end();
    machines.settle();
    expect(client.events).toEqual(['bye', 'finished']);
    client.write('more');
    machines.settle(900);
    expect(server.events).toEqual([]);
    machines.settle(100);
    expect(server.events).toEqual(['closed']);
    client.write('even more');
    machines.settle();
    expect(client.events).toEqual(['bye', 'finished', 'closed']);
  });

  it('hears nothing of a machine that has lost its power, until it runs again', () => {
    const machines = new TwoMachines();
    const [client] = machines.open();
    const [silent] = machines.open();
    machines.server.end();
    machines.network.processEnded(machines.server, SERVER, false);
    client.write('anyone there?');
    const refused = machines.connect();
    machines.settle(60_000);
    expect([client.events, refused.events]).toEqual([[], []]);
    machines.network.listen(new VirtualProcess(machines.time), SERVER, []);
    machines.settle();
    expect([client.events, silent.events]).toEqual([['closed'], []]);
  });

  it('that is refused opens first, and gets the words of the refusal', () => {
    const machines = new TwoMachines();
    machines.onAccept = (end) => {
      end.write('no');
      end.connection.destroy();
    };
    const client = machines.connect();
    machines.settle();
    expect(client.events).toEqual(['opened', 'no', 'closed']);
  });
});

describe('the way between two machines', () => {
  it('can be cut: everything on it arrives late, and in its order', () => {
    const machines = new TwoMachines();
    const { conditions, network } = machines;
    const [client, server] = machines.open();
    conditions.setCut(CLIENT, SERVER, true);
    client.write('1');
    server.write('2');
    const late = machines.connect();
    late.write('hello');
    machines.settle(1000);
    network.release();
    client.write('3');
    machines.settle(1000);
    expect([client.events, server.events, late.events]).toEqual([[], [], []]);
    expect(machines.accepted).toHaveLength(1);
    conditions.setCut(CLIENT, SERVER, false);
    client.write('4');
    network.release();
    client.write('5');
    machines.settle();
    expect(server.events).toEqual(['1', '3', '4', '5']);
    expect(client.events).toEqual(['2']);
    expect(late.events).toEqual(['opened']);
    expect(machines.accepted[1].events).toEqual(['hello']);
  });

  it('can lose what is written: the writer hears of it when the connection is mended', () => {
    const machines = new TwoMachines();
    const { network, conditions } = machines;
    const [client, server] = machines.open();
    const [idle] = machines.open();
    vi.spyOn(conditions, 'fateOf').mockReturnValue(LOST);
    client.write('lost');
    machines.settle(60_000);
    expect([client.events, server.events]).toEqual([[], []]);
    vi.restoreAllMocks();
    network.mend();
    machines.settle();
    expect([client.events, idle.events]).toEqual([['closed'], []]);
  });
});

describe('services', () => {
  it('replace those of the same process, and none of another one', () => {
    const machines = new TwoMachines();
    const { network, client, server } = machines;
    const taken = machines.service();
    expect(network.listen(client, SERVER, [machines.service(7001), taken])).toBe(taken);
    expect(network.listen(server, SERVER, [machines.service(7001)])).toBeNull();
    const [former, present] = [machines.connect(), machines.connect(7001)];
    machines.settle();
    expect(former.events).toEqual(['closed']);
    expect(present.events).toEqual(['opened']);
  });
});
