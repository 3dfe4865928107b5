// The names of the directives as a type, so that a misspelt name or the wrong accessor is a compile error.

import type { Form } from './directive.ts';
import type { DIRECTIVES } from './index.ts';

declare global {
  /** The checks that a project has turned on. */
  interface SlotmeshChecks {}
}

/**
 * The main name of a directive whose value has this form, in a project that includes `types/directive-names.d.ts`. That file is not
 * published, so for other programs this is any string.
 */
export type DirectiveName<F extends Form = Form> = 'directiveNames' extends keyof SlotmeshChecks
  ? Extract<(typeof DIRECTIVES)[number], { readonly form?: F }>['name']
  : string;
