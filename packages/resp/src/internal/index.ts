// For the other packages of slotmesh. This entry may change in any release.

export { concatBytes, writeLongCount } from '../bytes.ts';
export { writeDouble } from '../format-double.ts';
export { latin1Bytes } from '../latin1.ts';
export { withoutArguments, withoutPassword, withoutPasswordsOf } from '../passwords.ts';
export {
  isReceiptNote,
  RECEIPT_NOTE_HEAD,
  RECEIPTS_CLOSED,
  RECEIPTS_COMMAND,
} from '../receipt-words.ts';
export { recognizeCopies } from '../recognize-copies.ts';
export { fieldsOf, type Info, infoOf, isText, listOf, textOf } from '../reply-fields.ts';
export { isTimeNote, TIME_NOTE_HEAD } from '../time-note.ts';
export { isUpstashName, UPSTASH_NAME_ENDING } from '../upstash-name.ts';
export { foldedNameOf, fourBytesAt, isWord } from '../words.ts';
