package hero

// Version is the Def.Version of both games. They share it, because one client plays both.
const Version = 5

// Loads returns the earlier versions whose matches the games continue. Those can also take them back.
func Loads() []uint32 { return []uint32{1, 2, 3, 4} }
