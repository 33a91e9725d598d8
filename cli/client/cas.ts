/** `quorate cas KEY VALUE --expected OLD`: writes a key if it is as expected. */
import type { Expectation } from "../../service/client/index.ts";
import { UsageError } from "../common/exit-codes.ts";
import { positional, switchFlag, textFlag } from "../common/flags.ts";
import { clientCommand } from "./client-command.ts";

const parameters = {
  key: positional("key", "The key"),
  value: positional("value", "The new value"),
  expected: textFlag("expected", "VALUE", "Only if this is the present value"),
  revision: textFlag("revision", "N", "Only if this is its revision"),
  absent: switchFlag("absent", "Only if the key is absent"),
};

/** @throws UsageError unless exactly one of the three was asked for. */
function expectation(
  expected: string | undefined,
  revision: string | undefined,
  absent: boolean,
): Expectation {
  const given = [expected !== undefined, revision !== undefined, absent].filter(Boolean);
  if (given.length !== 1) throw new UsageError("give one of --expected, --revision and --absent");
  if (expected !== undefined) return { expected };
  if (revision === undefined) return { expected: null };
  if (!/^\d{1,15}$/.test(revision)) throw new UsageError(`--revision: ${revision} is not a number`);
  return { expectedRevision: Number(revision) };
}

export const command = clientCommand(
  "cas",
  "Compare and set: write a key only if it is as expected; exit code 4 if it is not",
  parameters,
  async ({ client }, { key, value, expected, revision, absent }) => {
    const only = expectation(expected, revision, absent);
    const written = await client.compareAndSet(key, value, only);
    return { text: `revision ${written.revision}`, json: written };
  },
);
