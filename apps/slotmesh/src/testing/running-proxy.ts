// The proxy of a cluster inside the process of a test.

import type { MemoryCluster } from '@slotmesh/memory-host';
import { connectorOf, type StreamConnector } from '../in-process/connector.ts';
import type { ProxyOptions, TestProxy } from './api.ts';
import type { Clockwork } from './clockwork.ts';
import { Endpoint } from './endpoint.ts';
import type { Gateway } from './gateway.ts';

/** The network has no delay yet, so the proxy learns the slots and the commands of the nodes in this time. */
const LEARNING_MS = 10;

export interface RunningProxyParts {
  readonly servers: MemoryCluster;
  readonly clockwork: Clockwork;
  readonly gateway: Gateway;
  /** The nodes' `requirepass`; '' = none. */
  readonly nodePassword: string;
  readonly options: ProxyOptions;
  readonly log: (line: string) => void;
}

export class RunningProxy extends Endpoint implements TestProxy {
  readonly Connector: StreamConnector;

  constructor({ servers, clockwork, gateway, nodePassword, options, log }: RunningProxyParts) {
    const settings = { password: nodePassword, nodePassword, ...options };
    const machine = servers.startProxy({
      port: gateway.port,
      settings,
      log: (line) => log(`${gateway.port}: ${line}`),
    });
    servers.advance(LEARNING_MS);
    // With `passLogin` the nodes check the password, and one without `requirepass` accepts any.
    const password = settings.passLogin ? nodePassword || 'any' : settings.password;
    super({ servers, clockwork, gateway, password }, machine);
    this.Connector = connectorOf(() => this.connect());
  }
}
