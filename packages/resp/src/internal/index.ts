// For the other packages of slotmesh. This entry may change in any release.

export { concatBytes, writeLongCount } from '../bytes.ts';
export { writeDouble } from '../format-double.ts';
export { latin1Bytes } from '../latin1.ts';
export { refusalText, withoutArguments } from '../login.ts';
export { losslessArgumentOf, losslessBytesOf, losslessTextOf } from '../lossless-text.ts';
export { recognizeCopies } from '../recognize-copies.ts';
export { fieldsOf, type Info, infoOf, isText, listOf, textOf } from '../reply-fields.ts';
export { RequestQueue } from '../request-queue.ts';
export { foldedNameOf, fourBytesAt, isWord } from '../words.ts';
