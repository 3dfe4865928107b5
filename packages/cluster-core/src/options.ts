// Checks the options of a cluster node.

import { FAILOVER_RULES } from '@slotmesh/failover/internal';
import { GOSSIP_RULES } from '@slotmesh/gossip/internal';
import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';
import { type ClusterOptions, clusterDefaults } from './contract.ts';

const RULES: OptionRules<ClusterOptions> = {
  ...GOSSIP_RULES,
  ...FAILOVER_RULES,
  requireFullCoverage: option.flag,
  allowReadsWhenDown: option.flag,
  allowPubsubShardWhenDown: option.flag,
  recoverySilence: option.flag,
  writableDelayMs: option.amount,
  rejoinDelayMsMin: option.amount,
  rejoinDelayMsMax: option.amount,
};

/** A copy with the defaults. @throws TypeError that names a wrong option */
export function clusterOptionsOf(given: Partial<ClusterOptions> | undefined): ClusterOptions {
  return { ...clusterDefaults, ...readOptions(RULES, given, clusterDefaults) };
}
