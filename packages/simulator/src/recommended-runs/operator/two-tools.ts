// S19. Two tools bring deleted lists of one slot back at the same time. Each element names its list and its source, so the model
// of a list is the set of whole values that the tools have for it.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { RewindCommand } from '@slotmesh/operator/internal';
import { countUp } from '../../collections.ts';
import { demand } from '../../join-runs/rules.ts';
import type { Dice } from '../../random.ts';
import type { Story } from '../../story.ts';
import { APPLICATION_PREFIX } from '../../world/keys.ts';
import { AdminTool } from '../admin-tool.ts';
import { RewindTool } from '../rewind-tool.ts';
import { anyAddress, markTime } from '../rewinds.ts';
import type { Scene } from '../scene.ts';
import type { ToolProcess } from '../tool-process.ts';
import { backupOf } from './memory-backup.ts';
import { freeRoom, leaveRoom } from './room.ts';
import { keyOf, restart, rewindToFirst, write } from './steps.ts';
import { correctClocks, disturbClocks, wallMsOf } from './wall-clocks.ts';

/** More than one command of a tool carries. */
const ELEMENTS = 12_000;
const PIECE_BYTES = 8192;
/** A list takes more pieces than this. */
const PIECES_MIN = 16;

type Until = RewindCommand['until'];
type Source = 'past' | 'backup';

/** A command line of the operator, which may run several times. */
interface Job {
  readonly list: string;
  readonly source: Source;
  /** A restore with `--replace-keys` deletes the list before it writes. */
  readonly deletesFirst: boolean;
  start(until?: Until): ToolProcess;
}

function elementsOf(list: string, source: Source): string[] {
  return Array.from({ length: ELEMENTS }, (_, i) => `${list}${source[0]}${i}`);
}

class TwoTools {
  readonly #scene: Scene;
  readonly #dice: Dice;
  readonly #stem: string;
  #jobs: Job[] = [];

  constructor(scene: Scene, dice: Dice) {
    this.#scene = scene;
    this.#dice = dice;
    this.#stem = `mail${scene.world.nowMs}-`;
  }

  *play(): Story {
    const [scene, dice] = [this.#scene, this.#dice];
    yield* freeRoom(scene);
    yield* write(scene, [this.#filling('a', 'past'), this.#filling('b', 'past')]);
    const atMs = yield* markTime(scene);
    yield* write(scene, [['DEL', this.#keyOf('a'), this.#keyOf('b')]]);
    const list = dice.chance(0.3) ? 'a' : 'b';
    this.#jobs = [
      this.#rewind('a', atMs),
      dice.chance(0.5) ? this.#rewind(list, atMs) : this.#restore(list, atMs),
    ];
    const { tools, halfwayMs } = yield* this.#runTogether();
    yield* this.#judgeLists(this.#jobs.filter((_, i) => tools[i].ending === 'done'));
    for (const [i, job] of this.#jobs.entries()) {
      countUp(scene.outcomes, `tools beside another: ${tools[i].ending}`);
      if (tools[i].ending === 'done') continue;
      let again = job.start();
      yield* again.ended(scene);
      // A clock has shown the time again.
      while (again instanceof RewindTool && again.choices.length > 0) {
        again = job.start(again.choices[0]);
        yield* again.ended(scene);
      }
      demand('S19', again.ending !== 'done' && `a second run ends with: ${again.text}`);
    }
    yield* this.#judgeLists(this.#jobs);
    if (this.#jobs[1].source === 'backup') yield* this.#judgeSmallKeys();
    yield* this.#judgeOwnKeys('all tools have succeeded');
    correctClocks(scene);
    if (halfwayMs === null) return;

    const scope = dice.pick([{ missingOnly: true }, { match: '*' }, {}]);
    const { ending, text } = yield* rewindToFirst(scene, dice, {
      until: { atMs: halfwayMs },
      ...scope,
    });
    demand('S19', ending !== 'done' && `a rewind to the time of the tools ends with: ${text}`);
    yield* this.#judgeOwnKeys('a rewind to the time of the tools');
  }

  /** Both plan, and then write over slow connections. `halfwayMs` is a time at which one has written a part of its list. */
  *#runTogether(): Story<{ tools: ToolProcess[]; halfwayMs: number | null }> {
    const [scene, dice] = [this.#scene, this.#dice];
    const [primary] = scene.shard;
    const isFull = scene.world.options.fill === 'memory' && dice.chance(0.7);
    const raiseLimit = isFull ? yield* leaveRoom(scene, dice.logarithmic(2e4, 5e5)) : null;
    const tools = this.#jobs.map((job) => job.start().askFirst());
    for (const tool of tools) yield* tool.planned(scene);
    const victim = dice.chance(0.5) ? dice.pick(tools) : null;
    let halfwayMs: number | null = null;
    let isClockRight = true;
    for (const tool of tools) {
      let piecesLeft = dice.between(PIECES_MIN / 2, PIECES_MIN);
      const sent = (): void => {
        if (--piecesLeft !== 0) return;
        if (isClockRight) halfwayMs ??= wallMsOf(primary);
        if (tool === victim) tool.kill();
      };
      tool.uplink = { pieceBytes: PIECE_BYTES, everyMs: dice.between(10, 30), sent };
      scene.world.after(dice.between(0, 100), () => tool.confirm());
    }
    yield dice.between(1, 300);
    isClockRight = !disturbClocks(scene, dice);
    const hasCrash = dice.chance(0.2);
    if (hasCrash) restart(primary, dice);
    for (const tool of tools) yield* tool.ended(scene);
    yield 200;
    yield scene.rest('S19');
    raiseLimit?.();
    const mayOverlap = this.#jobs[1].list === 'a' || this.#jobs[1].source === 'backup';
    for (const { ending, text } of tools) {
      if (ending === 'done' || ending === 'killed') continue;
      // A run takes over from another one that may write the same keys. A restore may write any key.
      const isReplaced = mayOverlap && text.includes('another run');
      const { tally } = scene.world.history;
      if (isFull && /memory/i.test(text)) tally.excuse('S20', 'shared-room');
      else if (hasCrash || isReplaced) tally.excuse('S19', 'interrupted-tool');
      else demand('S19', `a tool ends with ${ending}: ${text}`);
    }
    return { tools, halfwayMs };
  }

  #keyOf(list: string): string {
    return keyOf(this.#scene, `${this.#stem}${list}`);
  }

  #filling(list: string, source: Source): string[] {
    return ['RPUSH', this.#keyOf(list), ...elementsOf(list, source)];
  }

  #rewind(list: string, atMs: number): Job {
    const [scene, dice] = [this.#scene, this.#dice];
    const command: RewindCommand = {
      until: { atMs },
      match: `${APPLICATION_PREFIX}${this.#stem}${list}*`,
      missingOnly: dice.chance(0.5),
    };
    const start = (until = command.until) =>
      new RewindTool(scene.world, anyAddress(scene, dice), { ...command, until });
    return { list, source: 'past', deletesFirst: false, start };
  }

  #restore(list: string, atMs: number): Job {
    const [scene, dice] = [this.#scene, this.#dice];
    const folder = backupOf(
      [this.#filling(list, 'backup'), ...this.#smallKeys().map(([one]) => one)],
      atMs,
    );
    const missingOnly = dice.chance(0.5);
    const command = {
      ...({ name: 'restore', folder } as const),
      ...(missingOnly && { missingOnly, slots: SlotSet.of(scene.slots[0]) }),
    };
    const flags = { replaceKeys: !missingOnly };
    const start = () => new AdminTool(scene.world, anyAddress(scene, dice), command, flags);
    return { list, source: 'backup', deletesFirst: !missingOnly, start };
  }

  *#judgeLists(done: readonly Job[]): Story {
    for (const list of ['a', 'b']) {
      const [reply] = yield* this.#scene.insist([['LRANGE', this.#keyOf(list), '0', '-1']]);
      const elements = reply as string[];
      const jobs = this.#jobs.filter((job) => job.list === list);
      if (elements.length === 0 && !jobs.some((job) => done.includes(job))) continue;
      if (elements.length === 0 && jobs.some((job) => job.deletesFirst && !done.includes(job))) {
        this.#scene.world.history.tally.excuse('S19', 'half-replaced');
        continue;
      }
      const allowed = jobs.map(({ source }) => elementsOf(list, source).join());
      const sources = [...new Set(elements.map((element) => element.replace(/\d+/, '')))];
      demand(
        'S19',
        !allowed.includes(elements.join()) &&
          `list ${list} has ${elements.length} of ${ELEMENTS} elements, from [${sources}]`,
      );
    }
  }

  /** Small values take other commands than a long list. Each row is a write, a read, and its reply. */
  #smallKeys(): [string[], string[], string][] {
    const [hash, set] = [this.#keyOf('-hash'), this.#keyOf('-set')];
    return [
      ...['1', '2', '3'].map((text): [string[], string[], string] => {
        const key = this.#keyOf(`-${text}`);
        return [['SET', key, text], ['GET', key], text];
      }),
      [['HSET', hash, 'field', 'value'], ['HVALS', hash], 'value'],
      [['SADD', set, 'member'], ['SMEMBERS', set], 'member'],
    ];
  }

  *#judgeSmallKeys(): Story {
    const rows = this.#smallKeys();
    const replies = yield* this.#scene.insist(rows.map(([, read]) => read));
    for (const [i, [, read, wanted]] of rows.entries())
      demand('S19', `${replies[i]}` !== wanted && `after a restore, ${read} gets ${replies[i]}`);
  }

  *#judgeOwnKeys(after: string): Story {
    const [keys] = yield* this.#scene.insist([['KEYS', 'slotmesh*']]);
    demand('S19', `${keys}` !== '' && `after ${after}, the cluster has ${keys}`);
  }
}

export function runTwoTools(scene: Scene, dice: Dice): Story {
  return new TwoTools(scene, dice).play();
}
