//go:build unix

package fileedit

import (
	"fmt"
	"os"
	"os/user"
	"syscall"
)

func copyOwner(path, model string) error {
	var owner syscall.Stat_t
	if err := syscall.Stat(model, &owner); err != nil {
		return err
	}
	if err := os.Lchown(path, int(owner.Uid), int(owner.Gid)); err != nil && int(owner.Uid) != os.Geteuid() {
		return fmt.Errorf("run this as the owner of %s: %w", model, err)
	}
	return nil
}

func openLock(dir string) (*os.File, error) { return os.Open(dir) }

// Owner returns the name of the account that owns a file, or "".
func Owner(path string) string {
	info, err := os.Stat(path)
	if err != nil {
		return ""
	}
	id := fmt.Sprint(info.Sys().(*syscall.Stat_t).Uid)
	if account, err := user.LookupId(id); err == nil {
		return account.Username
	}
	return "uid " + id
}
