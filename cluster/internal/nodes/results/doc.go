// Package results keeps what became of matches: whoever asks for a match that is over, on any node, gets its result, and a
// webhook delivers each result at least once. A node hands a result in with Store.Ended, the only way in, once for each match
// that ends on it. The result is kept in memory, in the data folder, and on a second node, the backup: it lists the result too,
// and delivers it when the first node is gone. Only when all that is done does Ended return, and the match count as over.
// Of two results of one match, Rank.Beats decides which one counts, wherever they meet.
// Package cluster passes the calls between nodes on.
package results
