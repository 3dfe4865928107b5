// Older names of the tables, and of types.

import type { Fault } from '../faults/fault.ts';
import type { RecordedWorld } from '../history/history.ts';
import type { Invariant } from '../invariants/invariant.ts';
import type { OperatorAction } from '../operators/operator.ts';
import type { ActorSetting } from '../options.ts';
import { REGISTRY } from '../registry.ts';
import type { Workload } from '../workloads.ts';
import type { Observer } from '../world/contract.ts';

/** @deprecated Use `REGISTRY.faults`. */
export const FAULTS: readonly Fault[] = REGISTRY.faults;
/** @deprecated Use `REGISTRY.invariants`. */
export const INVARIANTS: readonly Invariant[] = REGISTRY.invariants;
/** @deprecated Use `REGISTRY.operators`. */
export const OPERATORS: readonly OperatorAction[] = REGISTRY.operators;
/** @deprecated Use `REGISTRY.workloads`. */
export const WORKLOADS: readonly Workload[] = REGISTRY.workloads;

/** @deprecated Use `ActorSetting['options']`. */
export type FaultOptions = object;
/** @deprecated Use `ActorSetting`. */
export type FaultSetting = ActorSetting;
/** @deprecated Use `ActorSetting`. */
export type WorkloadSetting = ActorSetting;
/** @deprecated Use `RecordedWorld['history']`. */
export type Ghost = RecordedWorld['history'];
/** @deprecated Use `Observer`. */
export type WorldEvents = Observer;
