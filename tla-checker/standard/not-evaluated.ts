/**
 * Modules of TLC and the community that depend on the run, on files or on randomness. A
 * specification may extend them: only the use of an operator is refused.
 */
import { equal, modelValue, TlaString, type Value } from "../values/index.ts";
import { operator, refused, type StandardModule, standardModule } from "./operator.ts";
import { printT } from "./tlc.ts";

const RUN_DEPENDENT = "its value depends on the run of the checker, not on the state";
const FILE_IO = "it reads or writes files";
const NONDETERMINISTIC = "its value depends on chance";
const GRAPHICS = "it draws pictures";
const EXTERNAL_LOGS = "it is for what other programs have recorded";
const REAL_ARITHMETIC = "it calculates with real numbers";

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

const runDependent = refusing(
  RUN_DEPENDENT,
  "AssertError/00 TLCGetOrDefault/00 TLCGetAndSet/0200 Trace CounterExample ToTrace/0 " +
    "TLCDefer/0 PickSuccessor/0 TLCFP/0 TLCEvalDefinition/0",
);

/** The operators of TLCExt that can be evaluated. */
const tlcExt = standardModule(
  [],
  [
    ...runDependent.operators.values(),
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
  ["Toolbox", refusing(RUN_DEPENDENT, "_TETrace _TEPosition")],
  [
    "Randomization",
    refusing(NONDETERMINISTIC, "RandomSubset/00 RandomSetOfSubsets/000 TestRandomSetOfSubsets/000"),
  ],
  [
    "Json",
    refusing(
      FILE_IO,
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
          FILE_IO,
          "IOSerialize/000 IODeserialize/00 Serialize/000 Deserialize/00 IOExec/0 IOEnvExec/00 " +
            "IOExecTemplate/00 IOEnvExecTemplate/000 atoi/0 zeroPadN/00",
        ).operators.values(),
        refused("IOEnv", 0, "its value depends on the environment variables of the process"),
      ],
    ),
  ],
  ["CSV", refusing(FILE_IO, "CSVWrite/000 CSVWriteRecord/0000 CSVRead/000 CSVRecords/0")],
  [
    "SVG",
    refusing(
      GRAPHICS,
      "SVGElem/0000 Line/00000 Circle/0000 Rect/00000 Text/0000 Image/000000 Group/00 Svg/00 " +
        "SVGDoc/000000 SVGElemToString/0 NodeOfRingNetwork/00000 NodesOfDirectedMultiGraph/000 " +
        "PointOnLine/000 SVGSerialize/000",
    ),
  ],
  [
    "HTML",
    refusing(
      GRAPHICS,
      "HTMLFill/00 HTMLDocument/000 HTMLClass/00 HTMLAttribute/00 HTMLDefaultStyle " +
        "HTMLStyleSheet/0 HTMLScriptFile/0 HTMLScript/0 HTMLLink/00 HTMLHeader/000 HTMLBody/0 " +
        "HTMLFrame/00 HTMLGridContainer/000 HTMLBox/0000 HTMLCircle/0000 HTMLText/00 " +
        "HTMLSVG/0000 HTMLSize/00 HTMLNewLine HTMLFlexCenterAttributes HTMLJSLineElems/00 " +
        "HTMLJSLine/0000 HTMLJSLineDash/0000 HTMLJSKeyListener/0 HTMLJSNavigationKey/00",
    ),
  ],
  ["GraphViz", refusing(GRAPHICS, "DotDiGraph/011")],
  ["ShiViz", refusing(GRAPHICS, "Host Clock")],
  ["VectorClocks", refusing(EXTERNAL_LOGS, "IsCausalOrder/01 CausalOrder/0111")],
  ["Statistics", refusing(EXTERNAL_LOGS, "ChiSquare/000")],
  ["DifferentialEquations", refusing(REAL_ARITHMETIC, "Integrate/0000")],
];
