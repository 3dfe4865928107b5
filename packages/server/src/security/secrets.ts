// The file of the shared secret. Its first line protects the links that this node opens. A link of a peer may use any line.
// No error quotes the file.

import { decodeText, statementsOf } from '@slotmesh/conf-file';
import { DirectiveError } from '../config/table/directive.ts';

/** Stands for links without protection, so that a cluster gets its first secret by the steps that change one. */
export const NO_SECRET = 'none';

/** One or two entries, each a secret or {@link NO_SECRET}. */
export type Secrets = readonly string[];

export const NO_SECRETS: Secrets = [NO_SECRET];

const SECRETS_MAX = 2;
/** 128 bits, if they are hex digits. A recorded handshake lets anyone test guesses at full speed. */
const LENGTH_MIN = 32;
const LENGTH_MAX = 512;
/** Finds a placeholder such as `xxxx…`. Random text has fewer in one case of ten million. */
const DISTINCT_CHARACTERS_MIN = 8;
const ADVICE = 'Make one with: openssl rand -hex 32';

/** Throws a {@link DirectiveError}. */
export function parseSecrets(bytes: Uint8Array): Secrets {
  const secrets = new Set<string>();
  for (const { number, text } of statementsOf(decodeText(bytes))) {
    const flaw = text === NO_SECRET ? null : flawOf(text);
    if (flaw !== null) throw new DirectiveError(`the secret in line ${number} ${flaw}. ${ADVICE}`);
    if (secrets.add(text).size > SECRETS_MAX) {
      throw new DirectiveError(`it has more than ${SECRETS_MAX} secrets`);
    }
  }
  if (secrets.size === 0) throw new DirectiveError(`it has no secret. ${ADVICE}`);
  return [...secrets];
}

function flawOf(secret: string): string | null {
  if (secret.length < LENGTH_MIN) return `has fewer than ${LENGTH_MIN} characters`;
  if (secret.length > LENGTH_MAX) return `has more than ${LENGTH_MAX} characters`;
  if (/[^!-~]/.test(secret)) return 'has a space, or a character that is not printable ASCII';
  return new Set(secret).size < DISTINCT_CHARACTERS_MIN ? 'is not random' : null;
}
