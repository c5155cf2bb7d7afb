// Package intake turns facts about workloads, steps and nodes into the demand that an engine decides on. The
// controller takes those facts from the objects of its cluster, and the simulator from its world. So each rule exists
// once, for both.
//
// What it does not do: it reads no object, and decides nothing.
package intake
