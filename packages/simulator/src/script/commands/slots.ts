// Orders whose replies take time: any command, and those that move slots to other nodes, key by key or as a whole.

import { SlotSet } from '@slotmesh/crc16-slots';
import { type AdminTask, ClusterAdmin } from '@slotmesh/operator';
import { type Reply, ReplyError } from '@slotmesh/resp';
import { nameOf as addressOf } from '../../durable-writes/tool.ts';
import { ToolProcess } from '../../durable-writes/tool-process.ts';
import { ToolWatch } from '../../durable-writes/tool-watch.ts';
import { migrate, migrateSlots, setSlot } from '../../operators/resharding.ts';
import type { ClusterWorld } from '../../world/cluster-world.ts';
import { either, flag, oneOf, phrase, several } from '../grammar.ts';
import { NODE, SLOTS, text } from '../kinds.ts';
import { nameOf } from '../names.ts';
import type { Stage } from '../stage.ts';
import { type Commands, command } from '../stage.ts';
import { transcriptLine } from '../transcript.ts';

/** Longer than SETSLOT waits for replicas, and MIGRATE for the target. */
const REPLY_MS_MAX = 3000;

/** Lets time pass until the node has answered. Returns the reply, unless it is OK. */
function order(stage: Stage, who: number, send: (take: (reply: Reply) => void) => void): string[] {
  const { world, ids } = stage;
  let answer: Reply | undefined;
  send((reply) => {
    answer = reply;
  });
  for (let ms = 0; answer === undefined && ms < REPLY_MS_MAX; ms++) world.run(1);
  const reply = answer instanceof ReplyError ? answer.message : `${answer ?? 'nothing'}`;
  return reply === 'OK' ? [] : [transcriptLine(nameOf(who), 'answers', ids.inText(reply))];
}

/** Starts `slotmesh move`, which runs while the script goes on. The transcript gets its result. */
function startMove(stage: Stage, who: number, slots: SlotSet, whom: number): void {
  const world = stage.world as ClusterWorld;
  const [from, to] = [who, whom].map((index) => addressOf(stage.node(index)));
  const admin = new ClusterAdmin({ seeds: [stage.node(who).place], keysPerMigrate: 1 });
  function* move(): AdminTask<string> {
    const { start } = yield* admin.plan({ name: 'move', from, to, slots });
    return start === null ? 'nothing to do' : (yield* start()).outcome;
  }
  const program = new ToolProcess(world, new ToolWatch(world));
  const end = (outcome: unknown): void => {
    program.end();
    stage.transcript.add('tool', who, `${outcome}`);
  };
  program.run(move(), end, end);
}

const STATE = either<(stage: Stage) => readonly string[]>(
  phrase(['stable'], () => () => ['STABLE']),
  phrase([oneOf('importing', 'migrating', 'node'), NODE], (state, other) => (stage) => {
    return [state, stage.node(other).id];
  }),
);

export const SLOT_COMMANDS: Commands = {
  send: command([NODE, several(text('WORD'))], (stage, who, words) => {
    return order(stage, who, (take) => stage.live(who).send([words], take));
  }),

  setslot: command([NODE, SLOTS, STATE], (stage, who, slots, stateOf) => {
    const node = stage.live(who);
    return slots.flatMap((slot) => {
      return order(stage, who, (take) => node.send([setSlot(slot, ...stateOf(stage))], take));
    });
  }),

  migrate: command([NODE, SLOTS, NODE, flag('nowait')], (stage, who, slots, whom, isLeft) => {
    const [from, to] = [stage.live(who), stage.node(whom)];
    return slots.flatMap((slot) => {
      return order(stage, who, (take) => {
        migrate(stage.world, from.data.keysOf(slot), from, to, take);
        if (isLeft) take('OK');
      });
    });
  }),

  toolmove: command([NODE, SLOTS, NODE], (stage, who, slots, whom) => {
    startMove(stage, who, SlotSet.from(slots), whom);
  }),

  migrateslots: command([NODE, SLOTS, NODE], (stage, who, slots, whom) => {
    const command = migrateSlots(SlotSet.from(slots), stage.node(whom));
    return order(stage, who, (take) => stage.live(who).send([command], take));
  }),
};
