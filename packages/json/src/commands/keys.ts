import {
  type Call,
  CommandError,
  type Key,
  type ValueType,
  type WritableKey,
} from '@slotmesh/extension';
import { Budget } from '../limits.ts';
import { rdbFormat } from '../rdb/format.ts';
import { Document } from '../storage/document.ts';
import { encode } from '../storage/encode.ts';
import { VERSION } from '../storage/layout.ts';
import { missingKey } from './errors.ts';

export const documentType: ValueType = { name: 'ReJSON-RL', rdb: rdbFormat };

/** The limits of work of those calls whose server does not have the default. */
export const WORK_LIMITS: WeakMap<Call, number> = new WeakMap();

export function budgetOf(call: Call): Budget {
  return new Budget(!call.isReplayed, WORK_LIMITS.get(call), call.isUpstash);
}

/** Throws RedisJSON's error, which is not WRONGTYPE, if the key has another type. */
export function hasDocument({ type }: Key): boolean {
  if (type !== null && type !== documentType.name) {
    throw new CommandError('Existing key has wrong Redis type');
  }
  return type !== null;
}

export function readDocument(key: Key, budget: Budget): Document | null {
  return hasDocument(key) ? new Document(key.read(documentType)!, budget) : null;
}

export function editDocument(key: WritableKey, budget: Budget): Document {
  return hasDocument(key) ? new Document(key.edit(documentType)!, budget) : missingKey();
}

export function storeDocument(key: WritableKey, text: Uint8Array): void {
  const stored = encode(text);
  const value = key.create(documentType, 1 + stored.length);
  value.setUint8(0, VERSION);
  value.splice(1, value.length, stored);
}
