/**
 * Makes `instanceof` true for the instances of every copy of a class. A program may load a package as an ES module and as CommonJS, or
 * have it in several bundles, and pass values from one copy to another.
 */
export function recognizeCopies(type: { prototype: object }, name: string): void {
  const brand = Symbol.for(`slotmesh.${name}`);
  Object.defineProperty(type.prototype, brand, { value: true });
  Object.defineProperty(type, Symbol.hasInstance, {
    value(this: object, value: unknown): boolean {
      if (this === type) return typeof value === 'object' && value !== null && brand in value;
      return Function.prototype[Symbol.hasInstance].call(this, value);
    },
  });
}
