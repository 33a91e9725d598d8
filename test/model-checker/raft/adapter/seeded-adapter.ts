/** The kernel's example adapter as a process, with the seeded bug that its argument names. */
import { serve } from "../../../../examples/adapters/kernel.ts";
import { bugNamed } from "../../../../model-checker/raft/catalog/bugs/index.ts";
import { kernelWith } from "../../../../model-checker/raft/catalog/bugs/load.ts";

const kernel = await kernelWith(bugNamed(process.argv[2] ?? ""));
serve(process.argv[3] === "with-assertions" ? kernel : (kernel.withoutAssertions ?? kernel));
