// The rules of ACL SETUSER: those for the login here, and those for permissions in selector-rules.ts.

import { latin1, splitInline } from '@slotmesh/resp';
import { latin1Bytes } from '@slotmesh/resp/internal';
import { AclError, badRule } from './errors.ts';
import { hashOf, isHash } from './passwords.ts';
import { Selector } from './selector.ts';
import {
  applySelectorRule,
  copyOfGrants,
  type Grants,
  noGrants,
  type RuleContext,
} from './selector-rules.ts';
import { lowerCase } from './text.ts';
import type { UserParts } from './user.ts';

interface Draft {
  isEnabled: boolean;
  needsNoPassword: boolean;
  skipsSanitizing: boolean;
  hashes: Set<string>;
  root: Grants;
  others: Selector[];
}

/** An error quotes this much of a rule. */
const QUOTED_RULE_MAX = 256;

function newUser(context: RuleContext): Draft {
  const flags = { isEnabled: false, needsNoPassword: false, skipsSanitizing: false };
  return { ...flags, hashes: new Set(), root: noGrants(context), others: [] };
}

/** The rules that are one fixed word. */
const WORDS = new Map<string, (context: RuleContext) => Partial<Draft>>([
  ['', () => ({})],
  ['on', () => ({ isEnabled: true })],
  ['off', () => ({ isEnabled: false })],
  ['sanitize-payload', () => ({ skipsSanitizing: false })],
  ['skip-sanitize-payload', () => ({ skipsSanitizing: true })],
  ['nopass', () => ({ needsNoPassword: true, hashes: new Set() })],
  ['resetpass', () => ({ needsNoPassword: false, hashes: new Set() })],
  ['clearselectors', () => ({ others: [] })],
  ['reset', newUser],
]);

/**
 * What the rules make of a user, or of a new one.
 * @throws AclError
 */
export function applyRules(
  base: UserParts | null,
  rules: readonly string[],
  context: RuleContext,
): UserParts {
  const draft = base === null ? newUser(context) : draftOf(base);
  for (const rule of withJoinedSelectors(rules)) {
    try {
      applyRule(draft, rule, context);
    } catch (error) {
      if (!(error instanceof AclError)) throw error;
      const { code, reason } = error;
      // A rule that begins with a sign is no mistyped password, and the cause is of little use without it.
      const cause =
        code === 'UNKNOWN_COMMAND'
          ? `Error in applying operation '${quoted(rule)}': ${reason}`
          : reason;
      throw new AclError(code, cause, `Error in ACL SETUSER modifier '${quoted(rule)}': ${reason}`);
    }
  }
  const { hashes, root, others, isEnabled, needsNoPassword, skipsSanitizing } = draft;
  return {
    isEnabled,
    needsNoPassword,
    skipsSanitizing,
    passwordHashes: [...hashes],
    selectors: [new Selector(root, context.catalog), ...others],
  };
}

function draftOf(user: UserParts): Draft {
  const { isEnabled, needsNoPassword, skipsSanitizing } = user;
  const [root, ...others] = user.selectors;
  const hashes = new Set(user.passwordHashes);
  return {
    isEnabled,
    needsNoPassword,
    skipsSanitizing,
    hashes,
    root: copyOfGrants(root.grants),
    others,
  };
}

/** A selector may come in several arguments, from one that begins with `(` to one that ends with `)`. */
function withJoinedSelectors(rules: readonly string[]): string[] {
  const joined: string[] = [];
  for (let i = 0; i < rules.length; i++) {
    const first = i;
    while (rules[first].startsWith('(') && !rules[i].endsWith(')')) {
      if (++i < rules.length) continue;
      throw badRule(`Unmatched parenthesis in acl selector starting at '${quoted(rules[first])}'.`);
    }
    joined.push(rules.slice(first, i + 1).join(' '));
  }
  return joined;
}

function applyRule(draft: Draft, rule: string, context: RuleContext): void {
  const word = WORDS.get(lowerCase(rule));
  if (word !== undefined) {
    Object.assign(draft, word(context));
  } else if (rule[0] === '>' || rule[0] === '#') {
    draft.hashes.add(hashInRule(rule));
    draft.needsNoPassword = false;
  } else if (rule[0] === '<' || rule[0] === '!') {
    if (draft.hashes.delete(hashInRule(rule))) return;
    throw badRule('The password you are trying to remove from the user does not exist');
  } else if (rule[0] === '(') {
    draft.others.push(selectorOf(rule.slice(1, -1), context));
  } else {
    applySelectorRule(draft.root, rule, context);
  }
}

function hashInRule(rule: string): string {
  const text = rule.slice(1);
  if (rule[0] === '>' || rule[0] === '<') return hashOf(text);
  if (isHash(text)) return text;
  throw badRule(
    'The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters',
  );
}

/** The rules of a selector are split and unquoted like an inline command. */
function selectorOf(text: string, context: RuleContext): Selector {
  const bytes = latin1Bytes(text);
  const ranges = splitInline(bytes);
  if (ranges === undefined) throw badRule();
  const grants = noGrants(context);
  for (let i = 0; i < ranges.length; i += 2) {
    applySelectorRule(grants, latin1(bytes, ranges[i], ranges[i + 1]), context);
  }
  return new Selector(grants, context.catalog);
}

/** A rule for an error message: it ends where a password or a hash begins. */
function quoted(rule: string): string {
  return rule.slice(0, QUOTED_RULE_MAX).replace(/(^|[\s("'])([<>#!]).*/s, '$1$2...');
}
