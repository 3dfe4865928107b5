// In a project that includes this file, `Config` takes only the names of the table: see packages/server/src/config/table/names.ts.

interface SlotmeshChecks {
  directiveNames: true;
}
