// Incidents that take the proxy past its timers and bounds: docs/recommended.md.

import { ReplyError } from '@slotmesh/resp';
import { PROXIES } from '../applications/proxy.ts';
import { crash } from '../durable-writes/faults.ts';
import { pauseAll } from '../faults/processes.ts';
import { demand } from '../join-runs/rules.ts';
import { textOf } from '../judge/replies.ts';
import { play, type Story, Timers } from '../story.ts';
import type { Place } from '../world/contract.ts';
import { APPLICATION_PREFIX, tagOf } from '../world/keys.ts';
import type { Incident, IncidentParts } from './incident.ts';
import { LargeReplies } from './one-server/large-replies.ts';
import { holdCommands, loseReplies } from './one-server/link-faults.ts';
import { logIn } from './one-server/log-in.ts';
import { BLAMED } from './one-server/outages.ts';
import * as steps from './one-server/steps.ts';
import { Workers } from './one-server/workers.ts';

/** The last is longer than the life of receipts, than `repl-timeout`, and than a ban. It is rare, because virtual time costs CPU time. */
const OUTAGES_MS_MAX = [30_000, 50_000, 130_000];
/** A script of 10 seconds finishes. The clocks of the nodes differ a little. */
const SCRIPT_MS_MAX = 9700;
const BYSTANDERS = 5;

export const HARD_INCIDENTS: readonly Incident[] = [
  {
    name: 'stall',
    title: 'the primary or the network stalls, while clients time out and write again',
    play: stall,
  },
  {
    name: 'large-replies',
    title: 'replies past the bounds of the receipts are lost, often with their primary',
    play: loseLargeReplies,
  },
  {
    name: 'long-outage',
    title: 'a shard is away for up to two minutes, under blocked workers and logins',
    play: longOutage,
  },
  { name: 'slow-script', title: 'a script runs for up to ten seconds', play: slowScript },
  { name: 'endless-script', title: 'a script never ends', play: endlessScript },
];

function* stall({ scene, clients, dice }: IncidentParts): Story {
  const { world, slots } = scene;
  const timers = new Timers(world);
  const proxy = dice.pick(PROXIES);
  let first: Place | undefined;
  timers.repeat(
    () => dice.exponential(30),
    () => clients.impatient.act(slots[0], first),
  );
  yield dice.logarithmic(300, 600);
  // A proxy whose link is idle does not notice the stall, and sends the later write at once.
  if (dice.chance(0.7)) first = proxy;
  yield 200;
  const forMs = dice.logarithmic(1100, dice.pick([2000, 6000]));
  const [primary] = scene.shard;
  const kind = dice.pick(['frozen', 'frozen', 'frozen', 'paused', 'network'] as const);
  world.note('incident', `${kind} for ${Math.round(forMs)} ms`);
  if (kind === 'paused') {
    primary.send([['CLIENT', 'PAUSE', `${Math.round(forMs)}`, 'WRITE']]);
    yield forMs;
  } else {
    const resume = pauseAll(kind === 'frozen' ? [primary] : []);
    // A process that resumes reads its sockets in any order. So the commands of one proxy come last.
    const held = holdCommands(world, proxy, primary);
    yield forMs;
    if (kind === 'frozen') held.putIntoSockets();
    else held.send();
    resume();
  }
  timers.stop();
}

function* loseLargeReplies({ scene, clients, dice }: IncidentParts): Story {
  const { world } = scene;
  const [primary] = scene.shard;
  let isStriking = false;
  let isOver = false;
  let restart = (): void => undefined;
  function* strike(): Story {
    isStriking = true;
    const reset = loseReplies(world);
    yield dice.logarithmic(30, 400);
    if (dice.chance(0.7)) restart = crash(world, [primary], dice);
    reset();
    isStriking = false;
  }
  function* use(): Story {
    const replies = new LargeReplies(scene, clients.outages, `large${world.nowMs}`);
    yield* replies.play(() => play(world, strike()));
    isOver = true;
  }
  play(world, use());
  yield scene.eventually('S8', () => (isOver && !isStriking ? null : 'a large reply is missing'));
  restart();
}

function* longOutage({ scene, clients, dice }: IncidentParts): Story {
  const { world, shard } = scene;
  const workers = new Workers(scene, clients.outages);
  yield dice.logarithmic(100, 2000);
  const nodes = dice.chance(0.5) ? shard : dice.sample(shard, 2);
  const isFrozen = dice.chance(0.3);
  const forMs = Math.round(dice.logarithmic(25_000, dice.pick(OUTAGES_MS_MAX)));
  world.note('incident', `${nodes.length} nodes ${isFrozen ? 'freeze' : 'crash'} for ${forMs} ms`);
  const end = isFrozen ? pauseAll(nodes) : crash(world, nodes, dice);
  yield forMs;
  end();
  yield scene.rest();
  yield* workers.finish();
}

function* slowScript(parts: IncidentParts): Story {
  const { scene, clients, dice } = parts;
  const before = scene.watch.promotions;
  const forMs = dice.between(2000, SCRIPT_MS_MAX);
  let isOver = false;
  function* run(): Story {
    const [reply] = yield* clients.exchange((key) => steps.slowAppend(key, forMs, dice));
    const got = reply === undefined ? 'no reply' : textOf(reply);
    demand(
      'S15',
      !scene.isServed(reply ?? new ReplyError('')) && `a script of ${forMs} ms gets ${got}`,
    );
    isOver = true;
  }
  play(scene.world, run());
  yield* standBy(parts, forMs);
  yield scene.eventually('S15', () => {
    const count = scene.watch.promotions - before;
    demand('S15', count > 0 && `a script of ${forMs} ms has caused ${count} failovers`);
    return isOver ? null : 'the slow script gets no reply';
  });
}

function* endlessScript(parts: IncidentParts): Story {
  const { scene, clients, dice } = parts;
  const { world, slots } = scene;
  const before = scene.watch.promotions;
  const key = `${APPLICATION_PREFIX}endless{${tagOf(slots[0])}}`;
  const line = logIn(world, clients.outages, slots[0]);
  let reply: string | null = null;
  clients.outages.hasCulprit = true;
  line.send(steps.slowAppend(key, Number.POSITIVE_INFINITY, dice).commands, (replies) => {
    reply = replies === null ? 'a closed connection' : textOf(replies[0]);
  });
  yield* standBy(parts, SCRIPT_MS_MAX);
  yield scene.eventually('S15', () => (reply === null ? 'the endless script gets no reply' : null));
  line.leave();
  yield scene.rest('S15');
  clients.outages.hasCulprit = false;
  // A full store may refuse the script's first write.
  if (/\bOOM /.test(`${reply}`)) return;
  demand('S15', !BLAMED.test(`${reply}`) && `the endless script gets ${reply}`);
  demand('S15', scene.watch.promotions === before && 'the primary was not replaced');
  const [written] = yield* scene.insist([['EXISTS', key]]);
  demand('S15', written !== 0 && 'the write of the endless script has survived');
}

/** Other clients send tiny scripts, as rate limiters do. */
function* standBy({ scene, clients, dice }: IncidentParts, forMs: number): Story {
  yield 200;
  for (let i = 0; i < BYSTANDERS; i++) {
    play(scene.world, clients.exchange(steps.appendByScript));
    yield dice.logarithmic(1, forMs / BYSTANDERS);
  }
}
