---- MODULE Counter ----
EXTENDS Integers
VARIABLE x
Init == x = 0
Next == x' = IF x < 3 THEN x + 1 ELSE 0
TypeOK == x \in Int
Bounded == x <= 3
Inv == TypeOK /\ Bounded
Wrong == TypeOK /\ x < 2
====
