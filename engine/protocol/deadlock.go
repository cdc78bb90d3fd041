package protocol

// VictimByPriority is the Why of a deadlock in the trace if its victim was chosen for its low
// priority. Any other victim is the youngest transaction of its cycle.
const VictimByPriority = "priority"
