// The type of streams.

import { StreamId } from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import { RdbType } from '@slotmesh/rdb';
import { collectionSize, type DataType } from '../../data/registry/data-type.ts';
import { STREAMS } from './index.ts';
import { StreamLoader } from './load.ts';
import { StreamCommands } from './rebuild.ts';
import { saveStream } from './save.ts';

export const STREAM_TYPE: DataType = {
  name: 'stream',
  kind: ValueKind.stream,
  commands: STREAMS,
  size: collectionSize,
  encoding: () => 'stream',

  digest(stream, digest, { streams }) {
    const { entry } = streams;
    digest.mixNumber(6);
    streams.open(stream);
    for (let more = streams.seek(new StreamId()); more; more = streams.next()) {
      digest.mixText(`${entry.id.ms}.${entry.id.seq}`);
      for (let i = entry.fieldCount; i > 0; i--) {
        entry.nextField();
        const { field, value } = entry;
        digest.mix(field.bytes, field.start, field.end).mix(value.bytes, value.start, value.end);
      }
    }
  },

  rdbType: () => RdbType.streamListpacks2,
  save: saveStream,
  load: ({ streams }) => new StreamLoader(streams),
  rebuild: (value, out, { streams }) => new StreamCommands(streams, out).commandsFor(value),
};
