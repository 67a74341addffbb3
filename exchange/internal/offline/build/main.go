// Command build writes the signer page and the verify page into the directory in its first argument. The second is
// where it caches their compiled programs. `make build` runs it.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"xinqiao/exchange/internal/offline"
)

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: build DIR CACHE_DIR")
		os.Exit(2)
	}
	pages := []offline.Page{offline.Signer, offline.Verify}
	errs := make([]error, len(pages))
	var wg sync.WaitGroup
	for i, p := range pages {
		wg.Go(func() { errs[i] = write(p, os.Args[1], os.Args[2]) })
	}
	wg.Wait()
	if err := errors.Join(errs...); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func write(p offline.Page, dir, cacheDir string) error {
	page, err := offline.Build(context.Background(), p, cacheDir)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, p.FileName()), page, 0o644)
}
