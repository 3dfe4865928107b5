import type { Extension } from '@slotmesh/extension';
import type { ReplyWriter } from '@slotmesh/resp';

/** The extensions as HELLO and MODULE LIST show modules. Any user may send HELLO, so paths and arguments stay empty. */
export function writeModules(reply: ReplyWriter, extensions: readonly Extension[]): void {
  reply.array(extensions.length);
  for (const { name, version = 1 } of extensions) {
    reply.map(4);
    reply.latin1('name');
    reply.latin1(name);
    reply.latin1('ver');
    reply.integer(version);
    reply.latin1('path');
    reply.latin1('');
    reply.latin1('args');
    reply.array(0);
  }
}
