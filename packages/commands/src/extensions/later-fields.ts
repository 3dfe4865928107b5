// Reads the fields that the interface of extensions got after release 0.4.0. An extension for that release may use their names for
// members of its own. So a member that cannot have our meaning is left to the extension.

import type { Extension, ValueType } from '@slotmesh/extension';
import { VERSION_MAX } from './blob-value.ts';

/** The type as the server uses it. Its functions keep their `this`. */
export function declarationOf(type: ValueType): ValueType {
  const { name, rdb, isValid, upgrade } = type;
  const version = layoutVersionOf(type);
  // A function with one parameter cannot fill the new value, which would stay empty.
  const upgrades =
    typeof upgrade === 'function' && upgrade.length !== 1 && version > 0 && rdb === undefined;
  return {
    name,
    version,
    ...(rdb !== undefined && { rdb }),
    ...(typeof isValid === 'function' && { isValid: isValid.bind(type) }),
    ...(upgrades && { upgrade: upgrade.bind(type) }),
  };
}

export function layoutVersionOf({ version = 0 }: ValueType): number {
  return Number.isInteger(version) && version > 0 && version <= VERSION_MAX ? version : 0;
}

export function featuresOf({ features }: Extension): string[] {
  if (!Array.isArray(features)) return [];
  return features.filter((one) => typeof one === 'string' && /^[!-~]{1,64}$/.test(one));
}
