export type { View } from '@slotmesh/observer';
