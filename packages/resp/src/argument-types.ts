// Plain JavaScript can pass anything. Public functions throw a TypeError for an argument of the wrong type, instead of
// reading zeros from it.

/** Does not use `instanceof`, because test runners and iframes have their own Uint8Array. */
export function checkBytes(value: Uint8Array, what: string): void {
  if (value?.BYTES_PER_ELEMENT !== 1) throw wrongType(what, 'a Uint8Array', value);
}

/** The error for an argument `what` that is not `expected`. */
export function wrongType(what: string, expected: string, value: unknown): TypeError {
  const given = value === null ? 'null' : Array.isArray(value) ? 'an array' : typeof value;
  return new TypeError(`${what} must be ${expected}, not ${given}`);
}

/** An option that is off by default. It refuses text such as `false`, which JavaScript takes for true. */
export function isOn(name: string, value: unknown): boolean {
  if (!value || value === true || /^(1|true|yes|on)$/i.test(String(value))) return Boolean(value);
  throw wrongType(name, 'true or false', value);
}
