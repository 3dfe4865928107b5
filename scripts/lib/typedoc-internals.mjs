// A plugin of TypeDoc: leaves out the names that a release has exported, but that only our own packages need. They keep working.
// The list takes no new names: those go to the entry `internal`.

/** By package. */
const INTERNALS = {
  acl: 'sha1 sha1Hex userBytes',
  arena: `FREE_HEAD PROBE_WORDS QUEUE_BUFFERS QueueBuffers Slabs announceReleasedMemory
    mappedSharedBuffer noteReleasedMemory sameWords writeWords`,
  collections: `LARGE_ENCODING TreeMover addTreeMemory openTree saveTree scanPositionOf treeCount
    treeMemory treeValueBytes writeTreeHead`,
  keyspace: 'HeldValue QUEUE_BUFFERS copyBytes writeBytes',
  lua: 'requireMemory',
  'memory-host': 'LineKind LineValues emptyDataFile formedFiles lineParser primaryNumber',
  node: 'GuestNode GuestOptions',
  rdb: 'SKIP_COLLECTIONS',
  replication: 'ParkedBlock',
  resp: 'isFinalBuffer isSpace writeBytes',
  server: 'errorText',
};

/** Runs after typedoc-names.mjs has named the modules. */
const PRIORITY = -1;

/** @param {any} app TypeDoc's `Application`; its types are not installed here */
export function load(app) {
  const remove = (/** @type {any} */ { project }) => {
    // All are looked up first, because a removal also removes the re-exports of a name.
    const found = Object.entries(INTERNALS).flatMap(([owner, names]) =>
      names.split(/\s+/).map((name) => {
        const reflection = project.getChildByName([`@slotmesh/${owner}`, name]);
        if (reflection === undefined) throw new Error(`${owner} does not export ${name}`);
        return reflection;
      }),
    );
    for (const reflection of found) project.removeReflection(reflection);
  };
  app.converter.on('resolveBegin', remove, PRIORITY);
}
