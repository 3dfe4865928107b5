/**
 * A `SlotStore` is four synchronous functions over your data. A `SlotSender` reads slots from one store as numbered pieces, and a
 * `SlotReceiver` writes them into another. Send the piece that the receiver names as `wanted`, until it `isComplete`.
 *
 * @packageDocumentation
 */

export { SlotReceiver } from './slot-receiver.ts';
export { SlotSender } from './slot-sender.ts';
export { type SlotStore, StoreError } from './slot-store.ts';
