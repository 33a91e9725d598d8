import { expect, it } from "vitest";
import { file, quorateProcess, transcript } from "../run.ts";

it("a search for liveness stops before its heap is full, and decides nothing", async () => {
  const units = [
    "---- MODULE Heap ----",
    "EXTENDS Naturals",
    "VARIABLE f",
    "Next == f' = [i \\in 1..200 |-> f[i] + 1]",
    "Spec == f = [i \\in 1..200 |-> i] /\\ [][Next]_f /\\ WF_f(Next)",
    "P == <>(f[1] = 0)",
    "====",
  ];
  file("Heap.cfg", "SPECIFICATION Spec PROPERTY P");
  const args = ["tla", "check", file("Heap.tla", units.join("\n"))];
  const env = { NODE_OPTIONS: "--max-old-space-size=256" };
  const report = transcript(await quorateProcess([...args, "--quiet"], { env }));
  expect(report.replace(/\d[\d,]* states/, "N states")).toMatchSnapshot();
});
