// Where the check of releases does not apply. The changelog of slotmesh tells users about each break, and what to do.

/** Subjects of one release's record that are known to be broken. */
export interface Exception {
  readonly release: string;
  readonly scope: string;
  readonly subjects: readonly string[];
}

/** Interfaces that programs pass back to the packages, but never implement. They may get required members. */
export const OPAQUE: readonly string[] = Object.entries({
  '@slotmesh/keyspace': ['Database', 'Keyspace', 'Snapshot'],
  '@slotmesh/router': ['RoutedRequest'],
  '@slotmesh/simulator': ['Connection', 'Network', 'RecordedWorld', 'SimNode', 'World', 'Ghost'],
  'slotmesh/testing': ['ServerBase', 'TestNode'],
}).flatMap(([entry, names]) => names.map((name) => `${entry} ${name}`));

/** `subjects` are separated by white space; `A.{b,c}` stands for `A.b A.c`. */
function except(release: string, name: string, subjects: string): Exception {
  const expand = (word: string): string[] => {
    const [owner, members] = word.split(/[{}]/);
    return members?.split(',').map((member) => owner + member) ?? [word];
  };
  return { release, scope: `@slotmesh/${name}`, subjects: subjects.split(/\s+/).flatMap(expand) };
}

/** Add to this list only what no adapter can keep. */
export const EXCEPTIONS: readonly Exception[] = [
  // Two releases gave one name two types. The older calls work, with a `BufferedConnection`.
  except(
    'fbea207',
    'io',
    `Connection.{limits,ending,receivedBytes,sentBytes,waitingBytes,quietMs}
    Connection.{setOutputSource,schedule,flush,checkOutput,end,destroy}
    Connection::{accepted,open} listenTcp listenUnix removeLeftovers`,
  ),
  except('fbea207', 'simulator', 'SeedOutcome.{lostWrites,strikes,commands} Failure.error'),

  // Ignoring a value other than the default was not harmless, so it is refused.
  {
    release: 'fbea207',
    scope: 'directives',
    subjects: ['socket-mark-id', 'rdma-port'],
  },

  // Only one release has each of these members, so they are optional.
  except('fbea207', 'io', 'FileSystem.list'),
  except('fbea207', 'commands', 'SessionTransport.setReading'),
  except('1ff5c707', 'commands', 'SessionTransport.resume'),

  // Times above 2^53 would be rounded as numbers.
  except(
    'fbea207',
    'keyspace',
    'Database.foundExpireAtMs DetachedValue.expireAtMs SnapshotEntry.expireAtMs',
  ),
  except(
    'fbea207',
    'rdb',
    'RdbEntry.expireAtMs RdbPendingEntry.deliveredAtMs RdbStreamConsumer.{seenAtMs,activeAtMs}',
  ),

  // The keyspace holds no objects of the JavaScript heap.
  except(
    'fbea207',
    'keyspace',
    `Database.{foundStructure,setCompact,setStructure,changing}
    DetachedValue.structure SnapshotEntry.structure`,
  ),

  // Internal state, whose types no package has exported.
  except('fbea207', 'commands', 'Session.{pushedLength,blocked,postponed,isWaiting}'),
  except('fbea207', 'topology', 'Census.{takeOut,putIn}'),

  // The two releases use different words in what the machines report.
  except('fbea207', 'cluster-core', 'ClusterNotice ClusterNotice|dataMissing.silenceMs'),
  except(
    'fbea207',
    'failover',
    'FailoverEffect FailoverEffect|tell.to FailoverInput|circle FailoverInput',
  ),
  except('fbea207', 'replication', 'SnapshotContent'),
  except('fbea207', 'gossip', 'GossipNews|circle IgnoredReason'),

  // A simulated node is a real server. `deprecated/world.ts` has these members at run time, or names their successors.
  except(
    'fbea207',
    'simulator',
    `World.{ghost,addNode,tell,struck} Simulation.world
    ClusterWorld.{hash,ghost,strikes,events,nextMs,addNode,tell,struck}
    WorldParts.{disk,watch,trace,keepsAnswers} Registry Registry.disk
    Ghost.{bannedUntilMs,answers,stalls,elections,acknowledgedWrites}
    Network.{holdReplication,releaseReplication,throttleReplication}
    SimNode.{clock,keys,route,whenRunning,setKeys,replicator,perform,whenWritable,describe}
    NodeDisk.{crashMode,replace,remove}
    Checks WorldEvents Fault Invariant.watch OperatorContext Workload.act`,
  ),
];
