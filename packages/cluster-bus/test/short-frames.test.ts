// Short frames carry the same messages as full ones, and no bytes make their decoder fail in another way than by closing the link.

import { SlotSet } from '@slotmesh/crc16-slots';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  BusDecodeError,
  BusDecoder,
  BusEncodeError,
  type BusHeader,
  type BusMessage,
  decodeBusMessage,
  encodeBusMessage,
  MessageFlag,
  type PingExtension,
} from '../src/index.ts';
import { mayBeShort, ShortEncoder, type ShortMessage } from '../src/internal/index.ts';
import * as arbitrary from './arbitraries.ts';
import { bareHeader } from './frames.ts';
import { plain } from './plain.ts';

const FLAGS = MessageFlag.shortFrames | MessageFlag.extensionData;
const HEADER: BusHeader = {
  ...bareHeader,
  messageFlags: FLAGS,
  slots: SlotSet.fromRanges([{ start: 0, end: 5460 }]),
};
const SHARD: PingExtension[] = [{ kind: 'shardId', shardId: 'c'.repeat(40) }];

function ping(fields: Partial<BusHeader> = {}, extensions = SHARD): ShortMessage {
  return { kind: 'ping', header: { ...HEADER, ...fields }, gossip: [], extensions };
}

/** Each header differs from the one before in a few fields, so that every part is sometimes left out. */
const conversation: fc.Arbitrary<BusMessage[]> = fc
  .array(
    fc.tuple(
      arbitrary.message,
      arbitrary.header,
      fc.subarray(Object.keys(HEADER), { maxLength: 3 }),
      fc.boolean(),
    ),
    { minLength: 1, maxLength: 8 },
  )
  .map((steps) => {
    let header = HEADER;
    let extensions: readonly PingExtension[] = [];
    return steps.map(([message, other, fields, keepsExtensions]) => {
      header = {
        ...header,
        ...Object.fromEntries(fields.map((key) => [key, other[key as keyof BusHeader]])),
      };
      header = { ...header, messageFlags: header.messageFlags | FLAGS };
      if (!('extensions' in message)) return { ...message, header };
      if (!keepsExtensions) extensions = message.extensions;
      return { ...message, header, extensions };
    });
  });

function framesOf(messages: readonly BusMessage[]): Uint8Array[] {
  const encoder = new ShortEncoder();
  return messages.map((one) => (mayBeShort(one) ? encoder.encode(one) : encodeBusMessage(one)));
}

function read(bytes: Uint8Array, chunkBytes = bytes.length): BusMessage[] {
  const decoder = new BusDecoder();
  const messages: BusMessage[] = [];
  for (let at = 0; at < bytes.length; at += chunkBytes) {
    decoder.push(bytes.subarray(at, at + chunkBytes));
    for (let one = decoder.next(); one !== undefined; one = decoder.next()) messages.push(one);
  }
  return messages;
}

describe('short frames', () => {
  it('have only what has changed', () => {
    const everyOther = SlotSet.from(Array.from({ length: 8192 }, (_, i) => 2 * i));
    const messages = [
      ping(),
      ping({}, structuredClone(SHARD)),
      ping({ offset: 7 }),
      ping({ offset: 7, currentEpoch: 77 }),
      ping({ offset: 7, currentEpoch: 77, slots: everyOther }),
      ping({ offset: 7, currentEpoch: 77, slots: everyOther }, []),
    ];
    const frames = framesOf(messages);
    expect(frames.map(({ length }) => length)).toEqual([233, 16, 24, 29, 2066, 18]);
    expect(Buffer.from(frames[2]).toString('hex')).toBe(
      '52436d620000001800010001f30000000000000000000007',
    );
    expect(read(Buffer.concat(frames)).map(plain)).toEqual(messages.map(plain));
  });

  it('are read as the messages that were sent, among full frames and cut anywhere', () => {
    fc.assert(
      fc.property(conversation, fc.integer({ min: 1, max: 3000 }), (messages, chunkBytes) => {
        const bytes = Buffer.concat(framesOf(messages));
        expect(read(bytes, chunkBytes).map(plain)).toEqual(messages.map(plain));
      }),
    );
  });

  it('are measured as long as they are', () => {
    fc.assert(
      fc.property(conversation, (all) => {
        const messages = all.filter(mayBeShort);
        const measuring = new ShortEncoder();
        const lengths = messages.map((message) => measuring.measure(message));
        expect(lengths).toEqual(framesOf(messages).map(({ length }) => length));
      }),
    );
  });

  it('continue after a message that could not be encoded', () => {
    const encoder = new ShortEncoder();
    const first = encoder.encode(ping());
    expect(() => encoder.encode(ping({ offset: 7, port: 70_000 }))).toThrow(BusEncodeError);
    const bytes = Buffer.concat([first, encoder.encode(ping({ offset: 7 }))]);
    expect(read(bytes).map(({ header }) => header?.offset)).toEqual([HEADER.offset, 7]);
  });

  it('close the link if the frame that they build on is missing', () => {
    const [first, second] = framesOf([ping(), ping()]);
    const closing = expect.objectContaining({ code: 'BUS_BAD_SHORT_FRAME', closesLink: true });
    expect(() => read(second)).toThrow(closing);
    expect(() => decodeBusMessage(first)).toThrow(closing);
  });

  it('are refused, or are messages that can be sent on, whichever bytes are changed', () => {
    const outcomes = { accepted: 0, refused: 0 };
    const edit = fc.tuple(fc.nat(), fc.nat(260), fc.nat(255));
    const check = (messages: BusMessage[], edits: [number, number, number][]): void => {
      const frames = framesOf(messages.filter(mayBeShort));
      if (frames.length === 0) return;
      for (const [i, at, byte] of edits) {
        const frame = frames[i % frames.length];
        frame[at % frame.length] = byte;
      }
      try {
        for (const message of read(Buffer.concat(frames))) {
          expect(plain(decodeBusMessage(encodeBusMessage(message)))).toEqual(plain(message));
        }
        outcomes.accepted++;
      } catch (error) {
        if (!(error instanceof BusDecodeError)) throw error;
        outcomes.refused++;
      }
    };
    const numRuns = Number(process.env.SLOTMESH_FUZZ_RUNS ?? 500);
    fc.assert(fc.property(conversation, fc.array(edit, { minLength: 1, maxLength: 3 }), check), {
      numRuns,
    });
    expect(Math.min(outcomes.accepted, outcomes.refused)).toBeGreaterThan(20);
  });

  it('never drop a packet alone, because the next ones would be read wrongly', () => {
    const [frame] = framesOf([ping()]);
    // Another upper byte of the type makes it another kind of frame.
    for (const at of [...frame.keys()].filter((i) => i !== 12)) {
      for (const byte of [0, 1, 0x20, 0x80, 0xff]) {
        try {
          read(frame.with(at, byte));
        } catch (error) {
          expect(error, `byte ${at}`).toMatchObject({ closesLink: true });
        }
      }
    }
  });
});
