package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
)

// readText is readInput for a text document: it requires UTF-8 and removes a byte order mark.
func readText(cmd *cobra.Command, path string, limit int) ([]byte, error) {
	content, err := readInput(cmd, path, limit)
	if err != nil {
		return nil, err
	}
	return decodeText(path, content)
}

// decodeText checks the encoding of the document at path and removes a byte order mark.
func decodeText(path string, content []byte) ([]byte, error) {
	if err := exchange.CheckUTF8(content); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return exchange.Typed(content), nil
}
