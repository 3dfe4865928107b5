// Positions, distances and units as commands give them and as they answer.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { isWord, latin1Bytes } from '../../../bytes/bytes.ts';
import { parseDouble } from '../../../bytes/doubles.ts';
import type { DataContext } from '../../../data/context.ts';
import { NOT_A_FLOAT } from '../../../data/errors.ts';
import { LATITUDE_MAX, LONGITUDE_MAX, type Position } from './geohash.ts';

const METERS: readonly (readonly [word: string, meters: number])[] = [
  ['M', 1],
  ['KM', 1000],
  ['FT', 0.3048],
  ['MI', 1609.34],
];
/** From this size on, `toFixed` writes an exponent. */
const FIXED_MAX = 1e21;
const POSITION_DECIMALS = 17;
const DISTANCE_DECIMALS = 4;

/** The longitude and the latitude in argument `i` and the next one. Null: the client has got the error. */
export function positionAt(context: DataContext, args: Arguments, i: number): Position | null {
  const longitude = numberAt(context, args, i);
  const latitude = longitude === null ? null : numberAt(context, args, i + 1);
  if (longitude === null || latitude === null) return null;
  if (Math.abs(longitude) <= LONGITUDE_MAX && Math.abs(latitude) <= LATITUDE_MAX) {
    return { longitude, latitude };
  }
  const pair = `${fixed(longitude)},${fixed(latitude)}`;
  context.error(`ERR invalid longitude,latitude pair ${pair}`);
  return null;
}

/** The number in argument `i`. Null: the client has got the error. */
export function numberAt(
  context: DataContext,
  args: Arguments,
  i: number,
  problem: string = NOT_A_FLOAT,
): number | null {
  const value = parseDouble(args.buffer, args.starts[i], args.ends[i], context.isFromPrimary);
  if (value === null) context.error(problem);
  return value;
}

/** The meters of the unit in argument `i`. Null: the client has got the error. */
export function unitAt(context: DataContext, args: Arguments, i: number): number | null {
  for (const [word, meters] of METERS) if (isWord(args, i, word)) return meters;
  context.error('ERR unsupported unit provided. please use M, KM, FT, MI');
  return null;
}

/** As C's `%f` prints a number. */
function fixed(value: number): string {
  if (!Number.isFinite(value)) return value > 0 ? 'inf' : '-inf';
  if (Object.is(value, -0)) return '-0.000000';
  return Math.abs(value) < FIXED_MAX ? value.toFixed(6) : `${BigInt(value)}.000000`;
}

export function writeDistance(reply: ReplyWriter, distance: number): void {
  reply.text(distance.toFixed(DISTANCE_DECIMALS));
}

export function writePosition(reply: ReplyWriter, { longitude, latitude }: Position): void {
  reply.array(2);
  writeCoordinate(reply, longitude);
  writeCoordinate(reply, latitude);
}

/** More digits than other numbers have. */
function writeCoordinate(reply: ReplyWriter, value: number): void {
  const text = value.toFixed(POSITION_DECIMALS).replace(/\.?0+$/, '');
  if (reply.protocol === 3) reply.raw(latin1Bytes(`,${text}\r\n`));
  else reply.text(text);
}
