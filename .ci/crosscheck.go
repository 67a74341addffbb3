//go:build ignore

// Command crosscheck type-checks both programs for each OS/ARCH argument. That takes a fraction of the time of
// compiling them.
package main

import (
	"fmt"
	"os"
	"strings"

	"golang.org/x/tools/go/packages"
)

func main() {
	for _, platform := range os.Args[1:] {
		goos, goarch, _ := strings.Cut(platform, "/")
		loaded, err := packages.Load(&packages.Config{
			Mode: packages.LoadAllSyntax &^ packages.NeedTypesInfo,
			Env:  append(os.Environ(), "GOOS="+goos, "GOARCH="+goarch, "CGO_ENABLED=0"),
		}, "./cmd/xinqiao", "./cmd/xqverify")
		if err != nil || packages.PrintErrors(loaded) > 0 {
			fmt.Fprintln(os.Stderr, "FAIL", platform, err)
			os.Exit(1)
		}
		fmt.Println("ok  ", platform, "type-checks")
	}
}
