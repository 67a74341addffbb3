//go:build !unix

package ownership

import "io/fs"

func ownerOf(fs.FileInfo) account { return account{} }
