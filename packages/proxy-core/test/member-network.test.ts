import { VirtualProcess, VirtualTime } from '@slotmesh/memory-host';
import { expect, it } from 'vitest';
import { MemberNetwork } from '../src/nodes/member-network.ts';
import type { ConnectionHandler } from '../src/runtime/host.ts';
import { delay } from '../src/runtime/task.ts';
import { Turn } from '../src/runtime/turn.ts';

it('relies on a recent check of an address only while a connection to it is open', () => {
  const time = new VirtualTime();
  const opened: ConnectionHandler[] = [];
  let checks = 0;
  const identity = {
    isChecked: () => true,
    refusalOf: () => null,
    *check() {
      checks++;
      yield* delay(1);
      return '10.0.0.1';
    },
  };
  const sockets = {
    connect: (_node: unknown, handler: ConnectionHandler) => {
      opened.push(handler);
      return { remoteAddress: '10.0.0.1' };
    },
  };
  const turn = new Turn(new VirtualProcess(time));
  const network = new MemberNetwork(sockets as never, turn, identity as never);
  const connect = () => {
    network.connect({ host: '10.0.0.1', port: 6379 }, { onData() {}, onClosed() {} });
    opened.at(-1)?.onOpened?.();
    while (time.step());
    return checks;
  };
  expect([connect(), connect()]).toEqual([1, 1]);
  for (const handler of opened) handler.onClosed({ kind: 'closed' });
  expect(connect()).toBe(2);
});
