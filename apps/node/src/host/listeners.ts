// The sockets on which a node listens: one per address of `bind` and service. CONFIG SET changes ports and
// addresses while the node runs: all of them, or none.

import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { withoutPassword } from '@slotmesh/connect';
import { ListenError, type Listener, type TcpListenOptions } from '@slotmesh/io';
import { type Config, errorText, type Log } from '@slotmesh/server';

/** Errors that are ignored for an optional address (`-` prefix): the machine lacks the address or its family. */
const MAY_BE_MISSING = new Set(['EADDRNOTAVAIL', 'EAFNOSUPPORT', 'EPROTONOSUPPORT', 'EINVAL']);

/** One address of `bind`. */
interface BindAddress {
  /** As it is configured, and as messages name it. */
  readonly text: string;
  readonly host: string;
  readonly isOptional: boolean;
}

const ANY_ADDRESS: ReadonlyMap<string, string> = new Map([
  ['*', '0.0.0.0'],
  ['::*', '::'],
]);

/** `*` and `::*` stand for every address of IPv4 and IPv6. */
function parseBindAddress(text: string): BindAddress {
  const isOptional = text.startsWith('-');
  const address = isOptional ? text.slice(1) : text;
  return { text: address, host: ANY_ADDRESS.get(address) ?? address, isOptional };
}

/** A socket to open. */
interface Place<Service> extends BindAddress {
  readonly service: Service;
}

interface OpenPlace<Service> {
  readonly place: Place<Service>;
  readonly listener: Listener;
}

/** Opens one socket. Throws a {@link ListenError}. */
type Open = (options: TcpListenOptions) => Listener;

export class Listeners<Service extends { readonly port: number }> {
  readonly #config: Config;
  readonly #log: Log;
  readonly #openSocket: Open;
  /** By host and port. */
  readonly #open = new Map<string, OpenPlace<Service>>();
  /** Addresses of the host names in `bind`, found at the start: CONFIG SET cannot wait for a name server. */
  readonly #hosts = new Map([['localhost', '127.0.0.1']]);

  constructor(config: Config, log: Log, open: Open) {
    this.#config = config;
    this.#log = log;
    this.#openSocket = open;
  }

  /** The service of each open socket. */
  get services(): Service[] {
    return [...this.#open.values()].map(({ place }) => place.service);
  }

  #addresses(): BindAddress[] {
    return this.#config.words('bind').map(parseBindAddress);
  }

  /** Resolves the host names in `bind`. An unresolved name fails when its socket is opened. */
  async resolveNames(): Promise<void> {
    for (const { host } of this.#addresses()) {
      if (isIP(host) !== 0 || this.#hosts.has(host)) continue;
      const found = await lookup(host).catch(() => null);
      if (found !== null) this.#hosts.set(host, found.address);
    }
  }

  /** See `HostNetwork.listen`. */
  listen(services: readonly Service[]): Service | null {
    const wanted = new Map<string, Place<Service>>();
    for (const service of services) {
      for (const address of this.#addresses()) {
        const host = this.#hosts.get(address.host) ?? address.host;
        wanted.set(`${host} ${service.port}`, { ...address, host, service });
      }
    }
    const missing = [...wanted].filter(([key]) => !this.#open.has(key));
    const obsolete = [...this.#open].filter(([key]) => !wanted.has(key));
    const ports = new Set(missing.map(([, { service }]) => service.port));
    // An address and "every address" cannot both be open on one port, so the former sockets of a port are closed first.
    const inTheWay = obsolete.filter(([, { place }]) => ports.has(place.service.port));
    this.#close(inTheWay);
    const opened: string[] = [];
    for (const [key, place] of missing) {
      const outcome = this.#listen(key, place);
      if (outcome === 'opened') opened.push(key);
      if (outcome !== 'failed') continue;
      this.#close([...this.#open].filter(([open]) => opened.includes(open)));
      for (const [former, { place }] of inTheWay) this.#listen(former, place);
      return place.service;
    }
    this.#close(obsolete);
    return null;
  }

  #listen(key: string, place: Place<Service>): 'opened' | 'skipped' | 'failed' {
    const { host, text, isOptional, service } = place;
    const { port } = service;
    const backlog = this.#config.number('tcp-backlog');
    try {
      this.#open.set(key, { place, listener: this.#openSocket({ host, port, backlog }) });
      return 'opened';
    } catch (error) {
      if (!(error instanceof ListenError)) throw error;
      if (isOptional && MAY_BE_MISSING.has(error.code)) return 'skipped';
      this.#log.warning(
        `Warning: Could not create server TCP listening socket ${withoutPassword(text)}:${port}: bind: ${errorText(error)}`,
      );
      return 'failed';
    }
  }

  #close(places: readonly (readonly [key: string, open: OpenPlace<Service>])[]): void {
    for (const [key, { listener }] of places) {
      listener.close();
      this.#open.delete(key);
    }
  }
}
