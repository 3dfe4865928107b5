// For the other packages of slotmesh. This entry may change in any release.

export {
  isEmptyModuleAux,
  type ModuleValue,
  moduleId,
  moduleParts,
} from '../decoding/decode-module.ts';
export {
  EXTENSION_MARK,
  extensionNameOf,
  IMPORT_MARK,
  KNOWN_EXTENSIONS,
  PARTIAL_VERSION,
  requirementsOf,
  requirementText,
  versionedName,
  versionedNames,
} from '../decoding/extension-names.ts';
export { searchDataOf } from '../decoding/search-data.ts';
export { RdbExcerpts } from '../excerpt.ts';
export { ModulePart } from '../format.ts';
