export { ListenError } from '@slotmesh/io';
export { RedisProxy } from './proxy.ts';
export type { ProxyRestSettings } from './settings/rest-settings.ts';
export { type ProxySettings, SettingsError } from './settings/settings.ts';
export { WorkerError } from './workers/worker-group.ts';
