import { SlotSet } from '@slotmesh/crc16-slots';
import { describe, expect, it } from 'vitest';
import { formatMessage, formatRegister, parseMessage, parseRegister } from '../src/index.ts';

const CHOSEN = 'f00d:2:7:12:a:on:0-99,200:a/1,b/2:a,b,c::cafe:0:';
const PROPOSED =
  'f00d:2:7:13:a:on:0-99,200:a/1,b/2:a,b,d:a,b,c:cafe:3:m1/cafe/2/3/beef/1/0/5-9,200';
const REGISTER = `${CHOSEN}+8+b+${PROPOSED}`;

describe('the text of records', () => {
  it('is read as it is saved in nodes.conf', () => {
    const register = parseRegister(REGISTER);
    expect(register).toMatchObject({ promisedTerm: 8, promisedTo: 'b' });
    expect(register?.chosen.slots.equals(SlotSet.parse('0-99 200'))).toBe(true);
    expect(register?.accepted).toMatchObject({
      term: 7,
      version: 13,
      members: [
        { node: 'a', dataId: '1' },
        { node: 'b', dataId: '2' },
      ],
      formerKeepers: ['a', 'b', 'c'],
      move: { id: 'm1', target: { lineage: 'beef', generation: 1, slotEpoch: 0 } },
    });
    expect(register && formatRegister(register)).toBe(REGISTER);
  });

  it.each([
    `tell=${CHOSEN}`,
    `ask=${CHOSEN}+8`,
    `propose=${CHOSEN}+${PROPOSED}`,
    `answer=${REGISTER}`,
    `stand=${CHOSEN}+a+1234`,
    `back=${CHOSEN}+a`,
    `resign=${CHOSEN}`,
  ])('makes the message %s, and no cut of it throws', (text) => {
    const message = parseMessage(text);
    expect(message && formatMessage(message)).toBe(text);
    for (let end = 0; end < text.length; end++) {
      expect(() => parseMessage(text.slice(0, end))).not.toThrow();
    }
  });

  it.each([
    `tell=${CHOSEN.replace('200', '16384')}`,
    `tell=${CHOSEN.replace('a,b,c', '')}`,
    `ask=${CHOSEN}+-1`,
    `propose=${CHOSEN}+${PROPOSED.replace('f00d', 'beef')}`,
    `vote=${CHOSEN}`,
    `stand=${CHOSEN}+a`,
    `back=${CHOSEN}`,
  ])('is refused: %s', (text) => {
    expect(parseMessage(text)).toBeNull();
  });
});
