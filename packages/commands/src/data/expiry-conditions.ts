// NX, XX, GT and LT of EXPIRE and HEXPIRE.

import { type ExpiryTime, NO_EXPIRY } from '@slotmesh/keyspace';
import type { Arguments } from '@slotmesh/resp';
import { isWord, printedOf } from '../bytes/bytes.ts';

const NX = 1;
const XX = 2;
const GT = 4;
const LT = 8;

/** The conditions from argument `from` on as bits, or the error. */
export function conditionsOf(args: Arguments, from: number): number | string {
  let conditions = 0;
  for (let i = from; i < args.count; i++) {
    if (isWord(args, i, 'NX')) conditions |= NX;
    else if (isWord(args, i, 'XX')) conditions |= XX;
    else if (isWord(args, i, 'GT')) conditions |= GT;
    else if (isWord(args, i, 'LT')) conditions |= LT;
    else return `ERR Unsupported option ${printedOf(args, i)}`;
  }
  if ((conditions & NX) !== 0 && (conditions & (XX | GT | LT)) !== 0) {
    return 'ERR NX and XX, GT or LT options at the same time are not compatible';
  }
  if ((conditions & GT) !== 0 && (conditions & LT) !== 0) {
    return 'ERR GT and LT options at the same time are not compatible';
  }
  return conditions;
}

/** No expiry counts as later than every time. */
export function allows(conditions: number, current: ExpiryTime, wanted: ExpiryTime): boolean {
  if ((conditions & NX) !== 0 && current !== NO_EXPIRY) return false;
  if ((conditions & XX) !== 0 && current === NO_EXPIRY) return false;
  if ((conditions & GT) !== 0 && (current === NO_EXPIRY || wanted <= current)) return false;
  return (conditions & LT) === 0 || current === NO_EXPIRY || wanted < current;
}
