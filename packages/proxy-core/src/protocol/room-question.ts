import { encodeCommand } from '@slotmesh/resp';

/** The proxy asks a node this while it keeps idle connections there. The question is in no metric. */
export const ROOM_QUESTION: Uint8Array = encodeCommand(['INFO', 'clients', 'stats']);
