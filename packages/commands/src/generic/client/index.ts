import type { FamilyHandlers } from '../../engine/command-handler.ts';
import {
  clientCapaCommand,
  clientGetnameCommand,
  clientIdCommand,
  clientImportSourceCommand,
  clientInfoCommand,
  clientNoEvictCommand,
  clientNoTouchCommand,
  clientReplyCommand,
  clientSetinfoCommand,
  clientSetnameCommand,
  clientUnblockCommand,
} from './client.ts';
import { clientKillCommand, clientListCommand } from './client-list.ts';
import { clientPauseCommand, clientUnpauseCommand } from './client-pause.ts';
import {
  clientCachingCommand,
  clientGetredirCommand,
  clientTrackingCommand,
  clientTrackinginfoCommand,
} from './client-tracking.ts';

export const CLIENT: FamilyHandlers<'client'> = {
  'client|caching': clientCachingCommand,
  'client|capa': clientCapaCommand,
  'client|getname': clientGetnameCommand,
  'client|getredir': clientGetredirCommand,
  'client|id': clientIdCommand,
  'client|import-source': clientImportSourceCommand,
  'client|info': clientInfoCommand,
  'client|kill': clientKillCommand,
  'client|list': clientListCommand,
  'client|no-evict': clientNoEvictCommand,
  'client|no-touch': clientNoTouchCommand,
  'client|pause': clientPauseCommand,
  'client|reply': clientReplyCommand,
  'client|setinfo': clientSetinfoCommand,
  'client|setname': clientSetnameCommand,
  'client|tracking': clientTrackingCommand,
  'client|trackinginfo': clientTrackinginfoCommand,
  'client|unblock': clientUnblockCommand,
  'client|unpause': clientUnpauseCommand,
};
