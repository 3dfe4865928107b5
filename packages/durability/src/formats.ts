// Records, registers and messages as text. It has neither blanks nor quotes, so it is one word on the `vars` line of nodes.conf.
//
//   record     shard:generation:term:version:leader:phase:range,...:node/dataId,...:keeper,...:formerKeeper,...:lineage:slotEpoch:move
//   move       id/source/target/range,...                     or nothing. Each party is lineage/generation/slotEpoch
//   register   record+promisedTerm+promisedTo[+record]        the second record only if a later one was accepted
//   message    tell=record   ask=record+term   propose=record+record   answer=register
//              stand=record+primary+offset   back=record+primary   resign=record
//              tell=record+sought+dataId   tell=record+lost+dataId        releases up to 0.5.0 read only the record
//              tell=record+missed+node     tell=record+forgotten+node     releases up to 0.7.0 read only the record

import { SlotRangeError, SlotSet } from '@slotmesh/crc16-slots';
import { unreachable } from '@slotmesh/machine';
import type { DurabilityMessage, Register } from './contract.ts';
import { isNewer, type Move, type Party, type Phase, type ShardRecord } from './record.ts';

const NAME = '[0-9a-z]{1,40}';
const COUNT = '\\d{1,15}';
const listOf = (item: string): string => `${item}(?:,${item})*`;
const PARTY = `${NAME}/${COUNT}/${COUNT}`;
const MOVE = `${NAME}/${PARTY}/${PARTY}/[0-9,-]+`;
const RECORD = new RegExp(
  `^(${NAME}):(${COUNT}):(${COUNT}):(${COUNT}):(${NAME}):(starting|on|off):([0-9,-]*)` +
    `:(${listOf(`${NAME}/${NAME}`)}):(${listOf(NAME)}):(${listOf(NAME)})?` +
    `:(${NAME}):(${COUNT}):(${MOVE})?$`,
);
const IS_NAME = new RegExp(`^${NAME}$`);
const IS_PARTY = new RegExp(`^${PARTY}$`);
const IS_COUNT = new RegExp(`^${COUNT}$`);
const IS_OFFSET = /^\d{1,16}$/;
/** Room for every second slot in the record and in its move, and for hundreds of members. */
const RECORD_LENGTH_MAX = 128 * 1024;
/** The word for each field that a `tell` may have. It has one at most. */
const TELL_FIELDS = [
  ['sought', 'soughtId'],
  ['lost', 'lostId'],
  ['missed', 'missedNode'],
  ['forgotten', 'forgottenNode'],
] as const;

/** A record is sent to every node, and is part of every save. */
const TEXTS = new WeakMap<ShardRecord, string>();

function formatRecord(record: ShardRecord): string {
  const text = TEXTS.get(record) ?? textOf(record);
  TEXTS.set(record, text);
  return text;
}

function textOf(record: ShardRecord): string {
  const { shard, generation, term, version, leader, phase, keepers, formerKeepers } = record;
  const slots = formatSlots(record.slots);
  const members = record.members.map(({ node, dataId }) => `${node}/${dataId}`);
  const lists = [members, keepers, formerKeepers].map((list) => list.join(','));
  const moving = [record.lineage, record.slotEpoch, record.move ? formatMove(record.move) : ''];
  return [shard, generation, term, version, leader, phase, slots, ...lists, ...moving].join(':');
}

function formatSlots(slots: SlotSet): string {
  return slots.toString().replaceAll(' ', ',');
}

function formatMove({ id, source, target, slots }: Move): string {
  return [id, formatParty(source), formatParty(target), formatSlots(slots)].join('/');
}

function parseMove(text: string): Move | null {
  const [id, ...words] = text.split('/');
  const [source, target] = [0, 3].map((i) => parseParty(words.slice(i, i + 3).join('/')));
  const slots = parseSlots(words[6]);
  return source && target && slots && { id, source, target, slots };
}

/** A party to a move as one word. */
export function formatParty({ lineage, generation, slotEpoch }: Party): string {
  return [lineage, generation, slotEpoch].join('/');
}

/** Null if the text is not that of {@link formatParty}. */
export function parseParty(text: string): Party | null {
  if (!IS_PARTY.test(text)) return null;
  const [lineage, generation, slotEpoch] = text.split('/');
  return { lineage, generation: Number(generation), slotEpoch: Number(slotEpoch) };
}

function parseRecord(text = ''): ShardRecord | null {
  const found = text.length <= RECORD_LENGTH_MAX ? RECORD.exec(text) : null;
  if (found === null) return null;
  const [, shard, generation, term, version, leader, phase, ranges, members, keepers, former] =
    found;
  const slots = parseSlots(ranges);
  const [lineage, slotEpoch, moveText] = found.slice(11);
  const move = moveText === undefined ? null : parseMove(moveText);
  if (slots === null || (move === null && moveText !== undefined)) return null;
  return {
    shard,
    lineage,
    generation: Number(generation),
    slots,
    slotEpoch: Number(slotEpoch),
    move,
    term: Number(term),
    version: Number(version),
    leader,
    phase: phase as Phase,
    members: members.split(',').map((member) => {
      const [node, dataId] = member.split('/');
      return { node, dataId };
    }),
    keepers: keepers.split(','),
    formerKeepers: former?.split(',') ?? [],
  };
}

function parseSlots(ranges: string): SlotSet | null {
  try {
    return SlotSet.parse(ranges.replaceAll(',', ' '));
  } catch (error) {
    if (error instanceof SlotRangeError) return null;
    throw error;
  }
}

/** A register as one word. */
export function formatRegister({ chosen, accepted, promisedTerm, promisedTo }: Register): string {
  const later = isNewer(accepted, chosen) ? [formatRecord(accepted)] : [];
  return [formatRecord(chosen), promisedTerm, promisedTo, ...later].join('+');
}

/** Null if the text is not that of {@link formatRegister}. */
export function parseRegister(text: string): Register | null {
  const [first, term = '', promisedTo = '', later, ...rest] = text.split('+');
  const chosen = parseRecord(first);
  const accepted = later === undefined ? chosen : parseRecord(later);
  if (chosen === null || accepted?.shard !== chosen.shard || rest.length > 0) return null;
  if (!IS_COUNT.test(term) || !IS_NAME.test(promisedTo)) return null;
  return { chosen, accepted, promisedTerm: Number(term), promisedTo };
}

/** A message as ASCII text. */
export function formatMessage(message: DurabilityMessage): string {
  switch (message.kind) {
    case 'tell': {
      const found = TELL_FIELDS.find(([, field]) => message[field]);
      const rest = found ? `+${found[0]}+${message[found[1]]}` : '';
      return `tell=${formatRecord(message.chosen)}${rest}`;
    }
    case 'ask':
      return `ask=${formatRecord(message.chosen)}+${message.term}`;
    case 'propose':
      return `propose=${formatRecord(message.chosen)}+${formatRecord(message.record)}`;
    case 'answer':
      return `answer=${formatRegister(message)}`;
    case 'stand':
      return `stand=${formatRecord(message.chosen)}+${message.primary}+${message.offset}`;
    case 'back':
      return `back=${formatRecord(message.chosen)}+${message.primary}`;
    case 'resign':
      return `resign=${formatRecord(message.chosen)}`;
    default:
      return unreachable(message);
  }
}

/** Null if the text is not that of {@link formatMessage}. */
export function parseMessage(text: string): DurabilityMessage | null {
  const [kind, body = ''] = text.split('=', 2);
  if (kind === 'answer') {
    const register = parseRegister(body);
    return register && { kind, ...register };
  }
  const [first, second = '', third = ''] = body.split('+', 3);
  const chosen = parseRecord(first);
  if (chosen === null) return null;
  if (kind === 'tell' && IS_NAME.test(third)) {
    const found = TELL_FIELDS.find(([word]) => word === second);
    if (found) return { kind, chosen, [found[1]]: third };
  }
  if (kind === 'tell' || kind === 'resign') return { kind, chosen };
  if (kind === 'back') return IS_NAME.test(second) ? { kind, chosen, primary: second } : null;
  if (kind === 'stand') {
    const isValid = IS_NAME.test(second) && IS_OFFSET.test(third);
    return isValid ? { kind, chosen, primary: second, offset: Number(third) } : null;
  }
  if (kind === 'ask') return IS_COUNT.test(second) ? { kind, chosen, term: Number(second) } : null;
  const record = kind === 'propose' ? parseRecord(second) : null;
  return record?.shard === chosen.shard ? { kind: 'propose', chosen, record } : null;
}
