import { AssertionError } from '@slotmesh/machine';
import { describe, expect, it } from 'vitest';
import { type Output, type Stage, Turn } from '../../src/runtime/turn.ts';
import { surroundings } from '../support/surroundings.ts';

/** A turn with two stages, and what has happened in which order. */
function turnWithStages() {
  const { time, hostTime, guard, lines } = surroundings();
  const turn = new Turn(hostTime, guard);
  const events: string[] = [];
  const stage = (name: 'cluster' | 'appendOnly' | 'replicas') => {
    const one: { -readonly [Name in keyof Stage]: Stage[Name] } & { error: Error | null } = {
      isPending: false,
      error: null,
      settle() {
        one.isPending = false;
        events.push(name);
        if (one.error !== null) throw one.error;
      },
    };
    turn.setStage(name, one);
    return one;
  };
  const output = (name: string): Output => ({ flush: () => void events.push(name) });
  return {
    time,
    turn,
    events,
    lines,
    replicas: stage('replicas'),
    appendOnly: stage('appendOnly'),
    cluster: stage('cluster'),
    output,
  };
}

describe('Turn', () => {
  it('settles its stages in their order, then flushes the outputs in theirs', () => {
    const { time, turn, events, cluster, appendOnly, replicas, output } = turnWithStages();
    appendOnly.isPending = true;
    turn.addOutput(output('reply 1'));
    turn.addOutput(output('reply 2'));
    replicas.isPending = true;
    turn.schedule();
    cluster.isPending = true;
    turn.schedule();
    expect(events).toEqual([]);
    time.advance(0);
    expect(events).toEqual(['cluster', 'appendOnly', 'replicas', 'reply 1', 'reply 2']);
    expect(time.events).toBe(1);
  });

  it('leaves stages alone to which nothing has happened, and ends only when there is a reason', () => {
    const { time, turn, events, replicas } = turnWithStages();
    replicas.isPending = true;
    turn.schedule();
    time.advance(1000);
    expect(events).toEqual(['replicas']);
    expect(time.events).toBe(1);
  });

  it('flushes in the next turn what is added while outputs are flushed', () => {
    const { time, turn, events, output } = turnWithStages();
    turn.addOutput({
      flush: () => {
        events.push('first');
        turn.addOutput(output('second'));
      },
    });
    turn.addOutput(output('third'));
    time.step();
    expect(events).toEqual(['first', 'third']);
    time.step();
    expect(events).toEqual(['first', 'third', 'second']);
  });

  it('lets clients go on before anything leaves, and those that they resume in the next turn', () => {
    const { time, turn, events, cluster, output } = turnWithStages();
    turn.addOutput(output('reply'));
    turn.addResumed(() => {
      events.push('client');
      cluster.isPending = true;
      turn.addOutput(output('its reply'));
      turn.addResumed(() => events.push('next client'));
    });
    time.step();
    expect(events).toEqual(['client', 'cluster', 'reply', 'its reply']);
    time.step();
    expect(events.slice(4)).toEqual(['next client']);
  });

  it('goes on with the other stages and outputs when one throws', () => {
    const { time, turn, events, lines, cluster, replicas, output } = turnWithStages();
    cluster.isPending = true;
    cluster.error = new Error('a bug in a rule');
    replicas.isPending = true;
    turn.addOutput({
      flush: () => {
        throw new Error('a bug in a client');
      },
    });
    turn.addOutput(output('reply'));
    time.advance(0);
    expect(events).toEqual(['cluster', 'replicas', 'reply']);
    expect(lines.filter((line) => line.startsWith('Error'))).toEqual([
      'Error while ending a turn, the server goes on: Error: a bug in a rule',
      'Error while writing to a connection, the server goes on: Error: a bug in a client',
    ]);
    turn.addOutput(output('next reply'));
    time.advance(0);
    expect(events.at(-1)).toBe('next reply');
  });

  it('sends nothing after a failed check of our own data', () => {
    const { time, turn, events, cluster, output } = turnWithStages();
    cluster.isPending = true;
    cluster.error = new AssertionError('an epoch that went back');
    turn.addOutput(output('reply'));
    expect(() => time.advance(0)).toThrow(AssertionError);
    expect(events).toEqual(['cluster']);
  });
});
