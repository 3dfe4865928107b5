// The arguments of GEOSEARCH, GEOSEARCHSTORE, and the commands that they have replaced.

import type { SortedSets } from '@slotmesh/collections';
import type { Arguments } from '@slotmesh/resp';
import { integerOf, isWord, printedOf } from '../../../bytes/bytes.ts';
import type { DataContext } from '../../../data/context.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../../data/errors.ts';
import { requireWorkingMemory } from '../../../data/results/working-memory.ts';
import { numberAt, positionAt, unitAt } from './arguments.ts';
import type { Position } from './geohash.ts';
import { centerOfPolygon } from './polygon.ts';
import { positionOfMember } from './positions.ts';

/** What a vertex of a polygon takes on the JavaScript heap. */
const VERTEX_BYTES = 96;

/** What a command takes. */
export interface SearchForm {
  /** The argument with the key of the sorted set. */
  readonly source: 1 | 2;
  /** What the center is, for commands that have it behind the key, and a radius behind it. */
  readonly center: 'position' | 'member' | null;
  /** The result is stored under argument 1, under a key among the options, or not at all. */
  readonly stores: 'always' | 'option' | 'never';
}

/** Reads the arguments of one command. Each method returns false if one is wrong: the client has got the error. */
export class SearchOptions {
  /** Null if it is a member of a sorted set that does not exist. */
  center: Position | null = null;
  /** Which of these fields count depends on {@link shape}. */
  radius = 0;
  width = 0;
  height = 0;
  vertices: Position[] | null = null;
  shape: 'circle' | 'box' | 'polygon' | null = null;
  /** Meters per unit. */
  unit = 1;
  withDistance = false;
  withHash = false;
  withPosition = false;
  order: 'nearest' | 'farthest' | null = null;
  /** 0: no limit. */
  limit = 0;
  /** The members found first are enough, even if others are nearer. */
  isAny = false;
  /** The argument with the key for the result; 0: the client gets it. */
  destination = 0;
  /** Distances become the scores of the result. */
  storesDistance = false;

  readonly #context: DataContext;
  readonly #args: Arguments;
  readonly #form: SearchForm;
  readonly #sets: SortedSets | false;
  #centerKind: SearchForm['center'] = null;

  /** `sets` is false if the sorted set does not exist. */
  constructor(context: DataContext, args: Arguments, form: SearchForm, sets: SortedSets | false) {
    this.#context = context;
    this.#args = args;
    this.#form = form;
    this.#sets = sets;
  }

  read(): boolean {
    const { source, center, stores } = this.#form;
    if (stores === 'always') this.destination = 1;
    let at = source + 1;
    if (center === 'position') {
      if (!this.#readPosition(at) || !this.#readRadius(at + 2)) return false;
      at += 4;
    } else if (center === 'member') {
      if (this.#sets !== false && !(this.#readMember(at) && this.#readRadius(at + 1))) return false;
      at += 3;
    }
    while (at < this.#args.count) {
      const length = this.#readOption(at);
      if (length === 0) return false;
      at += length;
    }
    const problem = this.#problem();
    return problem === null || this.#fail(problem);
  }

  /** Reads an option. Returns the number of its arguments; 0: the client has got the error. */
  #readOption(i: number): number {
    const is = (word: string, values = 0): boolean =>
      i + values < this.#args.count && isWord(this.#args, i, word);
    if (is('WITHDIST')) this.withDistance = true;
    else if (is('WITHHASH')) this.withHash = true;
    else if (is('WITHCOORD')) this.withPosition = true;
    else if (is('ANY')) this.isAny = true;
    else if (is('ASC')) this.order = 'nearest';
    else if (is('DESC')) this.order = 'farthest';
    else if (is('COUNT', 1)) return this.#readLimit(i + 1) ? 2 : 0;
    else if (this.#form.stores === 'option' && (is('STORE', 1) || is('STOREDIST', 1))) {
      this.destination = i + 1;
      this.storesDistance = is('STOREDIST');
      return 2;
    } else if (this.#form.stores === 'always' && is('STOREDIST')) this.storesDistance = true;
    else return this.#form.center === null ? this.#readArea(i, is) : this.#refuse();
    return 1;
  }

  /** Reads an option that only newer commands have, like {@link #readOption}. */
  #readArea(i: number, is: (word: string, values: number) => boolean): number {
    if (this.shape === null && this.#centerKind === null && is('BYPOLYGON', 2))
      return this.#readPolygon(i + 1);
    if (this.shape === 'polygon')
      return is('BYPOLYGON', 2) ? this.#readPolygon(i + 1) : this.#refuse();
    if (this.#centerKind !== 'position' && is('FROMMEMBER', 1)) {
      return this.#readMember(i + 1) ? 2 : 0;
    }
    if (this.#centerKind !== 'member' && is('FROMLONLAT', 2)) {
      return this.#readPosition(i + 1) ? 3 : 0;
    }
    if (this.shape !== 'box' && is('BYRADIUS', 2)) return this.#readRadius(i + 1) ? 3 : 0;
    if (this.shape !== 'circle' && is('BYBOX', 3)) return this.#readBox(i + 1) ? 4 : 0;
    return this.#refuse();
  }

  /** Reads the number of vertices at argument `i` and the vertices, like {@link #readOption}. */
  #readPolygon(i: number): number {
    const count = integerOf(this.#args, i);
    if (count === null || count < -(2 ** 31) || count >= 2 ** 31)
      return this.#refuse('ERR invalid number of vertices');
    if (count < 3 || i + 2 * Number(count) >= this.#args.count) {
      return this.#refuse('ERR GEOSEARCH BYPOLYGON must have at least 3 vertices');
    }
    requireWorkingMemory(this.#context, Number(count) * VERTEX_BYTES);
    const vertices: Position[] = [];
    while (vertices.length < count) {
      const vertex = positionAt(this.#context, this.#args, i + 1 + 2 * vertices.length);
      if (vertex === null) return 0;
      vertices.push(vertex);
    }
    this.shape = 'polygon';
    this.vertices = vertices;
    this.center = centerOfPolygon(vertices);
    return 2 + 2 * vertices.length;
  }

  #readPosition(i: number): boolean {
    this.#centerKind = 'position';
    this.center = positionAt(this.#context, this.#args, i);
    return this.center !== null;
  }

  #readMember(i: number): boolean {
    this.#centerKind = 'member';
    if (this.#sets === false) return true;
    this.center = positionOfMember(this.#sets, this.#args, i);
    return (
      this.center !== null || this.#fail(`ERR member ${printedOf(this.#args, i)} does not exist`)
    );
  }

  #readRadius(i: number): boolean {
    const radius = numberAt(this.#context, this.#args, i, 'ERR need numeric radius');
    if (radius === null) return false;
    if (radius < 0) return this.#fail('ERR radius cannot be negative');
    this.radius = radius;
    this.shape = 'circle';
    return this.#readUnit(i + 1);
  }

  #readBox(i: number): boolean {
    const width = numberAt(this.#context, this.#args, i, 'ERR need numeric width');
    if (width === null) return false;
    const height = numberAt(this.#context, this.#args, i + 1, 'ERR need numeric height');
    if (height === null) return false;
    if (width < 0 || height < 0) return this.#fail('ERR height or width cannot be negative');
    this.width = width;
    this.height = height;
    this.shape = 'box';
    return this.#readUnit(i + 2);
  }

  #readUnit(i: number): boolean {
    const unit = unitAt(this.#context, this.#args, i);
    this.unit = unit ?? 1;
    return unit !== null;
  }

  #readLimit(i: number): boolean {
    const limit = integerOf(this.#args, i);
    if (limit === null) return this.#fail(NOT_AN_INTEGER);
    if (limit <= 0) return this.#fail('ERR COUNT must be > 0');
    this.limit = Number(limit);
    return true;
  }

  /** What is wrong with the options together. */
  #problem(): string | null {
    const { stores, center } = this.#form;
    if (this.destination > 0 && (this.withDistance || this.withHash || this.withPosition)) {
      const name = stores === 'always' ? 'GEOSEARCHSTORE' : 'STORE option in GEORADIUS';
      return `ERR ${name} is not compatible with WITHDIST, WITHHASH and WITHCOORD options`;
    }
    const missing =
      this.#centerKind === null
        ? 'FROMMEMBER or FROMLONLAT'
        : this.shape === null
          ? 'BYRADIUS, BYBOX and BYPOLYGON'
          : null;
    if (center === null && missing !== null && this.shape !== 'polygon') {
      return `ERR exactly one of ${missing} can be specified for ${printedOf(this.#args, 0)}`;
    }
    if (this.isAny && this.limit === 0) return 'ERR the ANY argument requires COUNT argument';
    return null;
  }

  #refuse(problem: string = SYNTAX_ERROR): 0 {
    this.#fail(problem);
    return 0;
  }

  #fail(problem: string): false {
    this.#context.error(problem);
    return false;
  }
}
