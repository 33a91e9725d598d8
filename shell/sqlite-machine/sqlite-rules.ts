/** What the SQL of a command must not do. Each function gives the reason, or null if it may. */
import { constants } from "node:sqlite";

/** What SQLite tells an authorizer beside the action. */
export type About = readonly (string | null)[];

/** With an argument, these only read, or set what is in the file or ends with the transaction. */
const STEADY_PRAGMAS =
  /^(user_version|application_id|defer_foreign_keys|(table|index|foreign_key)_\w+|\w+_check)$/i;
/** Even without an argument, these depend on the server. */
const UNSTEADY_PRAGMAS = /^(optimize|schema_version|database_list)$/i;
/** So do these, which only the strict rules refuse. */
const LOCAL_PRAGMAS =
  /^(cell_size_check|(page|freelist)_count|auto_vacuum|(function|module)_list|temp_store_\w+)$/i;
const OWN_TABLES = /^quorate_(machine|sessions)$/i;

export const TO_MIGRATE = "to rebuild a table, mark the command with the option `isMigration`";

export function isPragma(action: number, [name]: About, wanted: string): boolean {
  return action === constants.SQLITE_PRAGMA && name?.toLowerCase() === wanted;
}

/** The rules for every command. Stored logs depend on them, so they must not change. */
export function refusalOf(action: number, about: About): string | null {
  const [name, value, schema] = about;
  if (action === constants.SQLITE_TRANSACTION) return "begin or end a transaction";
  if (action === constants.SQLITE_ATTACH) return "attach a database";
  if (action === constants.SQLITE_INSERT && schema === "temp") return "make anything temporary";
  if (action !== constants.SQLITE_PRAGMA) return null;
  const isSteady =
    value === null ? !UNSTEADY_PRAGMAS.test(`${name}`) : STEADY_PRAGMAS.test(`${name}`);
  if (isSteady) return null;
  const what = `use PRAGMA ${name}`;
  return isPragma(action, about, "foreign_keys") ? `${what}: ${TO_MIGRATE}` : what;
}

export function readOfLocal(table: string): string {
  return `read ${table}, which differs between servers`;
}

/** The rules of `strictness.ts`. */
export function strictRefusalOf(action: number, about: About): string | null {
  const [name, detail, schema] = about;
  if (action === constants.SQLITE_PRAGMA) {
    // A full-text index asks for it too, but names the schema.
    const isDataVersion = isPragma(action, about, "data_version") && schema === null;
    return isDataVersion || LOCAL_PRAGMAS.test(`${name}`) ? `use PRAGMA ${name}` : null;
  }
  if (action === constants.SQLITE_READ) {
    return name === "quorate_machine" && detail === "owner" ? readOfLocal(name) : null;
  }
  if (action === constants.SQLITE_CREATE_VTABLE && detail?.toLowerCase() === "dbstat") {
    return readOfLocal("dbstat");
  }
  const table = changedTable(action, about);
  return OWN_TABLES.test(table) ? `change ${table}` : null;
}

/** Empty if the action changes none. */
export function changedTable(action: number, [first, second]: About): string {
  switch (action) {
    case constants.SQLITE_INSERT:
    case constants.SQLITE_UPDATE:
    case constants.SQLITE_DELETE:
      return `${first}`;
    case constants.SQLITE_ALTER_TABLE:
    case constants.SQLITE_CREATE_INDEX:
    case constants.SQLITE_CREATE_TRIGGER:
      return `${second}`;
    default:
      return "";
  }
}
