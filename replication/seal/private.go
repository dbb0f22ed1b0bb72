package seal

import (
	"io/fs"
	"syscall"
)

// Private reports whether a file's mode suits a secret: only its owner has access. A file of root with mode 0440 does
// too, because that is how Kubernetes gives a secret to a process that is not root.
func Private(info fs.FileInfo) bool {
	owner, ok := info.Sys().(*syscall.Stat_t)
	return info.Mode().Perm()&0o077 == 0 || info.Mode().Perm() == 0o440 && ok && owner.Uid == 0
}
