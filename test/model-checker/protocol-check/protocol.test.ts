/** What surrounds the processes of a protocol: its meaning, on protocols of a few lines. */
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
  lies: () => [{ to: "judge", message: "see?", ...(quotes && { quotes }) }],
  always: {
    "the judge is convinced only of what was signed": {
      over: "all",
      holds: ({ witness, judge }) => witness === "done" || judge === "in doubt",
    },
  },
  sometimes: { convinced: { over: "process", holds: (state) => state === "convinced" } },
});

describe("a liar", () => {
  const bounds = { network: "again", liars: ["liar"] } as const;
  const quotes = [{ from: "witness", message: "I saw it" }];

  it("shows what others signed, once they have, even if they sent it to the liar alone", async () => {
    const found = await checkProtocol(court(quotes), bounds);
    expect(found).toMatchObject({ verdict: "exhausted", distinct: 3, unreached: [] });
  });

  it("says at any time what needs no signature but its own", async () => {
    const found = await checkProtocol(court(undefined), bounds);
    expect(found.violation?.steps).toHaveLength(1);
  });

  it("quotes nothing where the network forgets what was sent", async () => {
    const check = checkProtocol(court(quotes), { ...bounds, network: "once" });
    await expect(check).rejects.toThrow('lies that quote need the network "again", not "once"');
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
