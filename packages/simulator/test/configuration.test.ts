// What seeds draw of the server's configuration.

import { describe, expect, it } from 'vitest';
import { DIRECTIVES } from '../../server/src/config/table/index.ts';
import { ANY_TIME, AT_THE_END, SHARED } from '../src/configuration/table.ts';
import { optionsOf } from '../src/settings.ts';
import { configOf } from '../src/world/directives.ts';
import { NEVER_DRAWN } from './never-drawn.ts';

const JUDGES = ['nodes', 'clients', 'durable'] as const;
const configs = Array.from({ length: 360 }, (_, seed) => {
  const options = optionsOf(seed, { judge: JUDGES[seed % JUDGES.length] });
  return configOf(options, options.cluster, 7000);
});
const isDrawn = ({ name, standard }: (typeof DIRECTIVES)[number]) =>
  new Set(configs.map((config) => config.text(name))).size > 1 ||
  (AT_THE_END.get(name) ?? []).some((value) => value !== standard);

describe('the directives', () => {
  it('are either drawn, or listed with a reason', () => {
    const listed = Object.values(NEVER_DRAWN).flatMap((names) => names.split(/\s+/));
    const undrawn = DIRECTIVES.filter((one) => !isDrawn(one)).map(({ name }) => name);
    expect(listed.sort()).toEqual(undrawn.sort());
  });

  it('accept each value that may be drawn', () => {
    const options = optionsOf(1, { configured: false });
    for (const [name, values] of [...SHARED, ...ANY_TIME, ...AT_THE_END]) {
      for (const value of values) {
        const directives = { [name]: value };
        expect(() => configOf({ ...options, directives }, {}, 7000), name).not.toThrow();
      }
    }
  });

  it('keep the value that the options give', () => {
    for (let seed = 0; seed < 30; seed++) {
      const options = optionsOf(seed, { directives: { maxmemory: '12345678' } });
      expect(configOf(options, {}, 7000).text('maxmemory')).toBe('12345678');
    }
  });
});

it('drawing the configuration shifts no other draw', () => {
  for (let seed = 0; seed < 30; seed++) {
    const { databases, appendfsync, ...others } = optionsOf(seed, { judge: 'clients' });
    const plain = optionsOf(seed, { judge: 'clients', configured: false });
    expect(others).toEqual({ ...plain, configured: true });
  }
});
