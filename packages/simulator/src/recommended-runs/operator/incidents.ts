// The second use of the operator's tools: with old files, wrong clocks, another tool or a full memory. docs/recommended.md has the models.

import type { Dice } from '../../random.ts';
import type { Story } from '../../story.ts';
import type { Incident } from '../incident.ts';
import type { Scene } from '../scene.ts';
import { rewindWithoutRoom } from './no-room.ts';
import { returnWithOldFiles } from './old-files.ts';
import { undoSetting } from './resets.ts';
import { runTwoTools } from './two-tools.ts';
import { rewindAfterWrongClock } from './wrong-clock.ts';

/** By then the last writes of the clients have arrived. */
const QUIET_MS = 500;

/** The models know every write and every login, so the other clients stay away. */
function withoutClients(story: (scene: Scene, dice: Dice) => Story): Incident['play'] {
  return function* ({ scene, writer, clients, dice }) {
    yield* writer.stop();
    yield* clients.pause();
    clients.unsubscribe();
    yield QUIET_MS;
    yield* story(scene, dice);
  };
}

export const OPERATOR_INCIDENTS: readonly Incident[] = [
  {
    name: 'old-files',
    title: 'a password and a user are revoked, and a machine returns with files that have them',
    play: withoutClients(returnWithOldFiles),
  },
  {
    name: 'reset',
    title: 'an operator changes a setting, and then resets it or removes its flag',
    play: withoutClients(undoSetting),
  },
  {
    name: 'wrong-clock',
    title: 'wall clocks jump between the writes, and an operator rewinds to one of their times',
    needsFiles: true,
    play: withoutClients(rewindAfterWrongClock),
  },
  {
    name: 'two-tools',
    title: 'a rewind of some keys runs beside another or a restore, and one may stop halfway',
    needsFiles: true,
    play: withoutClients(runTwoTools),
  },
  {
    name: 'no-room',
    title: 'an operator rewinds keys whose room newer keys have taken',
    needsFiles: true,
    play: withoutClients(rewindWithoutRoom),
  },
];

/** Such an incident has to be the last one, because it leaves wrong times in the history. */
export function isOfOperator(name: string): boolean {
  return OPERATOR_INCIDENTS.some((one) => one.name === name);
}
