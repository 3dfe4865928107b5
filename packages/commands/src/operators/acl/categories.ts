import { type Command, type CommandTable, categoriesOf } from '@slotmesh/command-table';

const membersByTable = new WeakMap<CommandTable, ReadonlyMap<string, readonly Command[]>>();

/** The commands of an ACL category, in the order of the table. */
export function commandsIn(table: CommandTable, category: string): readonly Command[] {
  const members = membersByTable.get(table) ?? groupByCategory(table);
  membersByTable.set(table, members);
  return members.get(category) ?? [];
}

function groupByCategory(table: CommandTable): Map<string, Command[]> {
  const members = new Map<string, Command[]>();
  for (const command of table.all) {
    for (const category of categoriesOf(command.facts)) {
      const commands = members.get(category) ?? [];
      commands.push(command);
      members.set(category, commands);
    }
  }
  return members;
}
