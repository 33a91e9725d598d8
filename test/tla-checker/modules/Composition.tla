---------------------------- MODULE Composition ----------------------------
(* Action composition. TLC needs -Dtlc2.tool.impl.Tool.cdot=true.          *)
EXTENDS Naturals, TLC
ASSUME TLCGet("-Dtlc2.tool.impl.Tool.cdot") = "true"
VARIABLES x, y

Init == x = 0 /\ y = 0

Up   == x' \in {x + 1, x + 2} /\ y' = y
Wrap == x' = x % 4 /\ y' \in {y, x \div 4}
Copy == x' = x /\ y' = x % 3
Even == x % 2 = 0 /\ UNCHANGED <<x, y>>

Next == \/ Up \cdot Wrap
        \/ \E n \in {1, 2} : (x' = (x + n) % 4 /\ y' = 0) \cdot Copy \cdot Even

Spec == Init /\ [][Next]_<<x, y>>

\* The intermediate states of Up are beyond this bound.
Bounded   == x < 4
CanBeEven == ENABLED (Up \cdot Even)
NeverOdd  == ~ ENABLED (Copy \cdot (x % 2 = 1 /\ UNCHANGED <<x, y>>))

Refines   == [][Next]_<<x, y>>
OnlyWraps == [][Up \cdot Wrap]_<<x, y>>
=============================================================================
