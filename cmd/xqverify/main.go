// Command xqverify checks an evidence file, a certificate or a fork file, without a network and
// without any code that runs a node.
//
//	xqverify FILE --trust TRUST [-o text|json] [--lang zh|en] [--stamp STAMP --stamp-root ROOT]
//
// It exits 0 when the file is proven, 3 when it is not, with the reason by
// name, and 2 when it was called wrongly, a file is missing, or FILE is none of those kinds.
// With --stamp, it exits 0 only if the time-stamp is valid too.
package main

import (
	"os"
	"path/filepath"

	"xinqiao/exchange/lang"
)

func main() {
	language := lang.FromEnvironment(os.Getenv, isTerminal(os.Stdout))
	os.Exit(run(filepath.Base(os.Args[0]), os.Args[1:], language, os.Stdout, os.Stderr))
}

// isTerminal takes every character device but the null device for a terminal, which spares the verifier a dependency.
func isTerminal(file *os.File) bool {
	info, err := file.Stat()
	null, _ := os.Stat(os.DevNull) // SameFile is false without it
	return err == nil && info.Mode()&os.ModeCharDevice != 0 && !os.SameFile(info, null)
}
