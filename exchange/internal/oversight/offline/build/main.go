// Command build writes the signer pages and the verify page into the directory in its first argument. The second is
// where it caches their compiled programs. `make build` runs it.
package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"xinqiao/exchange/internal/oversight/offline"
)

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: build DIR CACHE_DIR")
		os.Exit(2)
	}
	// In turn, because the pages share most of their packages and concurrent builds would compile them twice.
	for _, p := range []offline.Page{offline.Signer, offline.LegacySigner, offline.Verify} {
		if err := write(p, os.Args[1], os.Args[2]); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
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
