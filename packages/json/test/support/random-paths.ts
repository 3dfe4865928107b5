// Valid paths from the whole grammar, for documents with the members a, b and c.

const LITERALS =
  String.raw`0 -1 2.5 1e308 1e999 -9223372036854775808 true false null "x" '\u00e9\n' ".*" [] [1,'x',[2]] {"a":1}`.split(
    ' ',
  );
const OPERATORS = '== != < <= > >= =~ in nin subsetof anyof noneof size empty'.split(' ');
const UNARY = 'length count value abs floor ceiling sum min max avg stddev first last keys'.split(
  ' ',
);
const BINARY = 'match search index concat append'.split(' ');

/** `below` draws a whole number under its argument. */
export function randomPath(below: (limit: number) => number): string {
  const pick = <T>(list: readonly T[]): T => list[below(list.length)];
  let depth = 0;
  /** The first choice ends the recursion. */
  const oneOf = (...choices: (() => string)[]): string => {
    const text = (++depth > 6 ? choices[0] : pick(choices))();
    depth--;
    return text;
  };
  const selector = (): string =>
    oneOf(
      () => pick(['0', '-1', '*', '"a"', '1:', '::-1', '5:-9:-2', '::0']),
      () => `?${filter()}`,
      () => `${selector()},\n${selector()}`,
    );
  const segments = (): string =>
    oneOf(
      () => pick(['.a', '.b', '.*', '..a', '..c', '..*', '.é']),
      () => `[${selector()}]`,
      () => segments() + segments(),
    );
  const expression = (): string =>
    oneOf(
      () => pick(LITERALS),
      () => '(@)',
      () => pick(['@', '$']) + segments(),
      () => `$${segments()} ~`,
      () => `${pick(UNARY)}(${expression()})`,
      () => `(${expression()}).${pick(BINARY)}(${expression()})`,
      () => `-(${expression()} ${pick([...'+-*/%'])} ${expression()})`,
    );
  const filter = (): string =>
    oneOf(
      expression,
      () => `${expression()} ${pick(OPERATORS)} ${expression()}`,
      () => `!(${filter()})`,
      () => `${filter()} ${pick(['&&', '||'])} ${filter()}`,
    );
  return oneOf(
    () => `$${segments()}`,
    () => `$..[?${filter()}]`,
    () => `(${expression()})`,
  );
}
