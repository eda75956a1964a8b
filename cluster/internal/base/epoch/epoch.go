// Package epoch says in which epoch a match continues or ends when no vote of package guard decides that. Clients and
// the directory prefer the higher of two epochs, so each rule has to exceed whatever another copy can have reached. It
// is pure.
package epoch

// After returns the epoch that supersedes a known one: that of the match's last run, or of its record in the directory.
func After(known uint32) uint32 { return known + 1 }

// AfterLeaving returns the epoch for a match that its owner has stored while its list of nodes had the given epoch. The
// other nodes may declare the match lost in the one between.
func AfterLeaving(list uint32) uint32 { return list + 2 }

// AfterCrashing returns the epoch for a match that continues from the file which has followed it in a cluster. The file
// learns of a list only afterwards, so its epoch may be a little behind.
func AfterCrashing(list uint32) uint32 { return list + 16 }

// AfterWaking returns the epoch for a match that is woken from its checkpoint. Failovers raise the epoch without a
// checkpoint, so the stored one may be a little behind.
func AfterWaking(stored uint32) uint32 { return stored + 16 }

// AfterReviving returns the epoch for a match that is revived from its checkpoint. A forgotten copy may still be
// running behind a partition, with any number of failovers.
func AfterReviving(stored uint32) uint32 { return stored + 1<<16 }
