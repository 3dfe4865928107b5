// Hot path: a Lua number as an argument of a command, as Valkey 9 and Redis 8 write it.

import { formatDouble } from '@slotmesh/resp';

export function numberText(value: number): string {
  if (Number.isSafeInteger(value)) return String(value);
  return Number.isNaN(value) ? '-nan' : formatDouble(value);
}
