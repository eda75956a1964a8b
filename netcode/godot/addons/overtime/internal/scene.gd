extends RefCounted
## The complete state of one tick. Its rows are in the history's stores.

## Scenes are numbered consecutively from 1, whatever their ticks.
var number := 0
var tick := 0
