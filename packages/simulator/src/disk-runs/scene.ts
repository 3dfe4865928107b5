// What the clients, the faults and the audit of a run with append-only files share.

import type { Reply } from '@slotmesh/resp';
import type { Commands, Line } from '../applications/line.ts';
import { type Connect, clientMachine } from '../applications/proxy.ts';
import { getOrAdd } from '../collections.ts';
import type { Story } from '../story.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { SimNode, World } from '../world/contract.ts';
import { Auditor } from './auditor.ts';

/** Longer than a sync hangs. A machine without power never answers. */
const REPLY_MS_MAX = 6000;
const LOOK_EVERY_MS = 20;
const SCENES = new WeakMap<World, Scene>();

/** A fault gets only the world. */
export function sceneOf(world: World): Scene {
  return getOrAdd(SCENES, world, () => new Scene(world as ClusterWorld));
}

export class Scene {
  readonly world: ClusterWorld;
  readonly auditor: Auditor;
  /** No fault strikes any more. */
  isHealed = false;
  /** A story has the single server to itself, and no fault may strike it. */
  isReserved = false;
  /** Primaries that stay down until they are replaced. */
  readonly outages: Set<SimNode> = new Set();
  /** What happens to a node after this many further system calls of its disk. The end of its process cancels that. */
  readonly traps: Map<SimNode, { left: number; readonly act: () => void }> = new Map();
  readonly connect: Connect;

  constructor(world: ClusterWorld) {
    this.world = world;
    this.auditor = new Auditor(world);
    this.connect = clientMachine(world);
  }

  /** Returns whether it has come true in time. */
  *until(isTrue: () => boolean, limitMs: number): Story<boolean> {
    const endMs = this.world.nowMs + limitMs;
    while (!isTrue() && this.world.nowMs < endMs) yield LOOK_EVERY_MS;
    return isTrue();
  }

  /** Returns no replies if the connection closes. Closes it if a reply is missing for too long. */
  *ask(line: Line, commands: Commands): Story<readonly Reply[]> {
    let answers: readonly Reply[] | null = null;
    this.world.after(REPLY_MS_MAX, () => answers ?? line.leave());
    yield (resume) =>
      line.send(commands, (replies) => {
        answers = replies;
        resume();
      });
    return answers ?? [];
  }

  /** A command of an operator. Returns undefined if there is no reply. */
  *call(node: SimNode, ...words: string[]): Story<Reply | undefined> {
    const line = this.connect(node.place);
    const [reply] = yield* this.ask(line, [words]);
    line.leave();
    this.world.note('operator', `${words.join(' ')} -> ${String(reply).slice(0, 80)}`, node);
    return reply;
  }
}
