// Every action and value, in scenarios whose expectations are the assertions.

import { describe, expect, it } from 'vitest';
import { runScenario } from '../src/index.ts';

/** Each scenario, and a part of its transcript. */
const SCENARIOS: Record<string, readonly [string, string]> = {
  'a failover': [
    `A> SET b 1
     A> WAIT 1 0
     B> GET b
     expect reply is "MOVED 3300 $A.addr"
     remember before epoch B
     mark
     kill A
     expect A is down
     wait until B sees A fail within 2NT
     wait until all see A fail
     expect elapsed above 0.9NT
     expect message fail has about:A
     wait until D is primary
     expect messages request from D to B C is 2
     expect messages vote to D is 2
     expect config epoch D above $before
     expect log D has "election won"
     wait until all give 0-5460 to D
     start A
     wait until A follows D
     wait until cluster is healthy
     expect file A matches "^$A .*myself,slave $D"
     expect keys A is 1
     B -c> GET b
     expect redirections is MOVED`,
    'B -c> GET b\n  MOVED: slot 3300 is at D\n  "1"\n',
  ],
  'a partition under load': [
    `load 200
     wait 1s
     expect load failed is 0
     expect load acknowledged above 150
     cut A<>others
     wait until A is closed
     wait until D is open
     expect load failed above 0
     wait 2s
     expect load lost above 0
     heal
     wait until A is replica
     load 100 keys other: via proxy
     wait until cluster is healthy
     wait 1s
     mark
     wait 1s
     expect load failed is 0
     expect connections proxy D above 0
     load 0
     wait 100ms
     mark
     keep load acknowledged is 0 for 1s`,
    '✓ load acknowledged is 0 (for 1000 ms)',
  ],
  'cuts of one way and of replication, delays and resets': [
    `cutreplication A<>D
     A> SET b 1
     keep all see all ok for 1.5NT
     expect keys D is 0
     heal A<>D
     wait until keys D is 1
     remember sent offset A
     expect offset D is $sent
     cut B>C
     mark
     wait until C sees B pfail
     expect messages any from B to C is 0
     heal B>C
     wait until all see all ok
     wait until connections B C is 2
     break B<>C
     expect connections B C is 0
     wait until connections B C is 2
     delay A 100ms
     mark
     A> PING
     expect elapsed is 210
     wait until message ping from B has gossip:
     show message ping from B`,
    'sender:B',
  ],
  'several connections': [
    `A:2& BLPOP b 0
     wait 1s
     expect reply is pending
     proxy> RPUSH b x
     wait until reply of A:2 is "b x"
     B:3> SUBSCRIBE news
     C> PUBLISH news "good day"
     wait until reply of B:3 is "message news good day"
     expect messages publish from C above 0
     pause B
     B& PING
     keep reply is pending for 100ms
     resume B
     wait until reply is PONG
     A& BLPOP b 0
     hangup
     expect reply is closed
     kill C
     A> CLUSTER INFO
     retry until field cluster_slots_fail above 0
     expect field no_such_field is missing`,
    'A:2: 1) "b"',
  ],
  'a cluster from nothing': [
    `cluster primaries=0
     add
     add
     add
     expect A ignores B
     A> CLUSTER ADDSLOTSRANGE 0 16383
     meet B C A
     wait until all know all
     replicate C A
     wait until cluster is healthy
     proxy> SET b 1
     retry until reply is OK
     failover C
     wait until A follows C
     wait until cluster is healthy
     plan by slots weights B=3 limit 10
     wait until tool is done
     expect slots B is 0
     rebalance by slots
     wait until tool is done
     expect slots B is 8192
     check
     wait until tool is done
     expect report lacks CLUSTER_DOWN`,
    'Done: 8192 slots',
  ],
  migrations: [
    `cluster replicas=0
     fill 300 {b}: bytes 100
     expect keys A is 300
     load 500 keys {b}n
     wait 500ms
     move 3300 to B keys batch 5
     wait until keys B above 50
     abandon
     expect tool is failed
     wait until load asked above 0
     check
     wait until tool is done
     expect report has SLOTS_NEED_REPAIR
     fix
     wait until tool is done
     wait until all give 3300 to B
     wait 100ms
     mark
     move 3300 0-9 to C atomic
     wait until tool is done
     expect keys C is 400
     expect load asked is 0
     expect load lost is 0
     move 10-5000 to B keys
     wait 200ms
     cancel
     wait until tool is done`,
    'Cancelled: ',
  ],
  disks: [
    `cluster primaries=1 replicas=0 appendonly=yes
     A> SET k old
     wait 2s
     backup A
     A> SET k new
     restart A
     wait until A is open
     A> GET k
     expect reply is new
     kill A
     restore A
     start A
     wait until A is open
     A> GET k
     expect reply is old
     remember first id A
     A> SHUTDOWN
     wait until A is down
     erase A data
     start A
     expect keys A is 0
     expect id A is $first
     kill A
     erase A nodes.conf
     start A
     expect id A is not $first
     expect A gives 0 to nobody`,
    'A> SHUTDOWN\n  (connection closed)',
  ],
};

describe('a scenario', () => {
  it.each(Object.keys(SCENARIOS))('tells %s', (name) => {
    const [source, part] = SCENARIOS[name];
    expect(runScenario(source)).toContain(part);
  });
});
