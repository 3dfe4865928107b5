// For the other packages of slotmesh. This entry may change in any release.

export { fieldsOf, type Info, infoOf, listOf, textOf } from '../reply-fields.ts';
