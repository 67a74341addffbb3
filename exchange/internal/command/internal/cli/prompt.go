package cli

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"
)

// IsTerminal reports whether a command's input or output is a terminal.
func IsTerminal(stream any) bool {
	file, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(file.Fd()))
}

// TerminalPrompt returns a function that asks for one line, or nil unless standard input and output are both
// terminals. The function must not be called again after an error.
func TerminalPrompt(cmd *cobra.Command) func(question string) (string, error) {
	in := cmd.InOrStdin()
	out := cmd.OutOrStdout()
	if !IsTerminal(in) || !IsTerminal(out) {
		return nil
	}
	lines := bufio.NewScanner(in)
	return func(question string) (string, error) {
		fmt.Fprintf(out, "\n%s\n> ", strings.Map(SafeRune, question))
		scanned := make(chan bool, 1)
		go func() { scanned <- lines.Scan() }() // Ctrl-C cancels the context but does not interrupt the read
		select {
		case ok := <-scanned:
			if ok {
				return lines.Text(), nil
			}
		case <-cmd.Context().Done():
		}
		return "", errors.New("cancelled; nothing was written")
	}
}
