// The property of options.test.ts, for one type.

import fc from 'fast-check';
import { expect, it } from 'vitest';

export const ignore = (): undefined => undefined;

const WRONG: Record<string, unknown[]> = {
  number: [-1, Number.NaN, 'soon', {}, ignore],
  boolean: ['false', 'no', {}, ignore],
  string: [7, true, {}],
  function: [7, 'text', {}],
  object: [7, 'text', true],
};

/** Values of `WRONG` that have a meaning for some options. */
const ALSO_RIGHT = new Map<unknown, RegExp>([
  [
    -1,
    /^(AofWriter|Memory|DatasetLoader|Restore|Session|Simulation).* (id|seed|unixStartMs|nowMs)$| (backlog|selfOffset|processId)$|^FormOptions timeoutMs$/,
  ],
  ['soon', /^LoggerOptions processId$/],
  [7, /^FormOptions password$|^MigrateSlotsOptions slots$/],
  [true, /^(Form|Dashboard)Options tls$/],
]);

/** The types that have a case. */
export const checked: Set<string> = new Set<string>();

/** `sample` has a right value for every option. `use` returns something that shows the options in effect. */
export function check<T>(
  type: string,
  sample: Required<T>,
  use: (options: T) => unknown,
  required: readonly string[] = [],
): void {
  checked.add(type);
  const entries = Object.entries(sample);
  const optional = Object.keys(sample).filter((name) => !required.includes(name));
  const run = async (options: object) => use(options as T);
  it(type, () =>
    fc.assert(
      fc.asyncProperty(fc.subarray(optional), async (unset) => {
        const given = Object.fromEntries(entries.filter(([name]) => !unset.includes(name)));
        const undefineds = Object.fromEntries(unset.map((name) => [name, undefined]));
        expect(await run({ ...given, ...undefineds })).toEqual(await run(given));
        for (const [name, right] of entries) {
          for (const wrong of WRONG[typeof right]) {
            if (ALSO_RIGHT.get(wrong)?.test(`${type} ${name}`)) continue;
            await expect(run({ ...given, [name]: wrong }), `${name}: ${wrong}`).rejects.toThrow(
              name,
            );
          }
        }
      }),
      { numRuns: 4, examples: [[optional]] },
    ),
  );
}
