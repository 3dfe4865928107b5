/**
 * Makes `instanceof` true for the instances of every copy of a class. A program may have this package in several bundles, and a database
 * that they share throws the errors of the copy that opened it first.
 */
export function recognizeCopies(type: { prototype: object }, name: string): void {
  const brand = Symbol.for(`slotmesh.${name}`);
  Object.defineProperty(type.prototype, brand, { value: true });
  Object.defineProperty(type, Symbol.hasInstance, {
    value(this: object, value: unknown): boolean {
      if (this === type) return brand in Object(value);
      return Function.prototype[Symbol.hasInstance].call(this, value);
    },
  });
}
