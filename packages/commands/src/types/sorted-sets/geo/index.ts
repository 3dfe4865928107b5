import type { DataHandlers } from '../../../data/context.ts';
import { geoaddCommand, geodistCommand, geohashCommand, geoposCommand } from './positions.ts';
import { searchCommand } from './search.ts';

export const GEO: DataHandlers<'geo'> = {
  geoadd: geoaddCommand,
  geopos: geoposCommand,
  geodist: geodistCommand,
  geohash: geohashCommand,
  geosearch: searchCommand({ source: 1, center: null, stores: 'never' }),
  geosearchstore: searchCommand({ source: 2, center: null, stores: 'always' }),
  georadius: searchCommand({ source: 1, center: 'position', stores: 'option' }),
  georadius_ro: searchCommand({ source: 1, center: 'position', stores: 'never' }),
  georadiusbymember: searchCommand({ source: 1, center: 'member', stores: 'option' }),
  georadiusbymember_ro: searchCommand({ source: 1, center: 'member', stores: 'never' }),
};
