// A playground as a page drives it: in slices of time, beside typed lines.

import { applyUpdate, EMPTY_VIEW } from '@slotmesh/observer';
import { describe, expect, it } from 'vitest';
import { Playground, parseScenario, runScenario } from '../src/index.ts';

const start = (source = ''): Playground => new Playground(parseScenario(source));

/** Enters lines, waits for their end, and returns what the console has printed. */
function type(playground: Playground, text: string, prompt?: string): string[] {
  playground.enter(text, prompt);
  while (playground.isBusy) playground.advance(1000);
  return playground.takeFrame().entries.map((entry) => entry.text);
}

describe('a run', () => {
  const SOURCE = `load 50
    kill A
    wait until D is primary
    en: The second step.
    wait until cluster is healthy
    show load failed
    show file B`;

  function textsInSlices(sliceMs: number): string[] {
    const playground = start(SOURCE);
    const texts: string[] = [];
    while (playground.beginStep()) {
      while (playground.isBusy) {
        playground.advance(sliceMs);
        texts.push(...playground.takeFrame().entries.map(({ text }) => text));
      }
    }
    return texts;
  }

  it('does not depend on how its time is divided', () => {
    const whole = textsInSlices(60_000);
    expect(whole.at(-1)).toContain('myself,master');
    expect(textsInSlices(7)).toEqual(whole);
  });

  it('depends on its seed', () => {
    const idOf = (source: string, options = {}) =>
      runScenario(`cluster primaries=1 ${source}\nshow id A`, options);
    expect(idOf('', { seed: 2 })).toBe(idOf('seed=2'));
    expect(idOf('seed=2')).not.toBe(idOf(''));
  });

  it('stops for good at a claim that does not hold', () => {
    const playground = start('cluster primaries=1\nexpect A is down\nen: Next.\nkill A');
    expect([playground.beginStep(), playground.beginStep()]).toEqual([true, false]);
    expect(playground.takeFrame()).toMatchObject({
      stepsDone: 0,
      line: 2,
      failure: 'line 2: expected: A is down, but A is up',
    });
  });

  it('returns to the page when the scenario changes the speed', () => {
    const playground = start('cluster primaries=1\nwait 30ms\nspeed 0.1\nwait 1s');
    playground.beginStep();
    expect(playground.advance(500)).toBe(false);
    expect(playground.takeFrame()).toMatchObject({ nowMs: 30, speed: 0.1, line: 4 });
  });
});

describe('the console', () => {
  it('sends a line without a target to the prompt, and prints replies as redis-cli does', () => {
    const playground = start('cluster replicas=0');
    expect(type(playground, 'RPUSH a "x\\ty" z\nLRANGE a 0 -1\nGET nothing')).toEqual([
      ...['proxy> RPUSH a "x\\ty" z', '(integer) 2', 'proxy> LRANGE a 0 -1', '1) "x\\ty"\n2) "z"'],
      ...['proxy> GET nothing', '(nil)'],
    ]);
    expect(type(playground, 'LLEN a', 'A>')[1]).toBe('(error) MOVED 15495 10.0.0.3:6379');
    expect(type(playground, 'kill Z\nkill A')).toEqual(['kill Z', 'there is no node Z']);
    expect(type(playground, 'kill A\nwait 10ms\nA> PING').at(-1)).toBe('(connection refused)');
    expect(type(playground, 'help')[1]).toContain('cut LINKS');
  });

  it('works while commands block, up to a limit, and gives them up', () => {
    const playground = start('cluster primaries=1 replicas=0');
    expect(type(playground, 'A> BLPOP k 0').at(-1)).toBe('(no reply within 60 s)');
    for (let i = 0; i < 33; i++) playground.enter('A> BLPOP k 0');
    expect(playground.takeFrame().entries.at(-1)?.text).toBe('32 lines are waiting already');
    expect(type(playground, 'hangup')).toContain('(the client has hung up)');
    expect(type(playground, 'A> PING').at(-1)).toBe('PONG');
  });

  it('shortens long replies', () => {
    const playground = start('cluster primaries=1 replicas=0');
    const [, , , long] = type(playground, 'SETRANGE k 99999 x\nGET k');
    expect(long).toMatch(/^.{16000}… \(\d+ more characters\)$/);
    expect(type(playground, 'fill 250 key\nA> KEYS key*').at(-1)).toMatch(
      /\n… \(50 more elements\)$/,
    );
  });
});

describe('frames', () => {
  it('show an election message by message', () => {
    const playground = start();
    playground.enter('kill A\ncut B>F');
    const stepTo = (kind: 'fail' | 'request' | 'vote') => {
      expect(playground.advance(20_000, [kind])).toBe(false);
      const frame = playground.takeFrame();
      return { ...frame, sent: frame.flights.filter((flight) => flight.kind === kind) };
    };
    expect(stepTo('fail').nodes[0]).toMatchObject({ name: 'A', process: 'down', slots: '0-5460' });
    const { sent, nodes, nowMs } = stepTo('request');
    expect(sent).toContainEqual({ kind: 'request', from: 'D', to: 'B', sentMs: nowMs, takesMs: 5 });
    expect(nodes[3]).toMatchObject({
      isReplica: true,
      primary: 'A',
      failed: ['A'],
      isClusterOk: false,
    });
    expect(nodes[1].cutFrom).toEqual(['F']);
    expect(stepTo('vote').sent[0].to).toBe('D');
  });

  it("carry the observer's view, also after a long time without a frame, and take its actions", () => {
    const playground = start('cluster primaries=1');
    let view = playground.takeFrame().updates.reduce(applyUpdate, EMPTY_VIEW);
    expect(view.nodes.map(({ address }) => address)).toEqual(['A (10.0.0.1)', 'B (10.0.0.2)']);
    const replica = view.nodes[1].id;
    expect(playground.act({ kind: 'failover', node: replica })).toEqual({ isAccepted: true });
    playground.advance(120_000);
    const { updates } = playground.takeFrame();
    expect(updates[0].kind).toBe('whole');
    view = updates.reduce(applyUpdate, view);
    expect(view.shards[0].primary).toBe(replica);
    expect(view.health.status).toBe('ok');
  });

  it('name nodes by their letters in findings and events', () => {
    const playground = start('cluster primaries=1');
    playground.enter('kill B');
    playground.advance(10_000);
    const { health, events } = playground.takeFrame().updates.reduce(applyUpdate, EMPTY_VIEW);
    expect(health.findings.map(({ message }) => message).join()).toContain('B (10.0.0.2)');
    expect(events.map(({ text }) => text).join()).toContain('B (10.0.0.2)');
  });
});
