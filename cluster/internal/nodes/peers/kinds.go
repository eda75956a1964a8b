package peers

// Kinds of the messages of Send. A node ignores those that it does not know.
const (
	KindOwnership uint8 = 1 + iota
	KindJournal
	KindLobby
	kindStrain
	KindReplay
)
