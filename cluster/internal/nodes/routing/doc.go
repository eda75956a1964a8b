// Package routing knows which node has which match, and so where its players connect. Each node keeps the records of all matches
// (package directory): the owner announces changes to all, in batches if there are many (publish.go). Comparing digests
// repairs what got lost (sync.go), and of a match that this node does not know the others are asked (find.go).
//
// "There is no such match" and "this node cannot know" are different answers: vocab.ErrNotFound and vocab.ErrUnreachable. A node that does not
// see most of the cluster gives the second.
package routing
