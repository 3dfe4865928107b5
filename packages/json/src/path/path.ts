import type { Node } from '../storage/node.ts';
import type { Name } from '../text/names.ts';

export interface Path {
  /** It does not begin with `$`. Commands then reply with one result or an error, instead of a list. */
  readonly isLegacy: boolean;
  /** Each segment is one name or one index, so there is at most one match. */
  readonly isSingular: boolean;
  readonly segments: readonly Segment[];
}

export type Selector =
  | ({ readonly kind: 'name' } & Name)
  | { readonly kind: 'index'; readonly index: number };

export type Segment =
  | Selector
  | { readonly kind: 'union'; readonly selectors: readonly Selector[] }
  | { readonly kind: 'slice'; readonly from: number; readonly to: number; readonly step: number }
  /** All items, or those that pass a filter. */
  | { readonly kind: 'items'; readonly filter: Filter | null }
  /** The value itself, and all values inside it. */
  | { readonly kind: 'descendants' };

export type Operator = '==' | '!=' | '<=' | '>=' | '<' | '>' | '=~';

export type Filter =
  | { readonly kind: 'and' | 'or'; readonly filters: readonly Filter[] }
  | { readonly kind: 'exists'; readonly operand: Operand }
  | {
      readonly kind: 'compare';
      readonly operator: Operator;
      readonly left: Operand;
      readonly right: Operand;
    };

export type Operand =
  | { readonly kind: 'literal'; readonly value: Node }
  | { readonly kind: 'current' | 'root'; readonly segments: readonly Segment[] };
