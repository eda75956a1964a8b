// Package durable stores a node's matches, so that they survive a restart and can sleep.
//
// There are two stores with one interface (package storage): files in the node's data folder (package folder), and in a
// cluster with a database, rows (package rows). Both hold match files (package matchfile). This package asks the folder
// and then the rows, and no package above it knows which of them has a match. Package inquiry finds out what has become
// of a match whose file a node of a cluster still has. Beside a world, its store has its earlier states (package
// history), to which it can be put back.
package durable
