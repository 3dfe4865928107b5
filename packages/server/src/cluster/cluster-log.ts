// Hot path (per message). The cluster's part of the log: notices, and with `loglevel debug` a line for each PING, PONG and MEET.

import type { BusMessage } from '@slotmesh/cluster-bus';
import type { ClusterNotice } from '@slotmesh/cluster-core';
import type { ClusterCore } from '@slotmesh/cluster-core/internal';
import { type LinkId, NO_NODE } from '@slotmesh/topology';
import type { Config } from '../config/config.ts';
import type { Log } from '../runtime/host.ts';
import { namesIn, wordNotice } from './notices.ts';

export class ClusterLog {
  readonly #core: ClusterCore;
  readonly #log: Log;
  /** The log filters by level too, but only after the line has been built. */
  #isDebug: boolean;

  constructor(core: ClusterCore, config: Config, log: Log) {
    this.#core = core;
    this.#log = log;
    const isDebug = (): boolean => config.text('loglevel') === 'debug';
    this.#isDebug = isDebug();
    config.follow(isDebug, (value) => {
      this.#isDebug = value;
    });
  }

  notice(notice: ClusterNotice): void {
    const [level, line] = wordNotice(notice, namesIn(this.#core.topology));
    this.#log[level](line);
  }

  sending(link: LinkId, message: BusMessage): void {
    if (!this.#isDebug || !('gossip' in message)) return;
    const { topology } = this.#core;
    const node = this.#core.nodeOfLink(link);
    const name = node === NO_NODE ? '<unknown>' : namesIn(topology)(topology.idOf(node));
    this.#log.debug(`Sending ${message.kind} packet to node ${name} on link ${link}`);
  }
}
