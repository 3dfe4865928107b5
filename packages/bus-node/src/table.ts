// The table with which a node starts.

import { randomBytes } from 'node:crypto';
import { parseNodesConf, toTopology } from '@slotmesh/nodes-conf';
import { Topology } from '@slotmesh/topology';
import { BusNodeError } from './errors.ts';
import type { Settings } from './options.ts';
import type { StateFile } from './state-file.ts';

export function loadTable(file: StateFile, settings: Settings, nowMs: number): Topology {
  const { announceHost: host, port } = settings;
  // The bus port is the client port too. On another port an unrelated server could answer, and a replaced primary would copy its data.
  const address = { host, port, altPort: 0, busPort: port };
  try {
    const bytes = file.read();
    if (bytes === null)
      return new Topology({ id: randomId(), shardId: randomId(), address, createdMs: nowMs });
    const topology = toTopology(parseNodesConf(bytes), { nowMs });
    topology.setAddress(topology.self, address);
    return topology;
  } catch (cause) {
    throw new BusNodeError('BAD_STATE_FILE', `Cannot use ${file.path}: ${cause}`, { cause });
  }
}

function randomId(): string {
  return randomBytes(20).toString('hex');
}
