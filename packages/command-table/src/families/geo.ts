// Positions on the earth. Facts as Redis 7.0.15 gives them, words our own.

import { arg, block, key, oneOf, token } from '../arguments.ts';
import { keyAt, keysAfter } from '../key-spec.ts';
import type { Row } from '../row.ts';

const UNIT = oneOf('unit', [
  token('m', 'M'),
  token('km', 'KM'),
  token('ft', 'FT'),
  token('mi', 'MI'),
]);
const WITH_OPTIONS = [
  token('withcoord', 'WITHCOORD', { flags: 'optional' }),
  token('withdist', 'WITHDIST', { flags: 'optional' }),
  token('withhash', 'WITHHASH', { flags: 'optional' }),
] as const;
const ORDER = oneOf('order', [token('asc', 'ASC'), token('desc', 'DESC')], { flags: 'optional' });

const POSITION = [arg('longitude', 'double'), arg('latitude', 'double')] as const;
/** A circle and a box need a center; a polygon has none. */
const AREA = [
  oneOf(
    'from',
    [
      arg('member', 'string', { token: 'FROMMEMBER' }),
      block('longitude_latitude', POSITION, { token: 'FROMLONLAT' }),
    ],
    { flags: 'optional' },
  ),
  oneOf('by', [
    block('circle', [arg('radius', 'double', { token: 'BYRADIUS' }), UNIT]),
    block('box', [arg('width', 'double', { token: 'BYBOX' }), arg('height', 'double'), UNIT]),
    block(
      'polygon',
      [
        arg('num-vertices', 'integer', { token: 'BYPOLYGON' }),
        block('vertices', POSITION, { flags: 'multiple' }),
      ],
      { since: '9.0.0' },
    ),
  ]),
] as const;
const COUNT = block(
  'count',
  [arg('count', 'integer', { token: 'COUNT' }), token('any', 'ANY', { flags: 'optional' })],
  { flags: 'optional' },
);
const RADIUS_COUNT = block(
  'count',
  [
    arg('count', 'integer', { token: 'COUNT' }),
    token('any', 'ANY', { since: '6.2.0', flags: 'optional' }),
  ],
  { flags: 'optional' },
);

export const GEO = [
  {
    name: 'geoadd',
    arity: -5,
    flags: 'write denyoom',
    keys: [keyAt(1, 'RW update')],
    since: '3.2.0',
    summary: 'Adds positions to a sorted set',
    complexity: 'O(M log(N)), M positions given, N members in the set',
    arguments: [
      key('key'),
      oneOf('condition', [token('nx', 'NX'), token('xx', 'XX')], {
        since: '6.2.0',
        flags: 'optional',
      }),
      token('change', 'CH', { since: '6.2.0', flags: 'optional' }),
      block(
        'longitude_latitude_member',
        [arg('longitude', 'double'), arg('latitude', 'double'), arg('member')],
        { flags: 'multiple' },
      ),
    ],
  },
  {
    name: 'geodist',
    arity: -4,
    flags: 'readonly',
    keys: [keyAt(1, 'RO access')],
    since: '3.2.0',
    summary: 'Returns the distance between two members',
    complexity: 'O(1)',
    arguments: [
      key('key'),
      arg('member1'),
      arg('member2'),
      oneOf('unit', [token('m', 'M'), token('km', 'KM'), token('ft', 'FT'), token('mi', 'MI')], {
        flags: 'optional',
      }),
    ],
  },
  {
    name: 'geohash',
    arity: -2,
    flags: 'readonly',
    keys: [keyAt(1, 'RO access')],
    since: '3.2.0',
    summary: 'Returns the positions of members as geohashes',
    complexity: 'O(N), N members given',
    arguments: [key('key'), arg('member', 'string', { flags: 'multiple' })],
  },
  {
    name: 'geopos',
    arity: -2,
    flags: 'readonly',
    keys: [keyAt(1, 'RO access')],
    since: '3.2.0',
    summary: 'Returns the longitude and the latitude of members',
    complexity: 'O(N), N members given',
    arguments: [key('key'), arg('member', 'string', { flags: 'multiple' })],
  },
  {
    name: 'georadius',
    arity: -6,
    flags: 'write denyoom movablekeys',
    keys: [
      keyAt(1, 'RO access'),
      keysAfter('STORE', 6, 'one', 'OW update'),
      keysAfter('STOREDIST', 6, 'one', 'OW update'),
    ],
    since: '3.2.0',
    summary: 'Returns or stores the members in a circle around a position',
    complexity: 'O(N + M log(M)), N members near the area, M in it',
    docFlags: 'deprecated',
    deprecatedSince: '6.2.0',
    replacedBy: '`GEOSEARCH` and `GEOSEARCHSTORE` with the `BYRADIUS` argument',
    arguments: [
      key('key'),
      arg('longitude', 'double'),
      arg('latitude', 'double'),
      arg('radius', 'double'),
      UNIT,
      ...WITH_OPTIONS,
      RADIUS_COUNT,
      ORDER,
      key('key', { token: 'STORE', flags: 'optional', keySpec: 1 }),
      key('key', { token: 'STOREDIST', flags: 'optional', keySpec: 2 }),
    ],
  },
  {
    name: 'georadius_ro',
    arity: -6,
    flags: 'readonly',
    keys: [keyAt(1, 'RO access')],
    since: '3.2.10',
    summary: 'Returns the members in a circle around a position',
    complexity: 'O(N + M log(M)), N members near the area, M in it',
    docFlags: 'deprecated',
    deprecatedSince: '6.2.0',
    replacedBy: '`GEOSEARCH` with the `BYRADIUS` argument',
    arguments: [
      key('key'),
      arg('longitude', 'double'),
      arg('latitude', 'double'),
      arg('radius', 'double'),
      UNIT,
      ...WITH_OPTIONS,
      RADIUS_COUNT,
      ORDER,
    ],
  },
  {
    name: 'georadiusbymember',
    arity: -5,
    flags: 'write denyoom movablekeys',
    keys: [
      keyAt(1, 'RO access'),
      keysAfter('STORE', 5, 'one', 'OW update'),
      keysAfter('STOREDIST', 5, 'one', 'OW update'),
    ],
    since: '3.2.0',
    summary: 'Returns or stores the members in a circle around a member',
    complexity: 'O(N + M log(M)), N members near the area, M in it',
    docFlags: 'deprecated',
    deprecatedSince: '6.2.0',
    replacedBy: '`GEOSEARCH` and `GEOSEARCHSTORE` with the `BYRADIUS` and `FROMMEMBER` arguments',
    arguments: [
      key('key'),
      arg('member'),
      arg('radius', 'double'),
      UNIT,
      ...WITH_OPTIONS,
      COUNT,
      ORDER,
      key('key', { token: 'STORE', flags: 'optional', keySpec: 1 }),
      key('key', { token: 'STOREDIST', flags: 'optional', keySpec: 2 }),
    ],
  },
  {
    name: 'georadiusbymember_ro',
    arity: -5,
    flags: 'readonly',
    keys: [keyAt(1, 'RO access')],
    since: '3.2.10',
    summary: 'Returns the members in a circle around a member',
    complexity: 'O(N + M log(M)), N members near the area, M in it',
    docFlags: 'deprecated',
    deprecatedSince: '6.2.0',
    replacedBy: '`GEOSEARCH` with the `BYRADIUS` and `FROMMEMBER` arguments',
    arguments: [
      key('key'),
      arg('member'),
      arg('radius', 'double'),
      UNIT,
      ...WITH_OPTIONS,
      COUNT,
      ORDER,
    ],
  },
  {
    name: 'geosearch',
    arity: -7,
    flags: 'readonly',
    keys: [keyAt(1, 'RO access')],
    since: '6.2.0',
    summary: 'Returns the members in a circle, a box or a polygon',
    complexity: 'O(N + M log(M)), N members near the area, M in it',
    arguments: [key('key'), ...AREA, ORDER, COUNT, ...WITH_OPTIONS],
  },
  {
    name: 'geosearchstore',
    arity: -8,
    flags: 'write denyoom',
    keys: [keyAt(1, 'OW update'), keyAt(2, 'RO access')],
    since: '6.2.0',
    summary: 'Stores the members in a circle, a box or a polygon as another sorted set',
    complexity: 'O(N + M log(M)), N members near the area, M in it',
    arguments: [
      key('destination'),
      key('source', { keySpec: 1 }),
      ...AREA,
      ORDER,
      COUNT,
      token('storedist', 'STOREDIST', { flags: 'optional' }),
    ],
  },
] as const satisfies readonly Row[];
