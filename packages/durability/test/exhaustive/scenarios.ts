// The bounds of the search. One more event or slow disk can multiply the states by ten.

import type { Setup } from './node.ts';

export interface Scenario extends Setup {
  /** Proof that the search gets somewhere: for each list, one run has all these outputs. */
  readonly reaches: readonly (readonly string[])[];
}

export const SCENARIOS = {
  'a member is dropped': {
    members: 'abc',
    keepers: 'abc',
    slowDisks: 'abc',
    events: { a: ['takes a write', 'loses c'] },
    reaches: [
      ['write-a1 acknowledged under 1.0'],
      ['write-a1 acknowledged under 1.1(leader a, members a b,'],
    ],
  },
  'a replica joins and takes over': {
    members: 'a',
    keepers: 'ab',
    dead: 'c',
    events: {
      a: ['takes a write', 'takes a write', 'waits a second'],
      b: ['follows a', 'is promoted'],
    },
    reaches: [['write-a1 acknowledged under 1.0', 'write-a2 acknowledged', 'chosen 2.1(leader b']],
  },
  'the keepers replace a living leader': {
    members: 'ab',
    keepers: 'abc',
    candidates: 'b',
    events: { a: ['takes a write'], b: ['loses a', 'takes a write'], c: ['loses a'] },
    reaches: [
      ['write-a1 acknowledged', 'b is elected', 'write-b2 acknowledged', 'a holds a stale read'],
    ],
  },
  'two members stand for a dead leader': {
    members: 'abc',
    keepers: 'abc',
    candidates: 'bc',
    slowDisks: 'bc',
    dead: 'a',
    events: { b: ['loses a', 'takes a write'], c: ['loses a', 'follows b'] },
    reaches: [
      ["b's bid for term 2", "c's bid for term 2"],
      ['c is elected', 'chosen 2.1(leader c'],
      ['b is elected', 'write-b2 acknowledged'],
    ],
  },
  'the cluster promotes two members': {
    members: 'abc',
    keepers: 'abc',
    dead: 'a',
    events: { b: ['is promoted', 'waits a second'], c: ['is promoted'] },
    reaches: [['chosen 2.0(leader b', 'chosen 3.0(leader c', 'chosen 4.0(leader b']],
  },
  'the leader loses its data, and follows its successor': {
    members: 'ab',
    keepers: 'abc',
    events: { a: ['takes a write', 'restarts empty', 'follows b'], b: ['is promoted'] },
    reaches: [['write-a1 acknowledged', 'chosen 2.0(leader b', "a+'s ack of offset 1 in term 2"]],
  },
  'the leader crashes while it drops a member': {
    members: 'ab',
    keepers: 'abc',
    slowDisks: 'a',
    dead: 'b',
    events: { a: ['loses b', 'takes a write', 'restarts with its data'] },
    reaches: [
      ['a crashes during a save', "a's proposal 1.1", 'chosen 2.0'],
      ['a crashes during a save', 'write-a2 acknowledged', 'chosen 2.1'],
    ],
  },
  'a keeper crashes between a drop and an election': {
    members: 'ab',
    keepers: 'abc',
    slowDisks: 'c',
    events: { a: ['loses b'], b: ['is promoted'], c: ['restarts with its data'] },
    reaches: [
      ['c crashes during a save', 'chosen 1.1'],
      ['c crashes during a save', "a's proposal 1.1", 'chosen 2.0(leader b'],
    ],
  },
  'one of two keepers has a proposal alone': {
    members: 'ab',
    keepers: 'ab',
    slowDisks: 'ab',
    dead: 'c',
    events: { a: ['loses b', 'takes a write'], b: ['is promoted'] },
    reaches: [
      ["a's answer: term 2 promised to b, accepted 1.1", 'chosen 2.0(leader b'],
      ['write-a2 acknowledged under 1.1'],
    ],
  },
  'a keeper is replaced and a member is dropped': {
    members: 'ab',
    keepers: 'abx',
    events: { a: ['finds new keepers', 'loses b', 'takes a write'] },
    reaches: [
      [
        'chosen 1.1(leader a, members a b, keepers a b c after a b x)',
        'write-a3 acknowledged under 1.3(leader a, members a, keepers a b c)',
      ],
    ],
  },
  'two leaders drop each other': {
    members: 'ab',
    keepers: 'abc',
    events: { a: ['loses b'], b: ['loses a', 'is promoted', 'takes a write'] },
    reaches: [
      [
        "a's proposal 1.1(leader a, members a,",
        'chosen 2.1(leader b, members b,',
        'a holds a stale read',
      ],
      ["b's bid for term 2", 'chosen 1.1'],
    ],
  },
  'one leader changes the keepers while another drops it': {
    proposesAtOnce: true,
    members: 'ab',
    keepers: 'ab',
    dead: 'c',
    events: { a: ['finds new keepers'], b: ['loses a', 'is promoted'] },
    reaches: [
      [
        "a's proposal 1.1(leader a, members a b, keepers a b c after a b)",
        'chosen 2.1(leader b, members b, keepers a b)',
      ],
      ['chosen 2.1(leader b, members a b, keepers a b c after a b)'],
    ],
  },
  'the only keeper crashes while it adds two others': {
    proposesAtOnce: true,
    members: 'a',
    keepers: 'a',
    slowDisks: 'a',
    events: { a: ['finds new keepers', 'restarts with its data'] },
    reaches: [
      ['a crashes during a save', "a's proposal 1.1", 'chosen 2.0'],
      ['chosen 2.1(leader a, members a, keepers a b c after a)'],
    ],
  },
  'a member takes over from a leader with a lease': {
    members: 'ab',
    keepers: 'abc',
    events: {
      a: ['asks for a lease', 'outlasts its lease'],
      b: ['loses a', 'is promoted', 'takes a write'],
    },
    reaches: [['with a grant', 'write-b3 acknowledged', 'a holds a stale read']],
  },
  'a member restarts during a lease': {
    members: 'ab',
    keepers: 'ab',
    dead: 'c',
    events: {
      a: ['asks for a lease', 'takes a write', 'outlasts its lease'],
      b: ['restarts with its data', 'is promoted'],
    },
    reaches: [['a reads by its lease', 'chosen 2.0(leader b']],
  },
  'one of two members grants a lease': {
    members: 'abc',
    keepers: 'abc',
    events: { a: ['asks for a lease'], b: ['loses a', 'loses c', 'is promoted', 'takes a write'] },
    reaches: [["c's ack of offset 1 in term 1, with a grant", 'write-b4 acknowledged']],
  },
} as const satisfies Record<string, Scenario>;
