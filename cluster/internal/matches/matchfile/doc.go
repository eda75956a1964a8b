// Package matchfile encodes a stored match, and rebuilds the match from that. The same bytes are a file in a data
// folder and the state of a row in the store. The package touches neither, and knows no node.
//
// # Format, version 1
//
// A match file is a blockfile with the magic "OVTMTCH"; the kinds of its blocks are in encode.go. It begins with a
// description. Unless it is a marker, a header and a snapshot follow, and then records and diffs of later ticks.
// Readers skip JSON fields and optional blocks that they do not know. Any other change needs a new version, of this
// format or of the match's (journal.Format). A file of a later version is intact, and is never taken for a damaged one.
package matchfile
