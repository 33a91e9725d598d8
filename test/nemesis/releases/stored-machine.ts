/**
 * The service's state machine on `sqliteMachine`. Its database has every command as a row, and its
 * view is what those rows give. So whatever the database loses or doubles, clients see.
 */
import { join } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { serviceMachine } from "../../../service/machine.ts";
import { sqliteMachine } from "../../../shell/index.ts";

export function storedMachine(dataDir: string) {
  const machine = serviceMachine();
  let state = machine.initial;
  const own = sqliteMachine({
    file: join(dataDir, "machine", "commands.sqlite"),
    schema: "CREATE TABLE commands (serial INTEGER PRIMARY KEY, entry INTEGER, text TEXT)",
    apply(db, text, index) {
      db.prepare("INSERT INTO commands (entry, text) VALUES (?, ?)").run(index, text);
      return machine.apply(state, text, index);
    },
  });
  const reread = (): void => {
    const rows = (own.view!() as DatabaseSync).prepare("SELECT * FROM commands ORDER BY serial");
    state = machine.initial;
    for (const { text, entry } of rows.iterate()) {
      state = machine.apply(state, String(text), Number(entry)).state;
    }
  };
  return {
    ...own,
    async open(owner: string) {
      const found = await own.open(owner);
      reread();
      return found;
    },
    install: (bytes: AsyncIterable<Uint8Array>) => own.install(bytes).then(reread),
    apply(text: string, index: number, version: number) {
      const applied = own.apply(text, index, version);
      state = applied.state;
      return applied.response;
    },
    view: () => state,
  };
}
