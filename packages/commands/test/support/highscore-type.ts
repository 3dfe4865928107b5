// The type `highscore`: the best score so far, and the player who has reached it.

import { Form, type ValueCell } from '@slotmesh/collections';
import { formatDouble } from '@slotmesh/resp';
import { copyOf } from '../../src/bytes/bytes.ts';
import { parseDouble } from '../../src/bytes/doubles.ts';
import {
  findCollectionForRead,
  findCollectionForWrite,
  storeDraft,
} from '../../src/data/collection-keys.ts';
import { type DataHandler, KeyEventClass } from '../../src/data/context.ts';
import { NOT_A_FLOAT } from '../../src/data/errors.ts';
import { collectionSize, type DataType, spareKind } from '../../src/data/registry/data-type.ts';
import { moduleFormat } from '../../src/data/registry/module-format.ts';

const KIND = spareKind(0);
/** A value has its form, the score as a double, and the player. */
const SCORE_AT = 1;
const PLAYER_AT = 9;

const viewOf = ({ bytes, start }: ValueCell) =>
  new DataView(bytes.buffer, bytes.byteOffset + start);
const scoreOf = (value: ValueCell) => viewOf(value).getFloat64(SCORE_AT);
const playerOf = ({ bytes, start, end }: ValueCell) => bytes.subarray(start + PLAYER_AT, end);

function write(value: ValueCell, score: number, player: Uint8Array): void {
  value.resize(PLAYER_AT + player.length);
  value.bytes[value.start] = Form.listpack;
  viewOf(value).setFloat64(SCORE_AT, score);
  playerOf(value).set(player);
}

/** HIGHSCORE.OFFER key score player */
const offerCommand: DataHandler = (context, args, reply) => {
  const score = parseDouble(args.buffer, args.starts[2], args.ends[2], false);
  if (score === null) return context.error(NOT_A_FLOAT);
  const found = findCollectionForWrite(context, args, 1, KIND);
  if (found === null) return;
  const value = found ? context.database.foundCell : context.collections.draft;
  if (found && score <= scoreOf(value)) return reply.integer(0);
  write(value, score, copyOf(args, 3));
  if (!found) storeDraft(context, args, 1, KIND);
  context.changed(args, 1, KeyEventClass.module, 'highscore.offer');
  reply.integer(1);
};

/** HIGHSCORE.PLAYER key */
const playerCommand: DataHandler = (context, args, reply) => {
  const found = findCollectionForRead(context, args, 1, KIND);
  if (found) reply.bulk(playerOf(context.database.foundCell));
  else if (found === false) reply.null();
};

const KEY = { kind: 'range', first: 1, last: 1, step: 1 } as const;

export const HIGHSCORE_TYPE: DataType = {
  kind: KIND,
  commands: { 'highscore.offer': offerCommand, 'highscore.player': playerCommand },
  rows: [
    {
      name: 'highscore.offer',
      arity: 4,
      flags: 'write denyoom fast',
      keys: [{ ...KEY, flags: 'RW update' }],
      since: '9.1.0',
      group: 'generic',
    },
    {
      name: 'highscore.player',
      arity: 2,
      flags: 'readonly fast',
      keys: [{ ...KEY, flags: 'RO access' }],
      since: '9.1.0',
      group: 'generic',
    },
  ],
  encoding: () => 'raw',
  size: collectionSize,
  digest: (value, digest) => digest.mixText(formatDouble(scoreOf(value))).mix(playerOf(value)),
  ...moduleFormat('highscore', {
    version: 0,
    save: (value) => [scoreOf(value), playerOf(value)],
    load([score, player, more], value) {
      const isScore = typeof score === 'number' && !Number.isNaN(score);
      if (!isScore || !(player instanceof Uint8Array) || more !== undefined) return false;
      write(value, score, player);
      return true;
    },
  }),
  *rebuild(value, out) {
    const player = playerOf(value);
    const command = out.begin('HIGHSCORE.OFFER').word(formatDouble(scoreOf(value)));
    yield command.bytes(player, 0, player.length);
  },
};
