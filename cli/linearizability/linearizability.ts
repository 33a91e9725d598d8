import * as Command from "effect/cli/Command";
import * as Flag from "effect/cli/Flag";
import { historyFormats, namedModels } from "../../linearizability/index.ts";
import { limitFlag, outputFlags, positional, switchFlag } from "../common/flags.ts";
import { concluding } from "../common/handler.ts";
import { runLinearizability } from "./run-linearizability.ts";

const parameters = {
  file: positional("file", "The history; - reads standard input"),
  model: Flag.Literals("model", [...namedModels.keys()]).pipe(
    Flag.withMetavar("NAME"),
    Flag.withDescription("The sequential model of the object"),
  ),
  format: Flag.Literals("format", [...historyFormats, "auto"]).pipe(
    Flag.withMetavar("FORMAT"),
    Flag.withDescription("How the history is written"),
    Flag.withDefault("auto" as const),
  ),
  independent: switchFlag("independent", "Values are [key value], as of jepsen.independent"),
  maxSeconds: limitFlag("max-seconds", "SECONDS", "Stop after this time"),
  ...outputFlags,
};

const models = [...namedModels].map(([name, { about }]) => `  ${name}: ${about}`).join("\n");

const ABOUT = `Decide whether a history of concurrent operations is linearizable

An operation without a response, or with "info", may have taken effect at any time after its
invocation, or never. One that failed did not take effect.

Operations, by model:
${models}
Operations with different keys are on different objects.

json: lines or one array; "type" is invoke, ok, fail or info; a completion may leave out f and key.
  {"process": 0, "type": "invoke", "f": "put", "key": "x", "value": "1"}
  {"process": 0, "type": "ok"}
jepsen: jepsen.log or history.txt; lines that are no events are skipped.
  INFO  jepsen.util - 0 :invoke :cas [0 3]
  INFO  jepsen.util - 0 :fail   :cas [0 3]
porcupine: EDN, also of Jepsen and Knossos: maps with the fields of json as keywords.
  {:process 0, :type :ok, :f :get, :key "x", :value "1"}`;

export const command = Command.make("linearizability", parameters, (input) =>
  concluding(input, (session) => runLinearizability({ ...input, ...session })),
).pipe(
  Command.withDescription(ABOUT),
  Command.withExamples([
    { command: "quorate linearizability history.jsonl --model key-value", description: "A map" },
    {
      command: "quorate linearizability etcd.log --model cas-register --max-seconds 60",
      description: "Jepsen's log of a register",
    },
  ]),
);
