import type { Budget } from '../limits.ts';
import type { Node } from '../storage/node.ts';
import type { Name } from '../text/names.ts';
import type { Result } from './results.ts';

export interface SegmentList {
  /** Each segment is one name or one index, so there is at most one match. */
  readonly isSingular: boolean;
  readonly segments: readonly Segment[];
}

export interface Path extends SegmentList {
  /** It does not begin with `$`. Commands then reply with one result or an error, instead of a list. */
  readonly isLegacy: boolean;
  /** Redis 8.8, Redis 8.10 and our earlier releases all read it as we do. */
  readonly isPortable: boolean;
  /** What Redis 8.8 and release 0.4.0 select, if they accept the path and take an operator in it for a member. */
  readonly older: SegmentList | null;
}

/** What GET, MGET and RESP take: a path, a computation, or a text such as `$.a~` that can be read as both. */
export interface Query extends Omit<Path, 'segments'> {
  readonly segments: readonly Segment[] | null;
  /** Applies unless there are segments with a match. */
  readonly computed: Expression | null;
}

export type Selector =
  | ({ readonly kind: 'name' } & Name)
  | { readonly kind: 'index'; readonly index: number };

export type Segment =
  | Selector
  | { readonly kind: 'union'; readonly selectors: readonly Segment[] }
  | {
      readonly kind: 'slice';
      readonly from: number | null;
      readonly to: number | null;
      readonly step: number;
    }
  /** All items, or those that pass a filter. */
  | { readonly kind: 'items'; readonly filter: Filter | null }
  /** The value itself, and all values inside it. */
  | { readonly kind: 'descendants' };

export type Operator =
  | '=='
  | '!='
  | '<='
  | '>='
  | '<'
  | '>'
  | '=~'
  | 'in'
  | 'nin'
  | 'subsetof'
  | 'anyof'
  | 'noneof'
  | 'size'
  | 'sizeof'
  | 'empty';

export type ArithmeticOperator = '+' | '-' | '*' | '/' | '%';

export type Filter =
  | { readonly kind: 'and' | 'or'; readonly filters: readonly Filter[] }
  | { readonly kind: 'not'; readonly filter: Filter }
  | { readonly kind: 'exists'; readonly operand: Expression }
  /** The operand equals one of the values. */
  | { readonly kind: 'among'; readonly operand: Expression; readonly values: readonly Node[] }
  | Comparison;

export interface Comparison {
  readonly kind: 'compare';
  readonly operator: Operator;
  readonly left: Expression;
  readonly right: Expression;
}

/** A constant expression does not depend on `@`. */
export type Expression = { readonly isConstant: boolean } & (
  | { readonly kind: 'literal'; readonly value: Node }
  | ({ readonly kind: 'current' | 'root' } & SegmentList)
  | {
      readonly kind: 'call';
      readonly apply: PathFunction;
      readonly operands: readonly Expression[];
    }
  /** From left to right, with an operator between each two operands. */
  | {
      readonly kind: 'arithmetic';
      readonly operators: readonly ArithmeticOperator[];
      readonly operands: readonly Expression[];
    }
);

export type PathFunction = (operands: readonly Result[], tools: FunctionTools) => Result;

export interface FunctionTools {
  readonly budget: Budget;
  /** Whether both are strings, and the regular expression matches a part of the text, or the whole. */
  matches(text: Result, pattern: Result, isWhole: boolean): boolean;
}
