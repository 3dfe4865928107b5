// Decides whether a request may be answered.
//
// A browser lets every web page send requests to loopback. Two checks keep those pages out:
// - Host. A page can point its own name at 127.0.0.1 (DNS rebinding), and then counts as the same origin. Its requests carry that name.
// - Origin and Sec-Fetch-Site. Any other page's requests say that they come from elsewhere. It may only link to our page.

import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { isIP } from 'node:net';

export interface Refusal {
  readonly status: 401 | 403;
  readonly reason: string;
}

type Request = Pick<IncomingMessage, 'headers' | 'method' | 'url'>;

export function isLoopback(address: string): boolean {
  return /^(::ffff:)?127\.|^::1$/.test(address);
}

export class Guard {
  /** Null if there is no password. */
  readonly #digest: Buffer | null;
  readonly #names: ReadonlySet<string>;

  /** An empty password is none. */
  constructor(password: string, hostNames: readonly string[]) {
    this.#digest = password === '' ? null : digestOf(password);
    this.#names = new Set(['localhost', ...hostNames.map((name) => name.toLowerCase())]);
  }

  /** Null if the request may be answered. */
  refusalOf(request: Request): Refusal | null {
    if (!this.#isOurHost(request.headers.host ?? '')) {
      const reason =
        'this host name is not allowed: use an IP address, or name it with --allow-host';
      return { status: 403, reason };
    }
    if (isFromAnotherPage(request)) {
      return { status: 403, reason: 'other web pages may not use the dashboard' };
    }
    if (!this.#hasPassword(request.headers.authorization ?? '')) {
      return { status: 401, reason: 'the password is missing or wrong' };
    }
    return null;
  }

  /** The port is not checked, because a tunnel changes it. */
  #isOurHost(header: string): boolean {
    const [, ipv6, name] = /^(?:\[(.+)\]|([^:]+))(?::\d+)?$/.exec(header.toLowerCase()) ?? [];
    return isIP(ipv6 ?? name ?? '') !== 0 || this.#names.has(name);
  }

  /** Digests have one length, so the time of the comparison reveals nothing about the password. */
  #hasPassword(header: string): boolean {
    if (this.#digest === null) return true;
    const login = Buffer.from(/^Basic +(\S+)$/i.exec(header)?.[1] ?? '', 'base64').toString();
    return timingSafeEqual(digestOf(login.slice(login.indexOf(':') + 1)), this.#digest);
  }
}

function isFromAnotherPage({ headers, method, url }: Request): boolean {
  const { origin, host, 'sec-fetch-site': site = 'none' } = headers;
  // The scheme is not checked, because a reverse proxy may add TLS.
  if (origin !== undefined && origin.replace(/^https?:\/\//, '') !== host) return true;
  const isLink =
    method === 'GET' && url?.split('?')[0] === '/' && headers['sec-fetch-dest'] === 'document';
  return site !== 'none' && site !== 'same-origin' && !isLink;
}

function digestOf(password: string): Buffer {
  return createHash('sha256').update(password).digest();
}
