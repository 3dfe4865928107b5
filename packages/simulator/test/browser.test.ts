// The simulator without its command line runs where there is no Node.js: in a realm that has nothing
// but the language and TextEncoder, always, and in a real browser where one is installed. A seed gives
// the same hash everywhere.

import { createContext, runInContext } from 'node:vm';
import { beforeAll, describe, expect, it } from 'vitest';
import { type Bundle, bundle, runInBrowser } from '../../../scripts/testing/browser.ts';
import { needProgram } from '../../../scripts/testing/installed.ts';
import { optionsOf, Simulation } from '../src/index.ts';

const SEED = 5;
const OPTIONS = { nodes: 6, faultyMs: 10_000 };

/** What is run: the bundle has put the package's exports into `simulator`. */
const PROGRAM = `(() => {
  const { optionsOf, Simulation } = simulator;
  const result = new Simulation(optionsOf(${SEED}, ${JSON.stringify(OPTIONS)})).run();
  return result.hash + (result.failure === null ? '' : result.failure.message);
})()`;

/** Its bytes must be arrays of the realm's own, as they are in a browser. */
const ENCODER = `
  globalThis.TextEncoder = class {
    encode(text) {
      return new Uint8Array(outer.encode(text));
    }
    encodeInto(text, bytes) {
      const encoded = outer.encode(text);
      bytes.set(encoded);
      return { read: text.length, written: encoded.length };
    }
  };
`;

let made: Bundle;
let hash = '';

beforeAll(async () => {
  made = await bundle('simulator', 'simulator');
  const { hash: here, failure } = new Simulation(optionsOf(SEED, OPTIONS)).run();
  expect(failure).toBeNull();
  hash = here;
});

describe('without Node.js', () => {
  it('nothing in the whole graph of imports is from Node.js, or of the command line', () => {
    const from = (path: string): string[] => made.modules.filter((one) => one.includes(path));
    expect(from('packages/simulator/src/').length).toBeGreaterThan(50);
    expect(from('packages/cluster-core/src/').length).toBeGreaterThan(3);
    expect(from('node:')).toEqual([]);
    // What the bundler puts in the place of modules that a browser does not have.
    expect(from('browser-external')).toEqual([]);
    expect(from('packages/simulator/src/cli/')).toEqual([]);
  });

  it('a seed gives the same hash where there is only the language', () => {
    const realm = createContext({ TextDecoder, outer: new TextEncoder() });
    runInContext(ENCODER, realm);
    const absent = 'typeof process + typeof Buffer + typeof setTimeout';
    expect(runInContext(absent, realm)).toBe('undefined'.repeat(3));
    runInContext(made.code, realm);
    expect(runInContext(PROGRAM, realm)).toBe(hash);
  });

  it('a seed gives the same hash in a browser', ({ skip }) => {
    const seen = runInBrowser(made, PROGRAM);
    needProgram('chromium', seen !== null, skip);
    expect(seen).toBe(hash);
  });
});
