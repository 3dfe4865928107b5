// JSON Merge Patch (RFC 7396). The cost depends on the patch, not on the document.

import { Output } from '../buffers.ts';
import { CLOSE_OBJECT, COMMA, OPEN_OBJECT } from '../text/syntax.ts';
import { writeText } from './decode.ts';
import { addMember, remove, replace } from './edit.ts';
import { Items, memberOf, refresh } from './items.ts';
import type { Node } from './node.ts';

/** The patch belongs to another document. */
export function merge(target: Node, patch: Node): void {
  if (target.kind !== 'object' || patch.kind !== 'object') {
    replace(target, withoutNulls(patch));
    return;
  }
  const changes = new Items(patch);
  for (let change = changes.next(); change !== null; change = changes.next()) {
    const object = change.index === 0 ? target : refresh(target);
    const name = change.name();
    const member = memberOf(object, name);
    if (change.kind === 'null') {
      if (member !== null) remove(member);
    } else if (member === null) addMember(object, name, withoutNulls(change));
    else merge(member, change);
  }
}

/** The result of a patch where there is no object to merge it with. */
function withoutNulls(patch: Node): Uint8Array {
  const out = new Output(patch.bytes);
  writeWithoutNulls(out, patch);
  return out.view();
}

function writeWithoutNulls(out: Output, patch: Node): void {
  if (patch.kind !== 'object') {
    writeText(out, patch);
    return;
  }
  out.byte(OPEN_OBJECT);
  const start = out.length;
  const members = new Items(patch);
  for (let member = members.next(); member !== null; member = members.next()) {
    if (member.kind === 'null') continue;
    if (out.length > start) out.byte(COMMA);
    patch.document.copyTo(out, member.itemStart, member.start);
    writeWithoutNulls(out, member);
  }
  out.byte(CLOSE_OBJECT);
}
