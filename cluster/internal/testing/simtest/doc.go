// Package simtest runs whole nodes and their players in virtual time, on a simulated network with faults.
//
// A simulation is a test named TestSim... in the folder sim of the package that it tests. [Run] and [Seeds] give it a
// [World]. The folder saves time: with a test in the package itself, Go compiles all that imports the package again.
//
// The methods of a World are for the test's goroutine. Other goroutines may use Fail, Alive, AnyNode, ByID and the log,
// and need a generator of their own from Fork.
package simtest
