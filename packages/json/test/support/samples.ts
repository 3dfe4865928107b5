// Values of the RDB versions that we only read, assembled from the descriptions of their formats.

const text = (string) => Buffer.from(string);
const hex = (string) => Buffer.from(string.replaceAll(' ', ''), 'hex');

export const SAMPLES = [
  {
    version: 0,
    parts: [
      32n,
      1n,
      128n,
      text('a"'),
      64n,
      5n,
      1n,
      2n,
      text('é'),
      4n,
      2,
      8n,
      2n ** 64n - 1n,
      16n,
      text('1'),
    ],
    json: '{"a\\"":[null,"é",2.0,-1,true]}',
  },
  { version: 2, parts: [text('[1]'), 0n], json: '[1]' },
  { version: 2, parts: [text('[2]'), 1n, text('index'), text('key')], json: '[2]' },
  { version: 3, parts: [text('{"a": 1E2}')], json: '{"a":100.0}' },
  {
    version: 4,
    parts: [
      hex(
        'a2 6161 84 f4 f5 f6 62c3a9 610a 85 1bffffffffffffffff 3903e7 f93e00 fa47c35000 fb3ff199999999999a',
      ),
    ],
    json: '{"a":[false,true,null,"é"],"\\n":[18446744073709551615,-1000,1.5,100000.0,1.1]}',
  },
  {
    version: 4,
    parts: [hex('84 d840 42feff d845 42feff d846 44feffffff d847 48feffffffffffffff')],
    json: '[[254,255],[65534],[4294967294],[18446744073709551614]]',
  },
  {
    version: 4,
    parts: [hex('84 d848 42feff d84d 42feff d84e 44feffffff d84f 48feffffffffffffff')],
    json: '[[-2,-1],[-2],[-2],[-2]]',
  },
  {
    version: 4,
    parts: [hex('84 d854 44cd340180 d855 449a99993e d856 48000000000000f03f da00010000 429a3e')],
    json: '[[0.3,-6e-8],[0.3],[1.0],[0.3]]',
  },
];
