package fileedit

import (
	"fmt"
	"io"
	"os"
	"time"
)

// MarkedHash returns the hash file of an export that the node copies itself. Every delivery writes that file again, so
// the mark is gone once the department's own job has put a file there, even one with the same content.
func MarkedHash(sum string, modified time.Time) []byte {
	return fmt.Appendf(nil, "%s  copied-by-xinqiao-%d\n", sum, modified.Unix())
}

// IsOwnCopy reports whether the export at a path is still the copy that the node has made. It is false if that cannot
// be checked, and while a delivery has replaced only one of the two files.
func IsOwnCopy(path string) bool {
	sum, err := CopyHashed(io.Discard, path)
	if err != nil {
		return false
	}
	info, err := os.Lstat(path) // after the slow part
	if err != nil {
		return false
	}
	hashFile, _ := os.ReadFile(path + ".sm3")
	return string(hashFile) == string(MarkedHash(sum, info.ModTime()))
}
