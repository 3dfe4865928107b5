// What a page draws, of a running cluster and of a recording alike. Everything here is plain data.

/** A node as it sees itself. Other nodes are given by their names. */
export interface SceneNode {
  readonly name: string;
  readonly address: string;
  readonly process: 'up' | 'paused' | 'down';
  readonly isReplica: boolean;
  readonly primary: string | null;
  /** Such as `0-5460 6000`. */
  readonly slots: string;
  readonly configEpoch: number;
  readonly isClusterOk: boolean;
  /** The nodes that it flags as pfail. */
  readonly suspected: readonly string[];
  /** The nodes that it flags as fail. */
  readonly failed: readonly string[];
  readonly keys: number;
  /** The nodes that its messages do not reach. */
  readonly cutFrom: readonly string[];
}

const FLIGHT_KINDS = {
  ping: 'ping',
  pong: 'pong',
  meet: 'meet',
  fail: 'fail',
  update: 'update',
  failoverAuthRequest: 'request',
  failoverAuthAck: 'vote',
  publish: 'publish',
  publishShard: 'publish',
} as const;

/** The messages of the bus. `request` asks for a vote. `data` is replication or migration, outside the bus. */
export type FlightKind = (typeof FLIGHT_KINDS)[keyof typeof FLIGHT_KINDS] | 'data' | 'other';

/** A message between two nodes. Times are virtual. */
export interface Flight {
  readonly kind: FlightKind;
  readonly from: string;
  readonly to: string;
  readonly sentMs: number;
  readonly takesMs: number;
}

/** A cluster at one moment. */
export interface Scene {
  /** Virtual time. */
  readonly nowMs: number;
  readonly nodes: readonly SceneNode[];
  /** The messages that have left since the scene before. */
  readonly flights: readonly Flight[];
}

/** `kind` is that of a `BusMessage`. */
export function flightKindOf(kind: string): FlightKind {
  return Object.hasOwn(FLIGHT_KINDS, kind)
    ? FLIGHT_KINDS[kind as keyof typeof FLIGHT_KINDS]
    : 'other';
}
