package disk

import (
	"syscall"

	"golang.org/x/sys/unix"
)

// HasModes says whether the mode of a file says who may use it. Folders shared by Windows, macOS and some networks show everything as open to all.
func HasModes(path string) bool {
	var s syscall.Statfs_t
	if syscall.Statfs(path, &s) != nil {
		return true
	}
	switch uint32(s.Type) {
	case unix.V9FS_MAGIC, unix.FUSE_SUPER_MAGIC, unix.MSDOS_SUPER_MAGIC, unix.EXFAT_SUPER_MAGIC, unix.CIFS_SUPER_MAGIC, unix.SMB_SUPER_MAGIC, unix.SMB2_SUPER_MAGIC:
		return false
	}
	return true
}
