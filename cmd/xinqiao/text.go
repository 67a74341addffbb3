package main

import (
	"fmt"
	"os"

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

// readTextFile reads a UTF-8 file without its byte order mark.
func readTextFile(path string) ([]byte, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return decodeText(path, content)
}

// parseFile reads a file with read and parses it. An error of parse gets the path as its prefix.
func parseFile[T any](path string, read func(string) ([]byte, error), parse func([]byte) (T, error)) (v T, err error) {
	content, err := read(path)
	if err != nil {
		return v, err
	}
	if v, err = parse(content); err != nil {
		err = fmt.Errorf("%s: %w", path, err)
	}
	return v, err
}
