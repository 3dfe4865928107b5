// A plugin for rolldown that rewrites the classes of our packages, so that V8 compiles them to less machine code. Commands take about 6 % less time.
//
// - Private members (`#name`) become properties. V8 checks the class of the receiver at each call of a private method, and the longer bytecode
//   uses up its budget for inlining. TypeScript has checked the privacy already.
// - A field that the constructor assigns loses its declaration. The declaration stores `undefined` first. After that V8 cannot rely on the type of
//   the field, and checks it at each use.
// - A field for a point in time (`expireAtMs`) first gets a fraction. V8 would store its initial 0 or -1 as a small integer. The first real time
//   would then change the layout of the class, and discard all machine code that uses the class.
// - A field that starts with a literal gets it twice. V8 takes a field for constant until its first change, and then discards all machine code
//   that reads it. The first client that leaves, or the first rewrite, would cost a warm server a third of a second of compiling.
//
// Only bundles are rewritten: the programs and `slotmesh/testing`. The modules of the packages keep their private members.

import { fileURLToPath } from 'node:url';
import { parseAst } from 'rolldown/parseAst';

const PACKAGES = fileURLToPath(new URL('../../packages/', import.meta.url));

/** @typedef {{ node: { start: number, end: number }, text: string }} Edit */

/** @returns {import('rolldown').Plugin} */
export function plainFields() {
  return {
    name: 'plain-fields',
    transform: (code, path) => (path.startsWith(PACKAGES) ? withPlainFields(code) : null),
  };
}

/**
 * Rewrites the classes of a module. The member `#size` becomes `$size`, or `Tree$size` where it must differ from that of another class:
 * in a subclass, and in a class that recognizes its instances with `in`.
 * @param {string} code
 * @returns {string}
 */
export function withPlainFields(code) {
  if (!/\bclass\b/.test(code)) return code;
  /** @type {Edit[]} */
  const edits = [];
  collectEdits(parseAst(code), new Map(), edits);
  edits.sort((a, b) => a.node.start - b.node.start);
  let result = '';
  let at = 0;
  for (const { node, text } of edits) {
    result += code.slice(at, node.start) + text;
    at = node.end;
  }
  return result + code.slice(at);
}

/**
 * @param {any} node a part of the syntax tree
 * @param {ReadonlyMap<string, string>} names the new name of each private member that is in scope
 * @param {Edit[]} edits receives the result
 */
function collectEdits(node, names, edits) {
  if (node === null || typeof node !== 'object') return;
  if (node.type === 'PrivateIdentifier') edits.push({ node, text: `${names.get(node.name)}` });
  else if (node.operator === 'in' && node.left.type === 'PrivateIdentifier') {
    edits.push({ node: node.left, text: `'${names.get(node.left.name)}'` });
    collectEdits(node.right, names, edits);
  } else if (node.body?.type === 'ClassBody') {
    collectEdits(node.superClass, names, edits);
    const members = node.body.body;
    const mustDiffer = Boolean(node.superClass) || hasBrandCheck(members);
    const prefix = mustDiffer ? (node.id?.name ?? `class${node.start}`) : '';
    const inner = new Map(names);
    for (const { key } of members) {
      if (key?.type === 'PrivateIdentifier') inner.set(key.name, `${prefix}$${key.name}`);
    }
    for (const member of members) {
      if (isRedundant(member, members)) edits.push({ node: member, text: '' });
      else {
        edits.push(...storeBefore(member, inner));
        collectEdits(member, inner, edits);
      }
    }
  } else if (Array.isArray(node)) for (const child of node) collectEdits(child, names, edits);
  else for (const key in node) collectEdits(node[key], names, edits);
}

/**
 * Whether a part of the syntax tree contains `#name in value`.
 * @param {any} node
 * @returns {boolean}
 */
function hasBrandCheck(node) {
  if (node === null || typeof node !== 'object') return false;
  return node.left?.type === 'PrivateIdentifier' || Object.values(node).some(hasBrandCheck);
}

/**
 * Whether a member declares a field without a value, which the constructor assigns outside of any condition.
 * @param {any} member
 * @param {any[]} members all members of the class
 */
function isRedundant({ type, key, value, computed, static: isStatic }, members) {
  if (type !== 'PropertyDefinition' || value !== null || computed || isStatic) return false;
  /** @type {any[]} */
  const statements = members.find(({ kind }) => kind === 'constructor')?.value.body.body ?? [];
  return statements.some(({ expression }) => {
    if (expression?.operator !== '=' || expression.left.computed) return false;
    const { object, property } = expression.left;
    const isSameName = property?.type === key.type && property.name === key.name;
    return object?.type === 'ThisExpression' && isSameName;
  });
}

/**
 * Declares a field once more: with a fraction if it is a point in time, otherwise with its literal. The original declaration follows, and overwrites it.
 * @param {any} member
 * @param {ReadonlyMap<string, string>} names
 */
function storeBefore({ type, key, value, computed, static: isStatic, start }, names) {
  if (type !== 'PropertyDefinition' || value === null || computed || isStatic) return [];
  const name = key.type === 'PrivateIdentifier' ? names.get(key.name) : key.name;
  const literal = value.operator === '-' ? value.argument : value;
  const first = name?.endsWith('AtMs') ? '0.5' : literal?.type === 'Literal' && literal.raw;
  return name && first ? [{ node: { start, end: start }, text: `${name} = ${first}; ` }] : [];
}
