// The ping extension with the name of a node's machine. Only slotmesh has it, and earlier releases skip it.

import type { PingExtension } from '@slotmesh/cluster-bus';

/** "sm", far above the types of Redis and Valkey. */
const TYPE = 0x736d;
const NAME = /^[\x21-\x7e]{1,255}$/;

/** The data are the name in ASCII, filled up with NULs to a multiple of 8 bytes. */
export function machineExtension(name: string): PingExtension {
  const data = new Uint8Array(8 * Math.ceil(name.length / 8));
  for (let i = 0; i < name.length; i++) data[i] = name.charCodeAt(i);
  return { kind: 'unknown', type: TYPE, data };
}

/** Null for another extension, and for a name that no node can have. */
export function machineNameIn(extension: PingExtension): string | null {
  if (extension.kind !== 'unknown' || extension.type !== TYPE) return null;
  const { data } = extension;
  let name = '';
  for (let i = 0; i < Math.min(data.length, 256) && data[i] !== 0; i++) {
    name += String.fromCharCode(data[i]);
  }
  return NAME.test(name) ? name : null;
}
