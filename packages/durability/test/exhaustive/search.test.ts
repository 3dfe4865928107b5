// The README of the package says what the search covers.

import { describe, expect, it } from 'vitest';
import { LocalStates } from './local-states.ts';
import { type Setup, startNodes } from './node.ts';
import { openCopy } from './open-copy.ts';
import { PLANTED_BUGS } from './planted-bugs.ts';
import { SCENARIOS, type Scenario } from './scenarios.ts';
import { Search } from './search.ts';

const Machine = await openCopy();

describe('every order of events is safe', () => {
  it.each(Object.entries<Scenario>(SCENARIOS))('%s', (_, scenario) => {
    const search = new Search(Machine, scenario, 'progress');
    const violation = search.run();
    if (violation !== null) {
      // The search for the shortest trace may be too large.
      console.log(violation);
      throw new Error(new Search(Machine, scenario, 'depth').run() ?? violation);
    }
    console.log(search.counts);
    expect(scenario.reaches.filter((texts) => !search.hasReached(texts))).toEqual([]);
  });
});

describe('the search', () => {
  it.each(Object.entries(PLANTED_BUGS))('finds the bug: %s', async (_, bug) => {
    const scenario = SCENARIOS[bug.scenario];
    const events = { ...scenario.events, ...(bug.without && { [bug.without]: [] }) };
    const report = new Search(await openCopy(bug), { ...scenario, events }, 'depth').run();
    console.log(report);
    expect(report).toMatch(new RegExp(`^${bug.violation}: .*\n1\\. `));
  });

  it.each<Setup>([
    { members: 'ab', keepers: 'abc', slowDisks: 'a', events: { a: ['loses b'] } },
    {
      members: 'a',
      keepers: 'a',
      events: { a: ['takes a write', 'waits a second'], b: ['follows a', 'restarts empty'] },
    },
    { members: 'ab', keepers: 'ab', dead: 'c', events: { a: ['loses b'], b: ['is promoted'] } },
  ])('reaches as much as a search without reductions: %j', (setup) => {
    const search = new Search(Machine, setup, 'progress');
    expect(search.run()).toBeNull();
    const { states, ...reached } = searchPlainly(setup);
    expect(search.counts).toMatchObject(reached);
    expect(search.counts.states).toBeLessThan(states);
  });
});

function searchPlainly(setup: Setup): Search['counts'] {
  const table = new LocalStates();
  const states = new Map([['', table.start(startNodes(Machine, setup))]]);
  const histories = new Set<bigint>();
  for (const { locals, sent } of states.values()) {
    if (states.size > 200_000) throw new Error('The plain search is too large');
    histories.add(sent & table.facts);
    for (const [i, local] of locals.entries()) {
      table.expand(local, sent);
      for (const { needs, to, sends } of local.steps) {
        if ((sent & needs) !== needs) continue;
        const next = { locals: locals.with(i, to), sent: sent | sends };
        states.set(`${next.locals.map(({ id }) => id)} ${next.sent.toString(32)}`, next);
      }
    }
  }
  return { states: states.size, localStates: table.count, histories: histories.size };
}
