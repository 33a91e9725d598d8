/**
 * The words in the texts of the standard modules, in the order of their first appearance. TLC
 * orders strings by where it first meets them, as names too: in `{"b", "a"}` it finds "a" first,
 * for `a` is a name in the module Naturals.
 */

/** A module's words, and the modules that it needs. */
export interface ModuleWords {
  readonly text: string;
  readonly extended: readonly string[];
  readonly instanced: readonly string[];
}

/** Each paragraph has a module's name, what it extends, what it instantiates, and its words. */
const WORDS = `
Naturals | - | - | Nat a b CHOOSE n TRUE

Integers | Naturals | - | Int a 0

Reals | Integers | - | Real a b CHOOSE m Infinity i r

Sequences | - | Naturals | Seq S UNION 1 n Nat Len s CHOOSE DOMAIN t i IF THEN ELSE Append e Head
Tail CASE SubSeq m SelectSeq Test _ LET F 0 IN

FiniteSets | - | Naturals Sequences | IsFiniteSet S seq Seq s n 1 Len Cardinality LET CS T SUBSET
IF THEN 0 ELSE CHOOSE x IN

TLC | - | Naturals Sequences FiniteSets | Print out val PrintT TRUE Assert IF THEN ELSE CHOOSE v
JavaTime n Nat TLCGet i TLCSet d e x f g DOMAIN Permutations S w SortSeq s Op _ LET Perm p 1 Len j
IN RandomElement Any ToString a b STRING TLCEval

Bags | TLC | Naturals | IsABag B DOMAIN n Nat 0 BagToSet SetToBag S e 1 BagIn EmptyBag B1 B2 IF
THEN ELSE LET IN d Sum f DSum SUBSET elt CHOOSE TRUE BagUnion UNION SubBag RemoveFromDom x y
Combine BagSet i Biggest Range r s RSB BB BagOfAll F _ BagCardinality CopiesIn

TLCExt | - | TLC Integers | AssertEq a b IF THEN PrintT ELSE AssertError err exp LET FailsEval e
CHOOSE BOOLEAN TRUE TLCError s STRING IN Assert TLCGetOrDefault key defaultVal n TLCGetAndSet Op _
val oldVal v TLCSet Trace CounterExample ToTrace CE TLCModelValue str ToString TLCDefer expression
TLCNoOp PickSuccessor bool TLCCache closure TLCFP var i Int TLCEvalDefinition definitionName

Randomization | - | Naturals FiniteSets | RandomSubset k S CHOOSE T SUBSET Cardinality
RandomSetOfSubsets n TestRandomSetOfSubsets i 1 5

Folds | - | - | MapThenFoldSet op _ base f choose S LET iter s SUBSET IF THEN ELSE x IN

Functions | Integers Folds | - | Restrict f S x RestrictDomain Test _ DOMAIN RestrictValues LET IN
IsRestriction narrow wide Range Pointwise g T e Inverse t CHOOSE s AntiFunction IsInjective a b
Injection M Surjection Bijection ExistsInjection ExistsSurjection ExistsBijection
FoldFunctionOnSet op base fun indices MapThenFoldSet LAMBDA i TRUE FoldFunction SumFunctionOnSet 0
SumFunction

FiniteSetsExt | Integers FiniteSets Folds Functions | - | FoldSet op _ base set MapThenFoldSet
LAMBDA x s CHOOSE TRUE SumSet 0 ProductSet y 1 ReduceSet acc MapThenSumSet FlattenSet S UNION
SymDiff A B Quantify P Cardinality kSubset k SUBSET Max Min Choices Sets LET ChoiceFunction Ts f T
IN Range ChooseUnique

SequencesExt | Sequences Naturals FiniteSets FiniteSetsExt Folds Functions Bags TLC | - | ToSet s
i DOMAIN ToBag x Range Cardinality SetToSeq S CHOOSE f 1 IsInjective SetToSeqs LET D IN j
SetToSortSeq op _ SortSeq SetToAllKPermutations UNION SUBSET TupleOf set n SeqOf m 0 BoundedSeq
Contains e Len IsSorted Reverse Remove SelectSeq LAMBDA t ReplaceAll old new IF THEN ELSE
SelectInSeq seq Test I Min SelectInSubSeq from to SubSeq SelectLastInSeq Max SelectLastInSubSeq
InsertAt ReplaceAt EXCEPT RemoveAt RemoveFirst v RemoveFirstMatch Cons elt Snoc Append Front Last
IsPrefix IsStrictPrefix IsSuffix IsStrictSuffix Prefixes l CommonPrefixes P prefix
LongestCommonPrefix longest other Suffixes SeqMod a b FoldSeq base FoldFunction FoldLeft
MapThenFoldSet y FoldRight FoldLeftDomain FoldRightDomain FlattenSeq seqs flatten Zip Interleave
CASE u SubSeqs AllSubSeqs IndexFirstSubSeq last ReplaceSubSeqAt r suffix ReplaceFirstSubSeq
ReplaceAllSubSeqs z match comp p q R T g OTHER

BagsExt | - | Bags Integers Folds | BagAdd B x IF DOMAIN THEN e 1 ELSE BagRemove BagRemoveAll
MapThenFoldBag op _ base f choose LET handle pow n Nat 0 IN MapThenFoldSet LAMBDA S CHOOSE TRUE
FoldBag SumBag y ProductBag

TLAPS | - | - | SimpleArithmetic TRUE SMT SMTT X CVC3 CVC3T CVC4 CVC4T Yices YicesT veriT veriTT
Zipper ZipperT Z3 Z3T Spass SpassT LS4 LS4T PTL Zenon ZenonT Isa IsaT IsaM IsaMT Y
IsaWithSetExtensionality THEOREM SetExtensionality S T x OBVIOUS NoSetContainsEverything SlowZenon
SlowerZenon VerySlowZenon SlowestZenon Auto SlowAuto SlowerAuto SlowestAuto Force SlowForce
SlowerForce SlowestForce SimplifyAndSolve SlowSimplifyAndSolve SlowerSimplifyAndSolve
SlowestSimplifyAndSolve Simplification SlowSimplification SlowerSimplification
SlowestSimplification Blast SlowBlast SlowerBlast SlowestBlast AutoBlast AllProvers AllProversT
AllSMT AllSMTT AllIsa AllIsaT ExpandENABLED ExpandCdot AutoUSE Lambdify ENABLEDaxioms
LevelComparison EnabledWrapper Op _ FALSE CdotWrapper Trivial

Json | - | Sequences FiniteSets TLC | IsSequence F D TRUE FALSE ToJsonKeyValue d ToString
ToJsonObjectString _ LET CHOOSE IN IF DOMAIN THEN ELSE ToJsonArrayString ToJsonString IsFiniteSet
ToJson value ToJsonArray ToJsonObject JsonSerialize absoluteFilename JsonDeserialize val
ndJsonSerialize ndJsonDeserialize

IOUtils | - | TLC Integers | IOSerialize val absoluteFilename compress TRUE IODeserialize compressed
CHOOSE Serialize value dest options r exitValue Int stdout STRING stderr Deserialize src IOExec
command IOEnvExec env IOExecTemplate commandTemplate parameters IOEnvExecTemplate IOEnv atoi str i
ToString

CSV | - | TLC Integers | CSVWrite template val file TRUE CSVWriteRecord record delim headers CSVRead
columns delimiter CSVRecords CHOOSE n Nat

SVG | - | Naturals Sequences Integers TLC FiniteSets | Merge r1 r2 LET D1 DOMAIN D2 IN k IF THEN
ELSE SVGElem _name _attrs _children _innerText name attrs children innerText Line x1 y1 x2 y2
svgAttrs ToString Circle cx cy r Rect x y w h width height Text text Group Svg SVGElemToString elem
TRUE NodeOfRingNetwork n m 0 NodesOfDirectedMultiGraph nodes edges options CHOOSE f Int PointOnLine
from to segment

GraphViz | - | - | DotDiGraph G VL _ EL TRUE

HTML | - | Sequences SequencesExt | HTMLFill string args LET f str x ReplaceFirstSubSeq 2 1 IN
FoldLeft StringSeqToString string_seq separator str1 str2 IF THEN ELSE HTMLDocument header body
list_of_scripts HTMLClass classname attribute_list HTMLAttribute name value HTMLDefaultStyle
HTMLStyleSheet class_list HTMLScriptFile HTMLScript children HTMLLink type HTMLHeader title
list_of_links HTMLBody HTMLFrame id HTMLGridContainer HTMLBox size HTMLCircle HTMLText text HTMLSVG
viewBox svgString HTMLSize width height HTMLNewLine HTMLFlexCenterAttributes HTMLJSLineElems fromID
destID HTMLJSLine color HTMLJSLineDash HTMLJSKeyListener events HTMLJSNavigationKey key file

ShiViz | - | Integers Json TLC Toolbox | FnHost LET host i DOMAIN _TETrace IF 1 THEN ELSE pc CHOOSE
p IN TLCEval Host _TEPosition clock n 0 sum F G d FnClock vclock Clock ToJsonObject

Relation | - | Naturals FiniteSets | IsReflexive R S x IsReflexiveUnder op _ y IsIrreflexive
IsIrreflexiveUnder IsSymmetric IsSymmetricUnder IsAntiSymmetric IsAntiSymmetricUnder IsAsymmetric
IsAsymmetricUnder IsTransitive z IsTransitiveUnder IsStrictlyPartiallyOrdered
IsStrictlyPartiallyOrderedUnder IsPartiallyOrdered IsPartiallyOrderedUnder IsStrictlyTotallyOrdered
IsStrictlyTotallyOrderedUnder IsTotallyOrdered IsTotallyOrderedUnder TransitiveClosure LET N
Cardinality trcl n Nat IF 0 THEN ELSE 1 IN ReflexiveTransitiveClosure IsConnected rtrcl

Graphs | - | Naturals Sequences SequencesExt FiniteSets | IsDirectedGraph G node edge
DirectedSubgraph H SUBSET Transpose e 2 1 IsUndirectedGraph UndirectedSubgraph Path p Seq i Len
SimplePath SeqOf Cardinality DOMAIN AreConnectedIn m n ConnectionsIn LET C N IF THEN ELSE u CHOOSE
TRUE Cu IN IsStronglyConnected IsTreeWithRoot r f

UndirectedGraphs | - | Naturals Sequences SequencesExt FiniteSets Folds | IsUndirectedGraph G node
edge e a b IsLoopFreeUndirectedGraph UndirectedSubgraph H SUBSET Path p Seq i 1 Len SimplePath SeqOf
Cardinality DOMAIN ConnectedComponents LET base n choice E CHOOSE TRUE firstNode secondNode
nodesOfEdge merge comps compA c compB 2 IN IF THEN ELSE MapThenFoldSet AreConnectedIn m comp
IsStronglyConnected

Bitwise | - | Integers | And _ x y n m LET exp 2 IN IF 0 THEN ELSE 1 Or xdm ydm Xor NotR Not a
shiftR pos odd z

Combinatorics | Naturals | - | factorial n Nat IF 0 THEN 1 ELSE choose k

DyadicRationals | - | FiniteSets Integers Sequences FiniteSetsExt TLC | Divides p q d 1 Divisors GCD
n m Max Rational num den Reduce LET gcd IN IF THEN ELSE IsDyadicRational r i 0 2 Zero One Add lcn qq
pp Half PrettyPrint ToString

VectorClocks | Naturals Sequences Functions | - | concurrent v1 v2 i j DOMAIN happenedBefore
IsCausalOrder log clock _ 1 Len LET Fill c D d IF THEN ELSE 0 vci vcj IN CausalOrder node domain
CHOOSE newlog f Range

Statistics | Naturals | - | ChiSquare expected actual alpha TRUE
`;

function wordsOf(paragraph: string): readonly [string, ModuleWords] {
  const [name = "", extended = "", instanced = "", words = ""] = paragraph.split(/\s*\|\s*/);
  const listed = (names: string) => (names === "-" ? [] : names.split(/\s+/));
  const modules = { extended: listed(extended), instanced: listed(instanced) };
  const text = [name, ...modules.extended, ...modules.instanced, words].join(" ");
  return [name, { text, ...modules }];
}

export const standardWords: ReadonlyMap<string, ModuleWords> = new Map(
  WORDS.trim().split("\n\n").map(wordsOf),
);

/** The words and symbols that TLC knows before it reads a module. */
export const BUILT_IN =
  "STRING FALSE TRUE BOOLEAN = /= . ' \\lnot \\neg \\land \\lor \\equiv => SUBSET UNION DOMAIN " +
  "\\subseteq \\in \\notin \\ \\intersect \\union \\times ~> [] <> ENABLED UNCHANGED \\cdot -+-> " +
  "[ ^ / * - -. + ^+ ^* ^# < \\leq > \\geq ... .. | || && & $$ $ ?? %% % ## ++ -- ** // ^^ @@ " +
  "!! |- |= -| =| <: :> := ::= ~ /\\ \\/ <=> # <= =< >= \\X \\cap \\cup (+) (-) (.) (/) (\\X) @";
