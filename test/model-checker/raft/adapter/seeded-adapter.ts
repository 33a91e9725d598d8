/** The kernel's example adapter as a process, with the seeded bug that its argument names. */
import { createInterface } from "node:readline";
import { adapterOf, greeting } from "../../../../examples/adapters/kernel.ts";
import { bugNamed } from "../../../../model-checker/raft/bugs/index.ts";
import { kernelWith } from "../../../../model-checker/raft/bugs/load.ts";

const kernel = await kernelWith(bugNamed(process.argv[2] ?? ""));
const answer = adapterOf(kernel.withoutAssertions ?? kernel);
console.log(JSON.stringify(greeting));
for await (const line of createInterface({ input: process.stdin })) {
  console.log(JSON.stringify(answer(JSON.parse(line))));
}
