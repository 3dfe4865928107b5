// Which types programs pass to the packages, and which they receive. A type that is passed may not get new required members. A type that is
// received may, but its members may not widen.

import { isNode, type SyntaxNode } from '../source.ts';
import {
  child,
  children,
  type Declaration,
  type DeclarationFile,
  type Declarations,
  referenceOf,
} from './declarations.ts';

export interface Directions {
  readonly passed: ReadonlySet<Declaration>;
  readonly received: ReadonlySet<Declaration>;
}

/**
 * Follows the types of the exported `values`; each list of parameters turns the direction around. Instances of classes, and the interfaces
 * in `opaque`, come from the packages even where a program passes them on.
 */
export function findDirections(
  declarations: Declarations,
  values: readonly Declaration[],
  opaque: ReadonlySet<Declaration>,
): Directions {
  // The packages may export an implementation of an interface that is meant for programs to implement. That does not turn its methods around.
  const { passed } = follow(declarations, values, opaque, new Set());
  const hasMethods = ({ nodes }: Declaration): boolean =>
    children(child(nodes[0], 'body'), 'body').some(({ type }) => type === 'TSMethodSignature');
  return follow(declarations, values, opaque, new Set([...passed].filter(hasMethods)));
}

function follow(
  declarations: Declarations,
  values: readonly Declaration[],
  opaque: ReadonlySet<Declaration>,
  implemented: ReadonlySet<Declaration>,
): Directions {
  const passed = new Set<Declaration>();
  const received = new Set<Declaration>();
  const enter = (declaration: Declaration, isPassed: boolean): void => {
    const isOurs = opaque.has(declaration) || isClass(declaration);
    const seen = isPassed && !isOurs ? passed : received;
    if (seen.has(declaration)) return;
    seen.add(declaration);
    if (implemented.has(declaration) && seen === received) enter(declaration, true);
    else for (const node of declaration.nodes) visit(declaration.file, node, seen === passed);
  };
  const visit = (file: DeclarationFile, node: SyntaxNode, isPassed: boolean): void => {
    const named = declarations.find(file, referenceOf(node));
    if (named && (declarations.isPublic(named) || !isClass(named))) enter(named, isPassed);
    const base = declarations.find(file, child(node, 'superClass')?.name as string | undefined);
    if (base) enter(base, false);
    for (const [field, value] of Object.entries(node)) {
      const turns = field === 'params' && node.type !== 'TSTypeParameterInstantiation';
      for (const inner of [value].flat()) if (isNode(inner)) visit(file, inner, isPassed !== turns);
    }
  };
  for (const value of values) enter(value, false);
  return { passed, received };
}

function isClass({ nodes }: Declaration): boolean {
  return nodes[0].type === 'ClassDeclaration';
}
