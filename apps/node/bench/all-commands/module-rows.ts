// The rows of JSON documents and Bloom filters, in the notation of row.ts.

import type { DATA } from './data-rows.ts';
import { rowsOf } from './row.ts';

export const JSON_DATA: typeof DATA = [16, 5000].flatMap((n) => [
  [`JSON.SET doc:${n} $ {"title":"list","isOpen":true,"items":[],"ids":[]}`, 1] as const,
  [`JSON.ARRAPPEND doc:${n} $.items {"id":$r,"name":"item$r","stock":1}`, n] as const,
  [`JSON.ARRAPPEND doc:${n} $.ids $r`, n] as const,
]);

export const JSON_ROWS = rowsOf(`
  JSON.SET $k $ $(JSON.GET doc:$n)
  JSON.SET doc:$n $.items[$r%$n].name "name$r"
  JSON.MSET doc:$n $.title "list$r" doc:16 $.items[$r%16].stock $r
  JSON.GET doc:$n
  JSON.GET doc:$n $.items[$r%$n].name
  JSON.GET doc:$n $.items[?(@.id==$r%$n)].name
  JSON.MGET doc:16 doc:5000 $.items[$r%16]
  JSON.RESP doc:$n
  JSON.TYPE doc:$n $.items[$r%$n]
  JSON.OBJKEYS doc:$n $.items[$r%$n]
  JSON.OBJLEN doc:$n $.items[$r%$n]
  JSON.STRLEN doc:$n $.items[$r%$n].name
  JSON.NUMINCRBY doc:$n $.items[$r%$n].stock $r%16
  JSON.TOGGLE doc:$n $.isOpen
  JSON.ARRLEN doc:$n $.items
  JSON.ARRINDEX doc:$n $.ids $r%$n
  JSON.ARRAPPEND doc:$n $.ids $r; JSON.ARRPOP doc:$n $.ids
  JSON.ARRINSERT doc:$n $.ids $r%$n $r; JSON.DEL doc:$n $.ids[$r%$n]
  CLONE doc:$n => JSON.NUMMULTBY $k $.items[$r%$n].stock 1.$r%16
  CLONE doc:$n => JSON.STRAPPEND $k $.items[$r%$n].name "more$r"
  CLONE doc:$n => JSON.ARRTRIM $k $.items 4 11
  CLONE doc:$n => JSON.CLEAR $k $.items`);

export const BLOOM_DATA: typeof DATA = [16, 5000].map((n) => [`BF.ADD filter:${n} m$r`, n]);

export const BLOOM_ROWS = rowsOf(`
  BF.RESERVE $k 0.01 $n
  BF.ADD growing m$r
  BF.MADD $k {m$i-$r}x$n
  BF.INSERT $k CAPACITY $n ITEMS {m$i-$r}x$n
  BF.EXISTS filter:$n m$r%10000
  BF.MEXISTS filter:$n {m$i}x$n
  BF.CARD filter:$n
  BF.INFO filter:$n
  BF.SCANDUMP filter:$n 1`);
