import { ReplyWriter } from '@slotmesh/resp';
import { Session } from './session.ts';

/** A session without a connection, in which the server runs commands itself. `address` is what MONITOR shows. */
export function innerSession(address: string, isPrimaryLink = false): Session {
  return new Session({
    id: 0,
    address,
    localAddress: '',
    isLocal: true,
    isUnixSocket: false,
    isTls: false,
    nowMs: 0,
    authenticated: true,
    isPrimaryLink,
    reply: new ReplyWriter(),
    transport: {
      wake: () => undefined,
      flush: () => undefined,
      close: () => undefined,
      resume: () => undefined,
      inputBytes: 0,
      outputBytes: 0,
      descriptor: -1,
    },
  });
}
