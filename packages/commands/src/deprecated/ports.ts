// The ports as programs may implement them: a member that was added after a release is optional, and gets its default here.

import type * as cluster from '../ports/cluster-port.ts';
import type * as persistence from '../ports/persistence-port.ts';
import type * as current from '../ports/ports.ts';
import type * as replication from '../ports/replication-port.ts';

/** `Port`, with the members that have defaults made optional. */
type Lenient<Port, Defaults> = Omit<Port, keyof Defaults> &
  Partial<Pick<Port, keyof Defaults & keyof Port>>;

type AuthDefaults = Pick<current.AuthPort, 'passwordHashes' | 'randomBytes'>;
type ClusterDefaults = Pick<cluster.ClusterPort, 'isPrimaryFor' | 'linkBytes'>;
type ReplicationDefaults = Pick<replication.ReplicationPort, 'slotFollowerCount'>;
type SaveDefaults = Pick<
  persistence.PersistenceFacts,
  'savedKeys' | 'keysToSave' | 'keysLoaded' | 'keysExpiredInLoad'
>;
type ServerDefaults = Pick<
  current.ServerPort,
  | 'commandThrew'
  | 'httpRequest'
  | 'allocatorReport'
  | 'purgeMemory'
  | 'later'
  | 'scriptLogged'
  | 'clientEvicted'
>;
type FactDefaults = Pick<
  current.ServerFacts,
  | 'heapUsed'
  | 'heapHeld'
  | 'monotonicClock'
  | 'reads'
  | 'writes'
  | 'replyBufferShrinks'
  | 'replyBufferExpands'
  | 'upkeep'
  | 'replicationInputBytesPerSecond'
  | 'replicationOutputBytesPerSecond'
>;

/** The clocks that commands read. */
export interface ClockPort extends Lenient<current.ClockPort, { startUs: unknown }> {}

/** Whether clients must log in, and whether a password is right. */
export interface AuthPort extends Lenient<current.AuthPort, AuthDefaults> {}

/** What commands need of the cluster. */
export interface ClusterPort extends Lenient<cluster.ClusterPort, ClusterDefaults> {}

/** What commands need of replication. */
export interface ReplicationPort
  extends Lenient<replication.ReplicationPort, ReplicationDefaults> {}

/** The facts of saving and loading that INFO prints. */
export interface PersistenceFacts extends Lenient<persistence.PersistenceFacts, SaveDefaults> {}

/** Saves and loads the RDB file. */
export interface PersistencePort extends Omit<persistence.PersistencePort, 'facts'> {
  facts(): PersistenceFacts;
}

/** The facts of the process that INFO and HELLO print. Sizes in bytes. */
export interface ServerFacts extends Lenient<current.ServerFacts, FactDefaults> {
  /** @deprecated Ignored: commands count the memory of the keyspace. Use `heapUsed`. */
  readonly memoryUsed?: number;
  /** @deprecated Ignored, like `memoryUsed`. */
  readonly memoryPeak?: number;
  /** @deprecated Ignored, like `memoryUsed`. */
  readonly memoryAtStart?: number;
}

/** What commands need of the process: facts for INFO, and its end. */
export interface ServerPort extends Omit<Lenient<current.ServerPort, ServerDefaults>, 'facts'> {
  facts(): ServerFacts;
}

interface LenientPorts {
  readonly clock: ClockPort;
  readonly auth: AuthPort;
  readonly server: ServerPort;
  /** Null where cluster-enabled is no. */
  readonly cluster: ClusterPort | null;
  /** Null or missing: the server is a primary without replicas. */
  readonly replication?: ReplicationPort | null;
  /** Null or missing: data are kept in memory only. */
  readonly persistence?: PersistencePort | null;
}

/** Everything that commands need of their surroundings. */
export interface Ports extends Omit<current.Ports, keyof LenientPorts>, LenientPorts {}

const ignore = (): void => undefined;

const CLUSTER: ClusterDefaults = { isPrimaryFor: () => true, linkBytes: 0 };
const REPLICATION: ReplicationDefaults = { slotFollowerCount: 0 };
const SAVES: SaveDefaults = { savedKeys: 0, keysToSave: 0, keysLoaded: 0, keysExpiredInLoad: 0 };
const AUTH: AuthDefaults = {
  passwordHashes: () => [],
  randomBytes: () => {
    // `Ports.random` is predictable, so it must not make passwords.
    throw new Error('ACL GENPASS needs AuthPort.randomBytes');
  },
};
const FACTS: FactDefaults = {
  heapUsed: 0,
  heapHeld: 0,
  monotonicClock: 'unknown',
  reads: 0,
  writes: 0,
  replyBufferShrinks: 0,
  replyBufferExpands: 0,
  upkeep: {
    expiryMs: 0,
    expirySlicesCut: 0,
    compactionMs: 0,
    compactedEntries: 0,
    isCompacting: false,
  },
  replicationInputBytesPerSecond: 0,
  replicationOutputBytesPerSecond: 0,
};

/** Returns complete ports as they are, so that they pay nothing for this. `later` is the default of `ServerPort.later`. */
export function completePorts(ports: Ports, later: (task: () => void) => void): current.Ports {
  const clock = { startUs: () => ports.clock.monotonicUs() };
  const server: ServerDefaults = {
    commandThrew: ({ command, error }) => ports.debug.log(`${command} has thrown: ${error}`),
    httpRequest: ignore,
    allocatorReport: () => '',
    purgeMemory: ignore,
    later,
    scriptLogged: (_, text) => ports.debug.log(text),
    clientEvicted: ignore,
  };
  const defaults = { clock, server, auth: AUTH, cluster: CLUSTER, replication: REPLICATION };
  const isComplete = Object.entries(defaults).every(([name, members]) => {
    const port = ports[name as keyof typeof defaults];
    return !port || Object.keys(members).every((member) => member in port);
  });
  if (isComplete) return ports as current.Ports;

  // A program may set its cluster port after it has made the processor, so each port is looked up when it is used.
  const facts = () => overlay(ports.server.facts(), FACTS);
  const saves = () => overlay(ports.persistence!.facts(), SAVES);
  return overlay(
    ports,
    {},
    {
      clock: overlay(ports.clock, clock),
      auth: overlay(ports.auth, AUTH),
      server: overlay(ports.server, server, { facts }),
      get cluster() {
        return ports.cluster && overlay(ports.cluster, CLUSTER);
      },
      get replication() {
        return ports.replication && overlay(ports.replication, REPLICATION);
      },
      get persistence() {
        return ports.persistence && overlay(ports.persistence, {}, { facts: saves });
      },
    },
  ) as current.Ports;
}

/** A live view of `port`, with `defaults` for what it lacks and `overrides` in place of what it has. */
export function overlay<Port extends object, Defaults extends object>(
  port: Port,
  defaults: Defaults,
  overrides: object = {},
): Port & Defaults {
  return new Proxy({} as Port & Defaults, {
    get(_, name) {
      if (Object.hasOwn(overrides, name)) return Reflect.get(overrides, name);
      const value: unknown = Reflect.get(port, name);
      if (value === undefined) return Reflect.get(defaults, name);
      return typeof value === 'function' ? value.bind(port) : value;
    },
  });
}
