// Package buildinfo reports the version of this program and the commit it was built from.
package buildinfo

import (
	"fmt"
	"runtime"
	"runtime/debug"
)

// Version is the product's version. Nodes report it to their peers.
const Version = "0.6.0-dev"

// Info identifies a build.
type Info struct {
	Version  string `json:"version"`
	Commit   string `json:"commit"`
	Go       string `json:"go"`
	Platform string `json:"platform"`
}

// Read returns the running program's build.
func Read() Info {
	return Info{Version: Version, Commit: Commit(), Go: runtime.Version(),
		Platform: runtime.GOOS + "/" + runtime.GOARCH}
}

// String returns the build on one line, the version first.
func (i Info) String() string {
	return fmt.Sprintf("%s (commit %s, %s, %s)", i.Version, i.Commit, i.Go, i.Platform)
}

// Commit returns the abbreviated commit that the Go toolchain recorded, with "-dirty" if the tree had uncommitted
// changes. It returns "unknown" for a program built outside a git repository.
func Commit() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return commitOf(nil)
	}
	return commitOf(info.Settings)
}

func commitOf(settings []debug.BuildSetting) string {
	commit, suffix := "unknown", ""
	for _, s := range settings {
		switch {
		case s.Key == "vcs.revision":
			commit = fmt.Sprintf("%.12s", s.Value)
		case s.Key == "vcs.modified" && s.Value == "true":
			suffix = "-dirty"
		}
	}
	return commit + suffix
}
