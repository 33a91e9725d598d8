--------------------------- MODULE StateFunctions ---------------------------
(* Definitions without parameters that read the state in roundabout ways.  *)
(* A cache that overlooks one of their variables changes the graph.        *)
EXTENDS Naturals, FiniteSets
VARIABLES x, y, z

--------------------------------- MODULE Inner ------------------------------
VARIABLE v
Below == {n \in 0..5 : n < v}
=============================================================================

Sum       == INSTANCE Inner WITH v <- x + y
Of(w)     == INSTANCE Inner WITH v <- w
Count(P(_)) == Cardinality({n \in 0..3 : P(n)})
UnderZ(n) == n < z
RECURSIVE Down(_)
Down(n)   == IF n = 0 THEN y ELSE Down(n - 1)

ByInstance  == Cardinality({n \in Sum!Below : TRUE})
ByParameter == Cardinality({n \in Of(z)!Below : TRUE})
ByLet       == LET I == INSTANCE Inner WITH v <- y IN Cardinality({n \in I!Below : n >= x})
ByOperator  == Count(UnderZ) + Count(LAMBDA n : n = x)
ByRecursion == Down(x)
ByExcept    == [[n \in {1} |-> x] EXCEPT ![1] = @ + z][1]
Endless     == {n \in Nat : n > x}
Guarded     == \E n \in {1} : x < 3 \/ z = n

Init == x = 0 /\ y = 0 /\ z = 0
Next == \/ x' = (x + 1) % 3 /\ Guarded' = TRUE /\ y' = y /\ z' = ByOperator % 3
        \/ y' = (ByInstance + ByExcept + 1) % 3 /\ x' = x /\ z' = ByRecursion'
        \/ z' = (ByParameter + ByLet + 1) % 3 /\ UNCHANGED <<x, y>>
        \/ x' \in 0..2 /\ 1 \in Endless /\ 1 \notin Endless' /\ UNCHANGED <<y, z>>
        \/ \E k \in {x, y} : x' = Cardinality(Of(k)!Below) /\ UNCHANGED <<y, z>>

Right == /\ ByInstance = x + y /\ ByParameter = z /\ ByRecursion = y
         /\ ByOperator = z + 1 /\ ByExcept = x + z
         /\ ByLet = IF y > x THEN y - x ELSE 0
=============================================================================
