import type { DataHandlers } from '../../data/context.ts';
import { increxCommand } from './bounded-counters.ts';
import { delexCommand, delifeqCommand, digestCommand } from './comparisons.ts';
import {
  decrbyCommand,
  decrCommand,
  incrbyCommand,
  incrbyfloatCommand,
  incrCommand,
} from './counters.ts';
import { lcsCommand } from './lcs.ts';
import {
  appendCommand,
  getrangeCommand,
  setrangeCommand,
  strlenCommand,
  substrCommand,
} from './string-parts.ts';
import {
  getdelCommand,
  getexCommand,
  getsetCommand,
  msetexCommand,
  msetnxCommand,
  psetexCommand,
  setexCommand,
  setnxCommand,
} from './string-values.ts';
import { getCommand, mgetCommand, msetCommand, setCommand } from './strings.ts';

export const STRINGS: DataHandlers<'strings'> = {
  get: getCommand,
  set: setCommand,
  mget: mgetCommand,
  mset: msetCommand,
  setnx: setnxCommand,
  setex: setexCommand,
  psetex: psetexCommand,
  getset: getsetCommand,
  getdel: getdelCommand,
  getex: getexCommand,
  msetnx: msetnxCommand,
  msetex: msetexCommand,
  delex: delexCommand,
  delifeq: delifeqCommand,
  digest: digestCommand,
  append: appendCommand,
  strlen: strlenCommand,
  getrange: getrangeCommand,
  substr: substrCommand,
  setrange: setrangeCommand,
  lcs: lcsCommand,
  incr: incrCommand,
  decr: decrCommand,
  incrby: incrbyCommand,
  decrby: decrbyCommand,
  incrbyfloat: incrbyfloatCommand,
  increx: increxCommand,
};
