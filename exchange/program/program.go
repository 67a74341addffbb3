// Package program is the entry point of cmd/xinqiao, which Go does not allow to import exchange/internal itself.
package program

import (
	"context"
	"os"

	"xinqiao/exchange/internal/command"
)

// Main executes the process's command line, and exits.
func Main() { os.Exit(command.Run(context.Background(), os.Args[1:])) }
