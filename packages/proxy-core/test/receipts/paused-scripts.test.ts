// A slow script outlasts the connection of its link. The proxy has got none of the replies since its last ACK, and asks for them afterwards.

import { describe, expect, it } from 'vitest';
import { durableShard, heal, infoNumber, leaderOf, sendLines } from '../support/durable-shard.ts';
import { shown } from '../support/operator.ts';
import { VirtualClient } from '../support/virtual-proxy.ts';

const RECEIPTS = 'SLOTMESH.RECEIPTS';
const SPIN = 'for i = 1, 3000000 do end';
const SLOW_WRITE = ['EVAL', `${SPIN} return redis.call('INCR', KEYS[1])`, '1', 'n'];
const SLOW_READ = ['EVAL', `${SPIN} return 7`, '1', 'n'];

type Scene = ReturnType<typeof durableShard>;

/** Virtual time stands still while a script runs. So the leader's clock for scripts gains a little at each reading. */
function slowShard(): Scene {
  const scene = durableShard({}, { 'busy-reply-threshold': '1' });
  const { clocks } = scene.cluster.nodes[0].server;
  const readUs = clocks.monotonicUs.bind(clocks);
  let gainedUs = 0;
  clocks.monotonicUs = (): number => {
    gainedUs += 100;
    return readUs() + gainedUs;
  };
  return scene;
}

/** Closes the leader's end of a link as soon as a script of that link is paused, and lets the script end. */
function breakLinkAmidScript({ cluster }: Scene): void {
  const { processor } = cluster.nodes[0].server;
  const stepUntil = (isDone: () => boolean): void => {
    const endMs = cluster.time.nowMs + 500;
    while (!isDone() && cluster.time.nowMs < endMs) cluster.time.step();
    expect([isDone(), processor.isBusy]).toEqual([true, true]);
  };
  stepUntil(() => processor.isBusy);
  const session = [...processor.clients].find(({ waitsFor }) => waitsFor?.kind === 'script');
  session.transport.close();
  stepUntil(() => session.closed);
  cluster.advance(1000);
  expect(processor.isBusy).toBe(false);
}

/** Sends the commands on a link that breaks amid their first slow script. Returns the link's ticket. */
function sendOnBrokenLink(scene: Scene, commands: readonly (readonly string[])[]): string {
  const link = new VirtualClient(scene.cluster, scene.cluster.nodes[0]);
  const ticket = shown(link.call(RECEIPTS, 'OPEN', '60'));
  for (const command of commands) link.send(...command);
  breakLinkAmidScript(scene);
  return ticket;
}

function close(scene: Scene, ticket: string): unknown {
  const asker = new VirtualClient(scene.cluster, scene.cluster.nodes[leaderOf(scene)]);
  return asker.call(RECEIPTS, 'CLOSE', ticket);
}

describe('a link that breaks while its script is paused', () => {
  it('keeps the receipts of its earlier commands, also at a successor', () => {
    const scene = slowShard();
    const ticket = sendOnBrokenLink(scene, [['INCR', 'n'], ['DEL', 'missing'], SLOW_WRITE]);
    const expected = [0, 1, ':1\r\n', 2, ':0\r\n', 3, ':2\r\n'];
    expect(close(scene, ticket)).toEqual(expected);
    scene.cluster.nodes[0].kill();
    heal(scene);
    expect(close(scene, ticket)).toEqual(expected);
  });

  it('gets the whole reply of a transaction with two slow scripts', () => {
    const scene = slowShard();
    const queued = [['INCR', 'n'], SLOW_WRITE, ['INCR', 'n'], SLOW_WRITE];
    const ticket = sendOnBrokenLink(scene, [['MULTI'], ...queued, ['EXEC']]);
    expect(close(scene, ticket)).toEqual([0, 6, '*4\r\n:1\r\n:2\r\n:3\r\n:4\r\n']);
  });

  it('leaves no reply in memory if the script has changed nothing', () => {
    const scene = slowShard();
    sendOnBrokenLink(scene, [SLOW_READ]);
    expect(infoNumber(scene, 0, 'receipt_bytes')).toBe(0);
  });

  it('gives a client of the proxy the true reply of an earlier write', () => {
    const scene = slowShard();
    const writer = scene.connect();
    expect(writer.call('INCR', 'n')).toBe(1);
    // The replies wait for a frozen member, so the proxy has none of them when the link breaks.
    const member = scene.cluster.nodes[1];
    member.pause();
    sendLines(scene, writer, ['INCR n']);
    writer.send(...SLOW_WRITE);
    breakLinkAmidScript(scene);
    member.resume();
    expect([writer.next(), writer.next(), writer.call('GET', 'n')]).toEqual([2, 3, '3']);
  });
});
