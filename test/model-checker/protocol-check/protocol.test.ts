/** The semantics of Byzantine processes, and the validation of field names. */
import { describe, expect, it } from "vitest";
import {
  type ByzantineMessage,
  checkProtocol,
  type Protocol,
} from "../../../model-checker/index.ts";

/** The judge believes the liar if it shows what the witness signed. */
const court = (quotes: ByzantineMessage<string>["quotes"]): Protocol<string, string> => ({
  processes: { witness: "silent", judge: "in doubt", liar: "" },
  inputs: (name, state) => (name === "witness" && state === "silent" ? ["sign"] : []),
  step(_name, _process, event) {
    if (event.kind === "message") return { next: "convinced" };
    return { next: "done", sent: [{ to: "liar", message: "I saw it" }] };
  },
  byzantineMessages: () => [{ to: "judge", message: "see?", ...(quotes && { quotes }) }],
  always: {
    "the judge is convinced only of what was signed": {
      over: "all",
      holds: ({ witness, judge }) => witness === "done" || judge === "in doubt",
    },
  },
  sometimes: { convinced: { over: "process", holds: (state) => state === "convinced" } },
});

describe("a Byzantine process", () => {
  const bounds = { network: "unordered-duplicating", byzantine: ["liar"] } as const;
  const quotes = [{ from: "witness", message: "I saw it" }];

  it("relays a signed message once it was sent, even if only to itself", async () => {
    const found = await checkProtocol(court(quotes), bounds);
    expect(found).toMatchObject({ verdict: "exhausted", distinct: 3, unreached: [] });
  });

  it("sends a message without quotes at any time", async () => {
    const found = await checkProtocol(court(undefined), bounds);
    expect(found.violation?.steps).toHaveLength(1);
  });

  it("may quote only on a duplicating network", async () => {
    const check = checkProtocol(court(quotes), { ...bounds, network: "unordered-non-duplicating" });
    await expect(check).rejects.toThrow('quotes need the network "unordered-duplicating"');
  });
});

describe("a misspelt name is refused, because the check would leave it out", () => {
  const given = court(undefined);
  const misspelt: Record<string, () => Promise<unknown>> = {
    "protocol: there is no alway;": () =>
      checkProtocol({ ...given, alway: {} } as Protocol<string, string>),
    "bounds: there is no crashs;": () => checkProtocol(given, { crashs: 1 } as object),
    "options: there is no maxState;": () => checkProtocol(given, {}, { maxState: 1 } as object),
  };

  it.each(Object.entries(misspelt))("%s", async (message, check) => {
    await expect(check()).rejects.toThrow(message);
  });
});
