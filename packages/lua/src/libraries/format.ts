// Hot path: `string.format`.

import { argumentError, callError } from '../errors.ts';
import { detached } from '../runtime/growth.ts';
import { beforeZero } from '../strings/bytes.ts';
import { formatFloat, formatInteger, formatUnsigned, type Layout, pad } from '../strings/format.ts';
import type { LuaValue } from '../values.ts';
import { integerArgument, numberArgument, stringArgument } from './arguments.ts';
import { RESULTS_MAX } from './library.ts';
import { convertInParts, TextBuilder } from './long-strings.ts';

const FLAGS = '-+ #0';
/** From this length on, a string without a precision is taken as it is, without padding. */
const LONG_STRING = 100;
/** Formats whose conversions are kept. */
const CACHED_MAX = 500;
/** Longer formats are hardly used twice. */
const CACHED_LENGTH_MAX = 500;

/** A conversion with the text before it. */
interface Conversion {
  readonly before: string;
  readonly letter: string;
  readonly layout: Layout;
  /** What is wrong with it. C notices that when it gets there. */
  readonly mistake: string | null;
}

interface Format {
  readonly conversions: readonly Conversion[];
  readonly rest: string;
}

const PLAIN: Layout = {
  left: false,
  plus: '',
  alternate: false,
  zeros: false,
  width: 0,
  precision: -1,
};

const cache = new Map<string, Format>();

export function format(...args: LuaValue[]): string {
  const count = args.length;
  const { conversions, rest } = formatOf(stringArgument(args[0], 1, count));
  const result = new TextBuilder();
  let argument = 1;
  for (const { before, letter, layout, mistake } of conversions) {
    if (before !== '') result.add(before);
    if (++argument > count) throw argumentError(argument, 'no value');
    if (mistake !== null) throw callError(mistake);
    result.add(convert(letter, layout, args[argument - 1], argument, count));
  }
  if (rest !== '') result.add(rest);
  return result.toString();
}

function formatOf(source: string): Format {
  const known = cache.get(source);
  if (known !== undefined) return known;
  if (source.length > CACHED_LENGTH_MAX) return parseFormat(source);
  const kept = detached(source);
  const parsed = parseFormat(kept);
  if (cache.size >= CACHED_MAX) cache.clear();
  cache.set(kept, parsed);
  return parsed;
}

function parseFormat(source: string): Format {
  const conversions: Conversion[] = [];
  let text = new TextBuilder();
  let copied = 0;
  for (let at = source.indexOf('%'); at >= 0; at = source.indexOf('%', copied)) {
    // No call has so many arguments, so the conversions after these are never reached.
    if (conversions.length > RESULTS_MAX) break;
    text.add(source.slice(copied, at));
    if (source[at + 1] === '%') {
      text.add('%');
      copied = at + 2;
      continue;
    }
    // Flags, width and precision. All but the flags have two digits at most.
    const [layout, flags, width, precision] = LAYOUT.exec(source.slice(at + 1, at + 16))!;
    const letter = source[at + 1 + layout.length] ?? '';
    const mistake = mistakeOf(flags!, letter);
    const before = text.toString();
    conversions.push({ before, letter, layout: layoutOf(flags!, width!, precision), mistake });
    if (mistake !== null) return { conversions, rest: '' };
    text = new TextBuilder();
    copied = at + 2 + layout.length;
  }
  text.add(source.slice(copied));
  return { conversions, rest: text.toString() };
}

const LAYOUT = /^([-+ #0]*)([0-9]{0,2})(?:\.([0-9]{0,2}))?/;

function mistakeOf(flags: string, letter: string): string | null {
  if (flags.length > FLAGS.length) return 'invalid format (repeated flags)';
  if (letter >= '0' && letter <= '9') return 'invalid format (width or precision too long)';
  if (letter !== '' && LETTERS.includes(letter)) return null;
  return `invalid option '%${beforeZero(letter)}' to 'format'`;
}

const LETTERS = 'cdiouxXeEfgGqs';

function layoutOf(flags: string, width: string, precision: string | undefined): Layout {
  if (flags === '' && width === '' && precision === undefined) return PLAIN;
  return {
    left: flags.includes('-'),
    plus: flags.includes('+') ? '+' : flags.includes(' ') ? ' ' : '',
    alternate: flags.includes('#'),
    zeros: flags.includes('0'),
    width: Number(width),
    precision: precision === undefined ? -1 : Number(precision),
  };
}

function convert(
  letter: string,
  layout: Layout,
  value: LuaValue,
  argument: number,
  count: number,
): string {
  switch (letter) {
    case 's':
      return formatString(stringArgument(value, argument, count), layout);
    case 'd':
    case 'i':
      return formatInteger(integerArgument(value, argument, count), layout);
    case 'c':
      return formatCharacter(numberArgument(value, argument, count), layout);
    case 'o':
    case 'u':
    case 'x':
    case 'X':
      return formatUnsigned(numberArgument(value, argument, count), letter, layout);
    case 'e':
    case 'E':
    case 'f':
    case 'g':
    case 'G':
      return formatFloat(numberArgument(value, argument, count), letter, layout);
    default:
      return quote(stringArgument(value, argument, count));
  }
}

function formatString(text: string, layout: Layout): string {
  if (layout.precision < 0 && text.length >= LONG_STRING) return text;
  const shown = beforeZero(text);
  return pad(layout.precision < 0 ? shown : shown.slice(0, layout.precision), layout);
}

function formatCharacter(value: number, layout: Layout): string {
  const code = Math.abs(value) < 2 ** 31 ? value & 255 : 0;
  return beforeZero(pad(String.fromCharCode(code), layout));
}

/** A string as a Lua program writes it. */
function quote(text: string): string {
  const escaped = convertInParts(text, (part) =>
    part
      .replace(/["\\\n]/g, '\\$&')
      .replaceAll('\r', '\\r')
      .replaceAll('\0', '\\000'),
  );
  return `"${escaped}"`;
}
