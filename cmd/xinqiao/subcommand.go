package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"strings"
)

// runCommand runs another xinqiao command in this process and returns its standard output, also after an error.
func runCommand(ctx context.Context, stdin string, args ...string) ([]byte, error) {
	var out bytes.Buffer
	root := newRoot()
	root.SetArgs(args)
	root.SetIn(strings.NewReader(stdin))
	root.SetOut(&out)
	root.SetErr(io.Discard)
	cmd, err := root.ExecuteContextC(ctx)
	if err != nil {
		err = fmt.Errorf("%s: %w", cmd.CommandPath(), err)
	}
	return out.Bytes(), err
}
