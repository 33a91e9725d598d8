---------------------------- MODULE LetInstance ----------------------------
(* The text of these LETs names nothing that changes, yet none is constant. *)
EXTENDS Naturals

VARIABLE v

IsSmall   == LET C == INSTANCE Wheel IN C!Small
Double(k) == LET S == INSTANCE Scaled IN S!Twice
Evens     == {LET S == INSTANCE Scaled IN S!Twice : k \in 0..2}

Init == v = 0
Next == \/ v < 4 /\ LET C == INSTANCE Wheel IN C!Step
        \/ v' = (v + Double(1)) % 4

Right == IsSmall = (v < 2) /\ Double(v) = v + v /\ Evens = {0, 2, 4}
=============================================================================
