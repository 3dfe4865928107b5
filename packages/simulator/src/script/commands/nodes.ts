// Orders of operators, and what happens to processes, clocks and disks.

import type { OperatorCommand } from '@slotmesh/cluster-core';
import { NodesConfError, parseNodesConf, toTopology } from '@slotmesh/nodes-conf';
import { type RandomDiskFaults, SOUND_DISK } from '../../disk/node-disk.ts';
import { meetCommand } from '../../operators/operator.ts';
import { NODES_FILE, type Place, type SimNode } from '../../world/contract.ts';
import type { SimulatedNode } from '../../world/simulated-node.ts';
import { flipBitIn } from '../forge.ts';
import type { Kind } from '../grammar.ts';
import { after, either, flag, meanings, oneOf, optional, phrase, ScriptError } from '../grammar.ts';
import { NODE, NODES, NUMBER, PLACE, SLOTS, TIME, text } from '../kinds.ts';
import { nameOf } from '../names.ts';
import type { Stage } from '../stage.ts';
import { type Action, type Commands, command } from '../stage.ts';
import { transcriptLine } from '../transcript.ts';

// ---- operators -------------------------------------------------------------------------------------------------------

/** Returns the replies other than OK. */
function order(stage: Stage, index: number, ...commands: readonly OperatorCommand[]): string[] {
  return commands.flatMap((one) => {
    const { text } = stage.live(index).execute(one);
    return text === 'OK' ? [] : [transcriptLine(nameOf(index), 'answers', stage.ids.inText(text))];
  });
}

/** A command that gives a node one order. */
function ordering<T>(kind: Kind<T>, make: (value: T) => OperatorCommand): Kind<Action> {
  return command([NODE, kind], (stage, who, value) => order(stage, who, make(value as T)));
}

/** A command that does the same to each of some nodes. */
function toEach(act: (node: SimNode, stage: Stage) => void): Kind<Action> {
  return command([NODES], (stage, who) => {
    for (const node of stage.nodes(who)) act(node, stage);
  });
}

export const OPERATOR_COMMANDS: Commands = {
  meet: command([NODES, NODE, optional(after('at', PLACE), null)], (stage, who, whom, given) => {
    const place = given ?? stage.node(whom).place;
    return stage.nodes(who).flatMap(({ index }) => order(stage, index, meetCommand({ place })));
  }),

  forget: command([NODE, flag('former'), NODE], (stage, who, isFormer, whom) => {
    const id = isFormer ? stage.ids.formerOf(whom) : stage.node(whom).id;
    if (id !== undefined) return order(stage, who, { kind: 'forget', id });
    throw new ScriptError('NOT_POSSIBLE', `${nameOf(whom)} has had only one id`);
  }),

  addslots: ordering(SLOTS, (slots) => ({ kind: 'addSlots', slots })),
  delslots: ordering(SLOTS, (slots) => ({ kind: 'delSlots', slots })),

  take: command([NODE, SLOTS], (stage, who, slots) => {
    const both = (['delSlots', 'addSlots'] as const).map((kind) => ({ kind, slots }));
    return order(stage, who, ...both, { kind: 'bumpEpoch' });
  }),

  setepoch: ordering(NUMBER, (epoch) => ({ kind: 'setConfigEpoch', epoch })),
  bumpepoch: command([NODE], (stage, who) => order(stage, who, { kind: 'bumpEpoch' })),
  reset: ordering(meanings({ soft: false, hard: true }), (hard) => ({ kind: 'reset', hard })),

  replicate: command([NODES, NODE], (stage, who, whom) => {
    const { id } = stage.node(whom);
    return stage.nodes(who).flatMap(({ index }) => order(stage, index, { kind: 'replicate', id }));
  }),

  detach: command([NODE], (stage, who) => order(stage, who, { kind: 'detach' })),

  failover: command([NODE, optional(oneOf('force', 'takeover'), 'graceful')], (stage, who, mode) =>
    order(stage, who, { kind: 'failover', mode }),
  ),

  settimeout: command([NODES, TIME], (stage, who, timeout) => {
    for (const node of stage.nodes(who)) node.configure({ nodeTimeoutMs: stage.ms(timeout) });
  }),

  shutdown: command([NODE, flag('failover')], (stage, who, failover) => {
    stage.live(who).shutDown(stage.dice, failover);
  }),

  bgsave: toEach((node) => node.saveData()),
  losedata: toEach((node) => node.loseDataFile()),
};

// ---- processes -------------------------------------------------------------------------------------------------------

const WHERE = optional(
  either<(stage: Stage) => Place | undefined>(
    phrase(['elsewhere'], () => (stage) => stage.world.newPlace()),
    phrase(['at', PLACE], (place) => () => place),
    phrase(['at', NODE], (other) => (stage) => stage.node(other).place),
  ),
  () => undefined,
);

/** The operation of a disk during which the power fails, and its number. */
const MOMENT = either<['write' | 'rename', number]>(
  phrase(['in', 'save', NUMBER], (count) => ['write', count]),
  phrase(['after', 'rename', NUMBER], (count) => ['rename', count]),
);

/** Nodes that are down. */
function downNodes(stage: Stage, who: readonly number[] | 'all'): readonly SimNode[] {
  const nodes = stage.nodes(who);
  const up = nodes.find(({ isUp }) => isUp);
  if (up === undefined) return nodes;
  throw new ScriptError('NOT_POSSIBLE', `${nameOf(up.index)} is up`);
}

export const PROCESS_COMMANDS: Commands = {
  kill: toEach((node, { dice }) => node.stop('killed', dice)),

  power: command([NODES, optional(MOMENT, null)], (stage, who, moment) => {
    for (const node of stage.nodes(who)) {
      const fail = (): void => node.stop('powerLost', stage.dice);
      if (moment === null) fail();
      // The next operation, a sync, takes longer.
      else stage.atOperation(node, ...moment, () => void stage.world.after(1, fail));
    }
  }),

  start: command([NODES, WHERE], (stage, who, findPlace) => {
    for (const node of downNodes(stage, who)) node.start(findPlace(stage));
  }),

  restart: command([NODES, WHERE], (stage, who, findPlace) => {
    const nodes = stage.nodes(who);
    for (const node of nodes) node.stop('killed', stage.dice);
    for (const node of nodes) node.start(findPlace(stage));
  }),

  pause: toEach((node) => node.pause()),
  resume: toEach((node) => node.resume()),

  stall: command([NODES, TIME], (stage, who, duration) => {
    for (const node of stage.up(who)) node.pause();
    stage.world.run(stage.ms(duration));
    for (const node of stage.up(who)) node.resume();
  }),

  clock: command([NODES, TIME], (stage, who, duration) => {
    for (const node of stage.nodes(who)) node.clock.wallOffsetMs += stage.ms(duration);
  }),
};

// ---- disks, and the nodes.conf on them -------------------------------------------------------------------------------

const withFaults = (faults: Partial<RandomDiskFaults>) => (node: SimNode) =>
  Object.assign(node.disk.faults, faults);

const DISK_STATE = either<(node: SimNode, stage: Stage) => void>(
  meanings<(node: SimNode) => void>({
    sound: ({ disk }) => disk.heal(),
    full: ({ disk }) => disk.fill(0),
    readonly: withFaults({ isReadOnly: true }),
    broken: withFaults({ isBroken: true }),
    lying: withFaults({ options: { ...SOUND_DISK, syncLostChance: 1 } }),
  }),
  phrase(['fails', 'sync', NUMBER], (count) => (node, stage) => {
    stage.atOperation(node, 'sync', count, () => 'EIO');
  }),
);

/** Returns the new content of a file; null: it is gone. */
type Edit = (content: Uint8Array, stage: Stage) => Uint8Array | null;

const EDIT = either<Edit>(
  phrase(['gone'], () => () => null),
  phrase(['as', NODE], (other) => (_, stage) => contentAt(stage.node(other))),
  phrase(['cut', NUMBER], (length) => (content) => content.slice(0, length)),
  phrase(['flip', NUMBER], (bit) => (content) => flipBitIn(content, bit)),
  phrase(['empty'], () => () => new Uint8Array(0)),
  // Without the checksum and the labels, which Redis does not write.
  phrase(['plain'], () => edited(/^(vars currentEpoch \d+ lastVoteEpoch \d+).*$/m, '$1')),
  phrase(['lose', text('WORD')], (start) => edited(new RegExp(`^${start}.*\\n`, 'gm'), '')),
  phrase(['replace', text('TEXT'), text('TEXT')], edited),
);

function edited(former: string | RegExp, latter: string): Edit {
  return (content) => {
    const conf = new TextDecoder().decode(content);
    if (conf.search(former) !== -1) return new TextEncoder().encode(conf.replace(former, latter));
    throw new ScriptError('NOT_POSSIBLE', `the file has no ${former}`);
  };
}

/** The file that a process would find if it started now. */
function contentAt(node: SimNode): Uint8Array {
  const bytes = node.disk.read(NODES_FILE);
  if (bytes !== null) return bytes;
  throw new ScriptError('NOT_POSSIBLE', `${nameOf(node.index)} has no file`);
}

const ACCEPTED = 'ACCEPTED';

function resultOfReading(bytes: Uint8Array): string {
  try {
    toTopology(parseNodesConf(bytes), { nowMs: 0 });
    return ACCEPTED;
  } catch (error) {
    if (error instanceof NodesConfError) return error.code;
    throw error;
  }
}

export const DISK_COMMANDS: Commands = {
  disk: command([NODES, DISK_STATE], (stage, who, set) => {
    for (const node of stage.nodes(who)) set(node, stage);
  }),

  appenddelay: command([NODES, TIME], (stage, who, time) => {
    for (const { appendFaults } of stage.nodes(who) as SimulatedNode[]) {
      appendFaults.extraDelayMs = (operation) => (operation === 'write' ? stage.ms(time) : 0);
    }
  }),

  file: command([NODE, EDIT], (stage, who, edit) => {
    const [node] = downNodes(stage, [who]);
    node.disk.files.put(NODES_FILE, edit(contentAt(node), stage));
  }),

  damage: command([NODE, 'every', oneOf('cut', 'flip')], (stage, who, damage) => {
    const bytes = contentAt(stage.node(who));
    const results = new Set<string>();
    const count = damage === 'cut' ? bytes.length : bytes.length * 8;
    for (let i = 0; i < count; i++) {
      results.add(resultOfReading(damage === 'cut' ? bytes.slice(0, i) : flipBitIn(bytes, i)));
    }
    const summary = results.has(ACCEPTED) ? 'some are accepted' : 'all are refused';
    const codes = [...results].sort().join(' ');
    return [transcriptLine(nameOf(who), 'file', `${summary}: ${codes}`)];
  }),
};
