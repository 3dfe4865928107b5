// S16. The operator grants a password and a user, revokes both, and a machine that has missed that returns with its files.
// The model is the list of what the operator has granted and revoked. `requirepass` stands for the password file.

import { ReplyError } from '@slotmesh/resp';
import { Line } from '../../applications/line.ts';
import { clientSockets } from '../../applications/proxy.ts';
import { countUp } from '../../collections.ts';
import { isolate } from '../../durable-writes/faults.ts';
import { firstFault, type Verdict } from '../../invariants/invariant.ts';
import type { Dice } from '../../random.ts';
import type { Story } from '../../story.ts';
import { passwordOf } from '../../world/directives.ts';
import type { SimulatedNode } from '../../world/simulated-node.ts';
import type { Scene } from '../scene.ts';
import { setFlag } from '../stored-settings.ts';
import { accepts, type Login } from './revocation-watch.ts';
import { configure, restart, SAVED_AFTER_MS } from './steps.ts';
import { correctClocks, disturbClocks } from './wall-clocks.ts';

/** Longer than a starting node waits for a majority. */
const ALONE_MS_MAX = 8000;

class Operator {
  /** The machines whose files the operator can edit. */
  reached: readonly SimulatedNode[];
  readonly #scene: Scene;
  readonly #dice: Dice;
  readonly #guest: Login;
  #own: Login;
  #revoked: Login[] = [];
  #hasGuest = false;
  /** The nodes whose last start had the guest's line. */
  readonly #startedWithGuest = new Set<SimulatedNode>();

  constructor(scene: Scene, dice: Dice) {
    this.#scene = scene;
    this.#dice = dice;
    this.reached = scene.pods.all;
    this.#own = { user: 'default', password: passwordOf(scene.world.options) ?? '' };
    this.#guest = { user: `guest${scene.world.nowMs}`, password: 'pw' };
  }

  /** By the runbook, or by the file and the restart of a node. */
  *changePassword(password: string, way: 'runbook' | 'restart'): Story {
    const [scene, dice, old] = [this.#scene, this.#dice, this.#own];
    const command = { name: 'config', action: 'password', password } as const;
    scene.world.note('incident', `the password becomes ${password} by the ${way}`);
    this.#revoke(old);
    this.#own = { user: 'default', password };
    if (way === 'runbook')
      yield* configure(scene, dice, { ...command, isOnly: false }, old.password);
    for (const node of this.reached) setFlag(node, 'requirepass', password);
    if (way === 'runbook') yield* configure(scene, dice, { ...command, isOnly: true }, password);
    else this.#restart(this.#anyReached());
    yield* this.obeyed();
  }

  *addGuest(): Story {
    const { user, password } = this.#guest;
    for (const node of this.reached) setFlag(node, 'user', `${user} on >${password} +ping`);
    this.#hasGuest = true;
    if (this.#dice.chance(0.5)) this.#restart(this.#anyReached());
    else yield* this.#order(['ACL', 'SETUSER', user, 'on', `>${password}`, '+ping']);
    yield* this.obeyed();
  }

  /** By command, or by the restart of a node without the line. */
  *deleteGuest(): Story {
    const node = this.reached.find((one) => this.#startedWithGuest.has(one));
    this.#revoke(this.#guest);
    this.#hasGuest = false;
    for (const one of this.reached) setFlag(one, 'user', null);
    if (node !== undefined && this.#dice.chance(0.5)) this.#restart(node);
    else yield* this.#order(['ACL', 'DELUSER', this.#guest.user]);
    yield* this.obeyed();
  }

  /** The clients and the proxy have kept the password of the founding. */
  *returnToFirstPassword(): Story {
    const password = passwordOf(this.#scene.world.options) ?? '';
    this.#scene.revocations.grant({ user: 'default', password });
    this.#revoked = this.#revoked.filter((login) => login.password !== password);
    if (this.#own.password !== password) yield* this.changePassword(password, 'runbook');
  }

  /** Waits until the running nodes accept what is granted and nothing else, and have saved that. */
  *obeyed(): Story {
    const granted = [this.#own, ...(this.#hasGuest ? [this.#guest] : [])];
    const faultAt = (node: SimulatedNode): Verdict | false => {
      if (!node.isServing) return `${node.index} is loading`;
      const lacking = granted.find((login) => !accepts(node, login));
      const kept = this.#revoked.find((login) => accepts(node, login));
      if (kept) return `${node.index} accepts the revoked login ${kept.user} ${kept.password}`;
      return !!lacking && `${node.index} refuses the login ${lacking.user} ${lacking.password}`;
    };
    const { pods } = this.#scene;
    yield this.#scene.eventually('S16', () =>
      firstFault(
        pods.active.filter(({ isUp }) => isUp),
        faultAt,
      ),
    );
    yield SAVED_AFTER_MS + 200;
  }

  #revoke(login: Login): void {
    this.#revoked.push(login);
    this.#scene.revocations.revoke(login, this.#scene.pods.all, SAVED_AFTER_MS);
  }

  #anyReached(): SimulatedNode {
    return this.#dice.pick(this.#scene.pods.active.filter((node) => this.reached.includes(node)));
  }

  #restart(node: SimulatedNode): void {
    if (this.#hasGuest) this.#startedWithGuest.add(node);
    restart(node, this.#dice);
  }

  *#order(command: string[]): Story {
    const open = clientSockets(this.#scene.world);
    let verdict: Verdict = 'no reply';
    let line: Line | null = null;
    yield this.#scene.eventually('S11', () => {
      if (verdict === null || line?.isOpen) return verdict;
      const { place } = this.#anyReached();
      line = new Line((handler) => open(place, handler));
      line.send([['AUTH', this.#own.password], command], (replies) => {
        const error = replies?.find((reply) => reply instanceof ReplyError);
        if (replies !== null) verdict = error ? `${command[1]} gets ${error.message}` : null;
        line?.leave();
      });
      return verdict;
    });
  }
}

export function* returnWithOldFiles(scene: Scene, dice: Dice): Story {
  const { world, pods, outcomes } = scene;
  const operator = new Operator(scene, dice);
  const way = () => dice.pick(['runbook', 'runbook', 'restart'] as const);
  const subjects = dice.sample(['password', 'user'] as const, dice.between(1, 2));
  const nameOf = (word: string): string => `${word}-${world.nowMs}`;
  for (const subject of subjects) {
    disturbClocks(scene, dice);
    yield* subject === 'user'
      ? operator.addGuest()
      : operator.changePassword(nameOf('second'), way());
  }
  yield scene.rest('S16');

  // The machine is down, or it runs and learns of the revocation, but nobody edits its files.
  const away = dice.pick(scene.shard);
  operator.reached = pods.all.filter((node) => node !== away);
  if (dice.chance(0.65)) away.stop(dice.pick(['killed', 'powerLost'] as const), dice);
  for (const subject of subjects) {
    disturbClocks(scene, dice);
    yield* subject === 'user'
      ? operator.deleteGuest()
      : operator.changePassword(nameOf('third'), way());
  }

  disturbClocks(scene, dice);
  if (away.isUp) yield scene.rest('S16');
  if (away.isUp && dice.chance(0.3)) pods.wipe(away);
  world.note('incident', `${away.index} returns with its old files`);
  const reconnect = dice.chance(0.25) ? isolate(world, [away]) : null;
  restart(away, dice);
  if (dice.chance(0.3)) {
    yield dice.logarithmic(1, 2000);
    restart(away, dice);
  }
  if (reconnect !== null) yield dice.logarithmic(1000, ALONE_MS_MAX);
  reconnect?.();
  yield scene.rest('S16');
  yield* operator.obeyed();
  countUp(outcomes, 'returns with old files');

  // The way out of a lock-out also works at a node whose file was outdated.
  if (dice.chance(0.3)) {
    operator.reached = [away];
    yield* operator.changePassword(nameOf('rescue'), 'restart');
    yield scene.rest('S16');
  }
  correctClocks(scene);
  operator.reached = pods.all;
  yield* operator.returnToFirstPassword();
}
