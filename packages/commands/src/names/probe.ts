import { KeyProbe } from '@slotmesh/arena';
import type { Keyspace } from '@slotmesh/keyspace';

/** A probe for tables of names. Its key follows from the secret key of the keyspace, whose own probes are in use during commands. */
export function probeForNames({ collections: { probe } }: Keyspace): KeyProbe {
  const [low, high] = [0, 1].map((byte) => {
    probe.read(Uint8Array.of(byte), 0, 1);
    return probe.hash;
  });
  return new KeyProbe({ low, high });
}
