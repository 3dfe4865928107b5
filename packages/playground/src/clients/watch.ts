// The dashboard's observer, on the machine of the clients.
//
// It watches in every run, also in a test that ignores it. Its commands wake the nodes, so a run without it would be another run.

import {
  applyUpdate,
  createObserver,
  EMPTY_VIEW,
  type Observer,
  type Update,
} from '@slotmesh/observer';
import type { World } from '../world/world.ts';

/** Beyond this, one whole view replaces the updates that were not taken. */
const UPDATES_MAX = 100;
const FIRST_VIEW_MS_MAX = 1000;

export class Watch {
  readonly observer: Observer;
  #view = EMPTY_VIEW;
  #updates: Update[] = [];

  /** Lets time pass until the observer has its first figures, because a scenario begins with its time stopped. */
  constructor(world: World) {
    this.observer = createObserver({
      host: { time: world.clients, network: world },
      seeds: world.seeds,
      allowsActions: true,
    });
    this.observer.subscribe((plain) => {
      const update = withNames(plain, world);
      this.#view = applyUpdate(this.#view, update);
      if (this.#updates.push(update) > UPDATES_MAX)
        this.#updates = [{ kind: 'whole', view: this.#view }];
    });
    world.time.advanceUntil(() => this.#view.loads.length > 0, FIRST_VIEW_MS_MAX);
  }

  takeUpdates(): Update[] {
    return this.#updates.splice(0);
  }
}

/** The dashboard calls a node by its address, and the console by its letter. `A (10.0.0.1)` serves both. */
function withNames(update: Update, world: World): Update {
  if (update.kind === 'whole') return update;
  const named = (text: string): string =>
    text.replace(/[\d.]+:\d+/g, (found) => {
      const node = world.nodes.find(({ address, port }) => found === `${address}:${port}`);
      return node === undefined ? found : `${node.name} (${node.address})`;
    });
  const [replace, append] = [{ ...update.replace }, { ...update.append }];
  replace.nodes &&= replace.nodes.map((one) => ({ ...one, address: named(one.address) }));
  // The advice of a finding keeps its addresses, because they are arguments of commands.
  replace.health &&= {
    ...replace.health,
    findings: replace.health.findings.map((one) => ({ ...one, message: named(one.message) })),
  };
  append.events &&= append.events.map((one) => ({ ...one, text: named(one.text) }));
  return { ...update, replace, append };
}
