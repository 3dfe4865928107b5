// The coordinator's rules as one awaited call. Only this folder has promises, timers and a clock.

import { SlotSet } from '@slotmesh/crc16-slots';
import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';
import { gatherSlots } from '../coordinator/gather-slots.ts';
import type { CoordinatorOptions } from '../coordinator/limits.ts';
import type { MigrationProgress } from '../coordinator/progress.ts';
import { Run } from '../coordinator/run.ts';
import { ClientConnections } from './client-connections.ts';
import { type NodeClient, nodeClientsOf, type RedisClient } from './client-libraries.ts';

/** Settings of {@link migrateSlots}. `credentials` are the client's user and password by default. */
export interface MigrateSlotsOptions extends Omit<CoordinatorOptions, 'seeds' | 'timeLimitMs'> {
  /** One slot, ranges such as `0-99 200`, or numbers, as in an array or a `SlotSet`. They may have several owners. */
  readonly slots: number | string | Iterable<number>;
  /** The primary that receives them: its id, or `host:port` as in CLUSTER NODES. */
  readonly to: string;
  /** If it is given, the slots that still have to move must belong to this primary. With it, a step of `planRebalance` is a valid argument. */
  readonly from?: string;
  /** Ignored. A step of `planRebalance` has it. */
  readonly reason?: string;
  /** An `AbortSignal`. */
  readonly signal?: { readonly aborted: boolean; readonly reason?: unknown } | undefined;
}

/** The coordinator checks the other options. */
const RULES: OptionRules<
  Pick<MigrateSlotsOptions, 'from' | 'reason' | 'signal' | 'onProgress' | 'onNote'> & {
    timeLimitMs?: never;
  }
> = {
  from: option.matching('a node id or host:port', (value) => typeof value === 'string'),
  reason: option.matching('a text', (value) => typeof value === 'string'),
  signal: option.matching('an AbortSignal', (value) => typeof Object(value).aborted === 'boolean'),
  onProgress: option.callback,
  onNote: option.callback,
  timeLimitMs: option.matching('given as signal: AbortSignal.timeout(ms)', () => false),
};

const NAMES: Record<keyof MigrateSlotsOptions | keyof typeof RULES, unknown> = {
  ...RULES,
  ...{ slots: true, to: true, credentials: true, keyByKey: true, replaceKeys: true },
  ...{ ignoreMemory: true },
  ...{ keysPerMigrate: true, keysPerSecond: true, slotsAtOnce: true },
  ...{ patienceMs: true, replyTimeoutMs: true, migrateTimeoutMs: true },
};

/**
 * Moves slots to a primary while clients use them, and resolves when that primary has them all. It opens and closes connections of its
 * own, with the settings of `client`. After a failure or an abort, the same call continues the work.
 *
 * An abort first closes the open slots, as `MigrationCoordinator.cancel` does. So does an error that a callback throws.
 * @throws the signal's reason, a callback's error, or MigrationError; TypeError or PlanError for a wrong option
 */
export async function migrateSlots(
  client: RedisClient,
  options: MigrateSlotsOptions,
): Promise<MigrationProgress> {
  const { from, signal, onProgress, onNote } = readOptions(RULES, options);
  refuseUnknown(options ?? {}, NAMES);
  const slots = slotsOf(options?.slots);
  if (typeof options.to !== 'string') throw new TypeError('to must be a node id or host:port');
  // This checks the limits before the client is used.
  const { replyTimeoutMs } = new Run({ ...options, seeds: [] }).limits;
  if (options.credentials) {
    refuseUnknown(options.credentials, { user: true, password: true }, 'credentials.');
    if ((options.credentials.password ?? null) === null)
      throw new TypeError('credentials must have a password');
  }
  if (signal?.aborted) throw signal.reason;

  const clients = await nodeClientsOf(client, replyTimeoutMs);
  let stop: { readonly reason: unknown } | undefined;
  const cancel = (reason: unknown): void => {
    stop ??= { reason };
    run.cancel();
  };
  const report = <T>(callback: ((value: T) => void) | undefined, value: T): void => {
    (async () => callback?.(value))().catch(cancel);
  };
  const run: Run = new Run({
    ...options,
    ...(!options.credentials && credentialsOf(clients[0])),
    seeds: clients.map(({ address }) => address),
    onProgress: (progress) => report(onProgress, progress),
    onNote: (text) => report(onNote, text),
  });

  const connections = new ClientConnections(clients[0]);
  try {
    const task = gatherSlots(run, slots, options.to, from);
    for (let step = task.next(); !step.done; ) {
      const request = step.value;
      if (request.kind === 'wait') await new Promise<void>((wake) => setTimeout(wake, request.ms));
      const replies = request.kind === 'call' ? await connections.call(request.calls) : [];
      if (signal?.aborted) cancel(signal.reason);
      step = task.next({ nowMs: Math.round(performance.now()), replies });
    }
  } finally {
    connections.close();
  }
  if (stop !== undefined) throw stop.reason;
  return { ...run.meter.progress, problem: null };
}

/** An ignored option, such as `dryRun`, would move slots against the caller's will. */
function refuseUnknown(given: object, known: object, path = ''): void {
  const name = Object.keys(given).find((one) => !Object.hasOwn(known, one));
  if (name !== undefined) throw new TypeError(`The option ${path}${name} does not exist`);
}

function slotsOf(slots: MigrateSlotsOptions['slots']): SlotSet {
  try {
    // The bytes of a text would pass for numbers of slots.
    if (Object(slots).BYTES_PER_ELEMENT === 1) throw new TypeError('bytes are not slots');
    if (typeof slots === 'number') return SlotSet.from([slots]);
    if (typeof slots !== 'string') return SlotSet.from([...slots]);
    if (!/\d/.test(slots)) throw new TypeError('the text names no slot');
    return SlotSet.parse(slots);
  } catch (cause) {
    const message =
      "slots must be a slot, ranges such as '0-99', or a list of numbers from 0 to 16383";
    throw new TypeError(message, { cause });
  }
}

function credentialsOf({ login }: NodeClient): Pick<CoordinatorOptions, 'credentials'> {
  const { username: user, password } = login;
  if (user) return { credentials: { user, password: password ?? '' } };
  return password ? { credentials: { password } } : {};
}
