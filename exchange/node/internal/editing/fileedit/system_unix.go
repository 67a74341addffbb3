//go:build unix

package fileedit

import (
	"fmt"
	"os"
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
