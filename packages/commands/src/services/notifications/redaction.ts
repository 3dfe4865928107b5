// Which arguments are passwords: MONITOR and SLOWLOG show them to other people.

import type { Arguments } from '@slotmesh/resp';
import { isWord } from '../../bytes/bytes.ts';

const SECRET_DIRECTIVES = [
  'REQUIREPASS',
  'MASTERAUTH',
  'MASTERUSER',
  'PRIMARYAUTH',
  'PRIMARYUSER',
  'TLS-KEY-FILE-PASS',
  'TLS-CLIENT-KEY-FILE-PASS',
  'SLOTMESH-REST-TOKEN',
  'SLOTMESH-REST-READONLY-TOKEN',
];
const ABOUT_USERS = ['acl|setuser', 'acl|getuser', 'acl|deluser'];

/** Whether argument `i` of a command of that name is not to be shown. */
export function isSecret(fullName: string, args: Arguments, i: number): boolean {
  if (fullName === 'auth') return i > 0;
  if (fullName === 'hello') return isWordAt(args, i - 1, 'AUTH') || isWordAt(args, i - 2, 'AUTH');
  if (ABOUT_USERS.includes(fullName)) return i > 1;
  if (fullName === 'migrate') return isSecretOfMigrate(args, i);
  if (fullName !== 'config|set') return false;
  return i > 2 && i % 2 === 1 && SECRET_DIRECTIVES.some((name) => isWordAt(args, i - 1, name));
}

/** MIGRATE has the credentials of the target after AUTH and AUTH2. */
function isSecretOfMigrate(args: Arguments, wanted: number): boolean {
  for (let i = 6; i < wanted && !isWord(args, i, 'KEYS'); i++) {
    const credentials = isWord(args, i, 'AUTH') ? 1 : isWord(args, i, 'AUTH2') ? 2 : 0;
    if (wanted <= i + credentials) return true;
    i += credentials;
  }
  return false;
}

function isWordAt(args: Arguments, i: number, word: string): boolean {
  return i > 0 && isWord(args, i, word);
}
