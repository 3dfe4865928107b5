import { defineExtension, type Extension } from '@slotmesh/extension';

/** The extension for Bloom filters. */
export const bloom: Extension = defineExtension({ name: 'bf', category: 'bloom', commands: [] });
