// How the observer connects to nodes.

import { TaskRunner } from '@slotmesh/operator/internal';
import type { CommandArgument } from '@slotmesh/resp';
import type { ObserverOptions } from '../api.ts';

export type { TaskRunner };
export type Command = readonly CommandArgument[];
export type Access = Pick<ObserverOptions, 'host' | 'credentials'>;

/** Operators see it in CLIENT LIST and in the slow log. */
export const CLIENT_NAME = 'slotmesh-observer';

export function newRunner({ host, credentials }: Access): TaskRunner {
  return new TaskRunner({ host, credentials, clientName: CLIENT_NAME });
}
