/**
 * Modules of TLC and the community that depend on the run, on files or on randomness. A
 * specification may extend them: only the use of an operator is refused.
 */
import { equal, modelValue, TlaString, type Value } from "../values/index.ts";
import { operator, refused, type StandardModule, standardModule } from "./operator.ts";
import { printT } from "./tlc.ts";

const OF_THE_RUN = "its value depends on the run of the checker, not on the state";
const OF_FILES = "it reads or writes files";
const NONDETERMINISTIC = "its value depends on chance";
const OF_PICTURES = "it draws pictures";
const OF_LOGS = "it is for what other programs have recorded";
const OF_REALS = "it calculates with real numbers";

/** `Name`, or `Name/021` with the arity of each parameter: 0 for a value. */
function refusing(reason: string, operators: string): StandardModule {
  return standardModule(
    [],
    operators.split(" ").map((each) => {
      const [name = "", arities = ""] = each.split("/");
      return refused(name, [...arities].map(Number), reason);
    }),
  );
}

const ofTheRun = refusing(
  OF_THE_RUN,
  "AssertError/00 TLCGetOrDefault/00 TLCGetAndSet/0200 Trace CounterExample ToTrace/0 " +
    "TLCDefer/0 PickSuccessor/0 TLCFP/0 TLCEvalDefinition/0",
);

/** The operators of TLCExt that can be evaluated. */
const tlcExt = standardModule(
  [],
  [
    ...ofTheRun.operators.values(),
    operator("AssertEq", 2, (a: Value, b: Value) => {
      if (equal(a, b)) return true;
      printT(a);
      printT(b);
      return false;
    }),
    operator("TLCModelValue", 1, (name: Value) =>
      modelValue(name instanceof TlaString ? name.text : String(name)),
    ),
    operator("TLCNoOp", 1, (value: Value) => value),
    operator("TLCCache", 2, (value: Value) => value),
  ],
);

export const notEvaluated: readonly (readonly [string, StandardModule])[] = [
  ["TLCExt", tlcExt],
  ["Toolbox", refusing(OF_THE_RUN, "_TETrace _TEPosition")],
  [
    "Randomization",
    refusing(NONDETERMINISTIC, "RandomSubset/00 RandomSetOfSubsets/000 TestRandomSetOfSubsets/000"),
  ],
  [
    "Json",
    refusing(
      OF_FILES,
      "ToJson/0 ToJsonArray/0 ToJsonObject/0 JsonSerialize/00 JsonDeserialize/0 " +
        "ndJsonSerialize/00 ndJsonDeserialize/0",
    ),
  ],
  [
    "IOUtils",
    standardModule(
      [],
      [
        ...refusing(
          OF_FILES,
          "IOSerialize/000 IODeserialize/00 Serialize/000 Deserialize/00 IOExec/0 IOEnvExec/00 " +
            "IOExecTemplate/00 IOEnvExecTemplate/000 atoi/0 zeroPadN/00",
        ).operators.values(),
        refused("IOEnv", 0, "its value depends on the environment variables of the process"),
      ],
    ),
  ],
  ["CSV", refusing(OF_FILES, "CSVWrite/000 CSVWriteRecord/0000 CSVRead/000 CSVRecords/0")],
  [
    "SVG",
    refusing(
      OF_PICTURES,
      "SVGElem/0000 Line/00000 Circle/0000 Rect/00000 Text/0000 Image/000000 Group/00 Svg/00 " +
        "SVGDoc/000000 SVGElemToString/0 NodeOfRingNetwork/00000 NodesOfDirectedMultiGraph/000 " +
        "PointOnLine/000 SVGSerialize/000",
    ),
  ],
  [
    "HTML",
    refusing(
      OF_PICTURES,
      "HTMLFill/00 HTMLDocument/000 HTMLClass/00 HTMLAttribute/00 HTMLDefaultStyle " +
        "HTMLStyleSheet/0 HTMLScriptFile/0 HTMLScript/0 HTMLLink/00 HTMLHeader/000 HTMLBody/0 " +
        "HTMLFrame/00 HTMLGridContainer/000 HTMLBox/0000 HTMLCircle/0000 HTMLText/00 " +
        "HTMLSVG/0000 HTMLSize/00 HTMLNewLine HTMLFlexCenterAttributes HTMLJSLineElems/00 " +
        "HTMLJSLine/0000 HTMLJSLineDash/0000 HTMLJSKeyListener/0 HTMLJSNavigationKey/00",
    ),
  ],
  ["GraphViz", refusing(OF_PICTURES, "DotDiGraph/011")],
  ["ShiViz", refusing(OF_PICTURES, "Host Clock")],
  ["VectorClocks", refusing(OF_LOGS, "IsCausalOrder/01 CausalOrder/0111")],
  ["Statistics", refusing(OF_LOGS, "ChiSquare/000")],
  ["DifferentialEquations", refusing(OF_REALS, "Integrate/0000")],
];
