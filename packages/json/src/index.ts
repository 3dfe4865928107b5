import { defineExtension, type Extension } from '@slotmesh/extension';

/** The extension for JSON documents. */
export const json: Extension = defineExtension({ name: 'ReJSON', category: 'json', commands: [] });
