import type { FamilyHandlers } from '../../engine/command-handler.ts';
import {
  aclCatCommand,
  aclDryrunCommand,
  aclGenpassCommand,
  aclLogCommand,
  aclWhoamiCommand,
} from './acl.ts';
import {
  aclDeluserCommand,
  aclGetuserCommand,
  aclListCommand,
  aclLoadCommand,
  aclSaveCommand,
  aclSetuserCommand,
  aclUsersCommand,
} from './user-commands.ts';

export const ACL: FamilyHandlers<'acl'> = {
  'acl|cat': aclCatCommand,
  'acl|deluser': aclDeluserCommand,
  'acl|dryrun': aclDryrunCommand,
  'acl|genpass': aclGenpassCommand,
  'acl|getuser': aclGetuserCommand,
  'acl|list': aclListCommand,
  'acl|load': aclLoadCommand,
  'acl|log': aclLogCommand,
  'acl|save': aclSaveCommand,
  'acl|setuser': aclSetuserCommand,
  'acl|users': aclUsersCommand,
  'acl|whoami': aclWhoamiCommand,
};
