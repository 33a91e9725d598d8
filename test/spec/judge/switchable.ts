/** Copies of the statements that call any kernel and any `host/`, in place of the real ones. */
import { globSync, readFileSync } from "node:fs";
import { importSources } from "../../../lib/import-sources.ts";
import type { Kernel } from "../../../model-checker/raft/model/kernel.ts";
import type * as Cluster from "../../../spec/statement/cluster.ts";
import type * as Progress from "../../../spec/statement/progress/index.ts";
import type * as System from "../../../spec/statement/system.ts";
import type { HostCode } from "./answering-host.ts";

const root = `${import.meta.dirname}/../../..`;

const switchable = (...names: string[]) => `export const chosen = {};
  ${names.map((it) => `export const ${it} = (...args) => chosen.code.${it}(...args);`).join("\n")}`;

const sources = new Map(
  globSync("{kernel,state-machine,spec/statement,spec/statement/progress}/*.ts", { cwd: root }).map(
    (path) => [path.replaceAll("\\", "/"), readFileSync(`${root}/${path}`, "utf8")],
  ),
)
  .set("kernel/index.ts", switchable("step", "recover", "durableAfter", "initialDurable"))
  .set("host/index.ts", switchable("startHost", "stepHost"));

type Switch<Code> = { chosen: { code: Code } };

export const [ofCluster, ofSystem, ofProgress, { chosen: chosenKernel }, { chosen: chosenHost }] =
  (await importSources(sources, "the judged statements", [
    ...[
      "spec/statement/cluster.ts",
      "spec/statement/system.ts",
      "spec/statement/progress/index.ts",
    ],
    ...["kernel/index.ts", "host/index.ts"],
  ])) as [typeof Cluster, typeof System, typeof Progress, Switch<Kernel>, Switch<HostCode>];
