package standby

import (
	"golang.org/x/mod/semver"

	"xinqiao/ledger"
	"xinqiao/ledger/buildinfo"
	"xinqiao/ledger/store"
)

// A release identifies what a program can read. Features and record kinds are only ever added.
type release struct {
	Version         string
	Features, Kinds int
}

func thisRelease() release {
	return release{buildinfo.Version, len(ledger.Features()), len(store.Kinds())}
}

// reads reports whether r opens what writer stores. A later release does, so the standby is upgraded first.
func (r release) reads(writer release) bool {
	return semver.Compare("v"+r.Version, "v"+writer.Version) >= 0 && r.Features >= writer.Features &&
		r.Kinds >= writer.Kinds
}
