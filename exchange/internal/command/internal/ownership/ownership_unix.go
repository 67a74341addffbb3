//go:build unix

package ownership

import (
	"io/fs"
	"syscall"
)

func ownerOf(info fs.FileInfo) account {
	stat := info.Sys().(*syscall.Stat_t)
	return account{uid: int(stat.Uid), gid: int(stat.Gid)}
}
