// Errors of scripts as the client sees them.

import { formatNumber, type LuaSite, LuaTable, type LuaValue, typeOf } from '@slotmesh/lua';
import { textBeforeZero } from './value-replies.ts';

const UNKNOWN = 'ERR unknown error';

/** The text of an error with its code. */
export function errorMessage(value: LuaValue): string {
  if (!(value instanceof LuaTable)) return `ERR ${textBeforeZero(textOf(value))}`;
  const text = value.get('err');
  if (typeof text === 'string') return textBeforeZero(text);
  return typeof text === 'number' ? formatNumber(text) : UNKNOWN;
}

/** The reply of a script that has failed. */
export function failureText(message: string, site: LuaSite | undefined): string {
  const place = site === undefined ? '' : ` script: on @${site.chunkName}:${site.line}.`;
  return message + place;
}

/** Without the addresses that Lua shows of functions and threads. */
function textOf(value: LuaValue): string {
  if (typeof value === 'number') return formatNumber(value);
  if (typeof value === 'string' || typeof value === 'boolean') return String(value);
  return typeOf(value);
}
