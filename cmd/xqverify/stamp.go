package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"

	"xinqiao/crypto/rfc3161"
	"xinqiao/ledger/timestamp"
)

func (c *call) addStampFlags(f *flag.FlagSet) {
	f.Func("stamp", "stamp `file` that dates FILE", func(path string) error {
		if path == "" || c.stamp != "" { // neither an empty variable nor a second flag may skip a check
			return errors.New("want one file name")
		}
		c.stamp = path
		return nil
	})
	f.Func("stamp-root", "`file` with root certificates of time-stamping authorities (repeatable)",
		func(path string) error {
			c.stampRoots = append(c.stampRoots, path)
			return nil
		})
}

// readStamp reads the files of --stamp and --stamp-root, if they were given.
func readStamp(c call) (stamp []byte, roots rfc3161.Roots, err error) {
	if c.stamp == "" {
		return nil, roots, nil
	}
	if stamp, err = readSmall(c.stamp); err != nil {
		return nil, roots, fmt.Errorf("read the stamp file: %w", err)
	}
	var files [][]byte
	for _, path := range c.stampRoots {
		file, err := readSmall(path)
		if err != nil {
			return nil, roots, fmt.Errorf("read the time-stamping authority's root: %w", err)
		}
		if _, err := rfc3161.ParseRoots(file); err != nil {
			return nil, roots, fmt.Errorf("%s: not a certificate file: %w", path, err)
		}
		files = append(files, file)
	}
	roots, err = rfc3161.ParseRoots(files...)
	return stamp, roots, err
}

func readSmall(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	content, err := io.ReadAll(io.LimitReader(f, timestamp.MaxFileSize+1))
	if len(content) > timestamp.MaxFileSize {
		return nil, fmt.Errorf("%s: the file is larger than %d MiB", path, timestamp.MaxFileSize>>20)
	}
	return content, err
}
