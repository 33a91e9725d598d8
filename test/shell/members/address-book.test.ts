import { expect, it } from "vitest";
import { LocalAdmission } from "../../../shell/identity/local-admission.ts";
import { recordCommand } from "../../../shell/identity/record.ts";
import { AddressBook } from "../../../shell/members/address-book.ts";
import { memoryRegistry } from "../../../shell/testing/memory-storage.ts";

it("a founder that was removed before the first replicated address is dialled no more", () => {
  let dialled: readonly string[] = [];
  const transport = {
    dialsAddresses: true,
    setPeers: (peers: ReadonlyMap<string, string>) => {
      dialled = [...peers.keys()];
    },
  };
  const peers = new Map(Object.entries({ n1: "a:1", n2: "b:1", n3: "c:1" }));
  const registry = memoryRegistry("d1");
  registry.remove(["n3"]);
  const admission = new LocalAdmission("n1", registry, () => {});
  const book = new AddressBook({ id: "n1", peers }, transport, admission, registry);
  const command = recordCommand({ id: "c", incarnations: {}, addresses: { n4: "c:1" } });
  book.applied({ index: 1, term: 1, payload: { kind: "command", command } });
  expect(dialled).toEqual(["n1", "n2", "n4"]);
});
