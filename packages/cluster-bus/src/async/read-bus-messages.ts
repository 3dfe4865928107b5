// The decoder as an async iterator, for programs that read a socket or a capture.

import { option } from '@slotmesh/machine/internal';
import { BusDecoder } from '../decoder.ts';
import { BusDecodeError } from '../errors.ts';
import type { BusLimits } from '../limits.ts';
import type { BusMessage } from '../message.ts';

/**
 * Reads the messages of one link: `for await (const message of readBusMessages(socket))`.
 *
 * With `onDropped`, an invalid packet that leaves the framing intact is reported there and skipped, as the servers skip it.
 * @throws BusDecodeError for any other invalid packet, and if the stream ends inside a message
 */
export async function* readBusMessages(
  source: AsyncIterable<Uint8Array> | Iterable<Uint8Array> | Uint8Array,
  options: {
    readonly limits?: BusLimits;
    readonly onDropped?: (error: BusDecodeError) => void;
  } = {},
): AsyncGenerator<BusMessage, void, undefined> {
  option.callback(options.onDropped, 'onDropped');
  const decoder = new BusDecoder(options.limits);
  const next = (): BusMessage | undefined => {
    for (;;) {
      try {
        return decoder.next();
      } catch (error) {
        if (!(error instanceof BusDecodeError) || error.closesLink || !options.onDropped)
          throw error;
        options.onDropped(error);
      }
    }
  };
  for await (const chunk of ArrayBuffer.isView(source) ? [source] : source) {
    decoder.push(chunk);
    for (let message = next(); message !== undefined; message = next()) yield message;
  }
  if (decoder.heldBytes > 0)
    throw new BusDecodeError('BUS_BAD_LENGTH', 'the stream ends inside a message');
}
