import type { ClusterEffect } from '@slotmesh/cluster-core';
import { describe, expect, it } from 'vitest';
import { Outbox } from '../../src/cluster/outbox.ts';

/** An outbox that writes down what it does. Its saves have the positions 1, 2, ..., or null while saving fails. */
function outbox() {
  const done: string[] = [];
  const saves = { asked: 0, fail: false };
  const box = new Outbox({
    save: () => {
      saves.asked++;
      return saves.fail ? null : saves.asked;
    },
    link: (effect) =>
      done.push(effect.kind === 'send' ? effect.message.kind : `${effect.kind} ${effect.link}`),
    deliver: () => done.push('deliver'),
    slotsLost: ({ slots }) => done.push(`slotsLost ${slots}`),
    notice: (notice) => done.push(notice.kind),
    role: ({ kind }) => done.push(kind),
  });
  const flush = (...batch: ClusterEffect[]): void => {
    for (const effect of batch) box.push(effect);
    box.flush();
  };
  return { box, done, saves, flush };
}

const send = (kind: string) =>
  ({ kind: 'send', link: 2, message: { kind } }) as unknown as ClusterEffect;
const disconnect = (link: number) => ({ kind: 'disconnect', link }) as unknown as ClusterEffect;
const persist: ClusterEffect = { kind: 'persist', durable: true };
const notice = { kind: 'notice', notice: { kind: 'stateChanged', state: 'ok' } } as const;

describe('Outbox', () => {
  it('carries out a batch that saves nothing at once, in order', () => {
    const { done, saves, flush } = outbox();
    flush(disconnect(2), notice, send('ping'), send('failoverAuthAck'), { kind: 'promote' });
    expect(done).toEqual(['disconnect 2', 'stateChanged', 'ping', 'failoverAuthAck', 'promote']);
    expect(saves.asked).toBe(0);
    flush();
    expect(done).toHaveLength(5);
  });

  it('keeps votes and requests for votes until their save is done, and nothing else', () => {
    const { box, done, saves, flush } = outbox();
    flush(send('failoverAuthAck'), persist, send('pong'), persist);
    flush(send('failoverAuthRequest'), persist);
    flush(send('ping'));
    expect(done).toEqual(['pong', 'ping']);
    expect(saves.asked).toBe(2);
    box.saved(1);
    expect(done).toEqual(['pong', 'ping', 'failoverAuthAck']);
    box.saved(2);
    box.saved(3);
    expect(done).toEqual(['pong', 'ping', 'failoverAuthAck', 'failoverAuthRequest']);
  });

  it('drops a waiting request for votes with its link, because a reset erases its epoch', () => {
    const { box, done, flush } = outbox();
    flush(persist, send('failoverAuthRequest'));
    flush(disconnect(4));
    box.saved(1);
    flush(persist, send('failoverAuthRequest'));
    flush(disconnect(2), persist);
    box.saved(3);
    expect(done).toEqual(['disconnect 4', 'failoverAuthRequest', 'disconnect 2']);
  });

  it('never sends a vote whose save failed, or that was given while saving fails', () => {
    const { box, done, saves, flush } = outbox();
    flush(persist, send('failoverAuthAck'));
    box.dropPromises();
    saves.fail = true;
    flush(persist, send('failoverAuthAck'), send('pong'));
    box.saved(10);
    expect(done).toEqual(['pong']);
  });
});
