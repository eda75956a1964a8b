// Package blockdiff finds the blocks of rows that come and go between state frames. It looks into a group of blocks
// only when that group comes or goes.
package blockdiff

import (
	"cmp"
	"slices"
)

// A Node is a game.Block, or what somebody keeps for one.
type Node[T any] interface {
	Serial() uint64
	Depth() int
	Parts() []T
}

// Diff takes two lists that ascend by serial. It returns the nodes of each that the other lacks, ascending, and with
// the parts of groups instead of the groups. Two nodes are equal if their serials are, and same returns true. Diff
// overwrites the lists, and clears what it leaves unused.
func Diff[A Node[A], B Node[B]](a []A, b []B, same func(A, B) bool) ([]A, []B) {
	for {
		a, b = cancel(a, b, same)
		depth := max(deepest(a), deepest(b))
		if depth == 0 {
			return a, b
		}
		a, b = open(a, depth), open(b, depth) // no other group can contain these
	}
}

// cancel removes the nodes that both lists have.
func cancel[A Node[A], B Node[B]](a []A, b []B, same func(A, B) bool) ([]A, []B) {
	onlyA, onlyB, rest := a[:0], b[:0], a
	for _, x := range b {
		for ; len(rest) > 0 && rest[0].Serial() < x.Serial(); rest = rest[1:] {
			onlyA = append(onlyA, rest[0])
		}
		if len(rest) > 0 && rest[0].Serial() == x.Serial() && same(rest[0], x) {
			rest = rest[1:]
		} else {
			onlyB = append(onlyB, x)
		}
	}
	onlyA = append(onlyA, rest...)
	clear(a[len(onlyA):])
	clear(b[len(onlyB):])
	return onlyA, onlyB
}

func deepest[T Node[T]](list []T) (depth int) {
	for _, x := range list {
		depth = max(depth, x.Depth())
	}
	return depth
}

// open replaces the groups of a depth by their parts.
func open[T Node[T]](list []T, depth int) []T {
	for i := range len(list) {
		if list[i].Depth() == depth {
			parts := list[i].Parts()
			list[i] = parts[0]
			list = append(list, parts[1:]...)
		}
	}
	Sort(list)
	return list
}

// Sort orders nodes by their serials.
func Sort[T Node[T]](list []T) {
	slices.SortFunc(list, func(a, b T) int { return cmp.Compare(a.Serial(), b.Serial()) })
}

// Find returns the node with a serial in a sorted list, or the zero T.
func Find[T Node[T]](list []T, serial uint64) (node T) {
	i, ok := slices.BinarySearchFunc(list, serial, func(x T, n uint64) int { return cmp.Compare(x.Serial(), n) })
	if ok {
		return list[i]
	}
	return node
}
