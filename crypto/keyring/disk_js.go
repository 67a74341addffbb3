package keyring

import (
	"errors"
	"io/fs"
	"os"
)

// A browser has no file system: there a keyring is opened with Decode.

func openNoFollow(string) (*os.File, error) { return nil, errors.ErrUnsupported }

func checkPrivate(fs.FileInfo) error { return errors.ErrUnsupported }

func syncFolder(string) error { return errors.ErrUnsupported }

func lockFolder(string) (release func(), err error) { return nil, errors.ErrUnsupported }
