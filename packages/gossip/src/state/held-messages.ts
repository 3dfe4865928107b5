// Messages that arrive on a link before the link is proven (link-proof.ts). A FAIL, a vote or a
// PUBLISH is sent only once, so it must not be lost. Strangers can fill this store, so it is small.

import type { BusMessage } from '@slotmesh/cluster-bus';
import type { LinkId } from '@slotmesh/topology';
import { HELD_BYTES_MAX, HELD_PER_LINK_MAX } from './limits.ts';

/** Approximate size of a message without its payload. */
const MESSAGE_BYTES = 2500;

const NOTHING: readonly BusMessage[] = [];

export class HeldMessages {
  readonly #byLink = new Map<LinkId, BusMessage[]>();
  #bytes = 0;

  /** Returns false if there is no room. */
  add(link: LinkId, message: BusMessage): boolean {
    const size = sizeOf(message);
    const held = this.#byLink.get(link);
    if (this.#bytes + size > HELD_BYTES_MAX) return false;
    if (held !== undefined && held.length >= HELD_PER_LINK_MAX) return false;
    this.#bytes += size;
    if (held === undefined) this.#byLink.set(link, [message]);
    else held.push(message);
    return true;
  }

  /** Removes and returns the messages of a link, in their order. */
  take(link: LinkId): readonly BusMessage[] {
    if (this.#byLink.size === 0) return NOTHING;
    const held = this.#byLink.get(link);
    if (held === undefined) return NOTHING;
    this.#byLink.delete(link);
    for (const message of held) this.#bytes -= sizeOf(message);
    return held;
  }

  /** The links with messages in the name of `sender`. */
  linksOf(sender: string): LinkId[] {
    const links: LinkId[] = [];
    for (const [link, [first]] of this.#byLink) {
      if (first.header?.sender === sender) links.push(link);
    }
    return links;
  }
}

function sizeOf(message: BusMessage): number {
  switch (message.kind) {
    case 'publish':
    case 'publishShard':
      return MESSAGE_BYTES + message.channel.length + message.message.length;
    case 'module':
      return MESSAGE_BYTES + message.payload.length;
    case 'unknown':
      return MESSAGE_BYTES + message.body.length;
    default:
      return MESSAGE_BYTES;
  }
}
