----------------------------- MODULE NextLevel -----------------------------
EXTENDS Naturals, TLC
VARIABLES now, next

Level == TLCGet("level")
Init  == now = 0 /\ next = 1
Next  == next < 4 /\ now' = Level /\ next' = Level'

Agrees  == next = Level /\ now + 1 = next
Deepens == [][Level' = Level + 1]_<<now, next>>
=============================================================================
