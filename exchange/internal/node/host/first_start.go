package host

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"xinqiao/exchange"
	"xinqiao/ledger/durable"
)

// Errors of CheckData.
var (
	// ErrDataLost reports a missing ledger at a node that is known to have had a data directory.
	ErrDataLost = errors.New("the ledger is missing")
	// ErrNoData reports a missing ledger at a node that may never have had a data directory.
	ErrNoData = errors.New("the data directory has not been created")
)

const (
	// NewDataFile marks a data directory that join or rejoin has created, until the node opens its ledger there.
	NewDataFile = "new"
	// NewStandbyFile lies beside the configuration of a new standby, in place of the join that it does not run.
	NewStandbyFile = "new-standby"
)

func newDataMarker(c Config) string    { return filepath.Join(c.Data, NewDataFile) }
func newStandbyMarker(c Config) string { return filepath.Join(filepath.Dir(c.file), NewStandbyFile) }

// HighWaterFile returns the path of replica.Config.HighWater. It lies beside the configuration, so it outlives the data
// directory, and shows that there was one.
func HighWaterFile(c Config) string {
	return filepath.Join(filepath.Dir(c.file), string(c.Department)+".joined")
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// CheckData fails unless the data directory has a ledger or is about to get its first one.
func CheckData(c Config) error {
	info, err := os.Stat(LedgerFile(c))
	switch {
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return err
	case err == nil && (info.Size() > 0 || exists(RaftDir(c))): // OpenStore reports an empty file as damage
		return nil
	case exists(newDataMarker(c)), exists(newStandbyMarker(c)):
		return nil
	case exists(HighWaterFile(c)), exists(RaftDir(c)), exists(RestoringMarker(c)), HasLocal(c):
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeLedgerBroken, Err: ErrDataLost,
			Msg: "this node has had a data directory, so it must not start as a new one",
			Hint: "is the volume with the data directory mounted? If it is not, mount it and start the node. If the " +
				"data is lost, restore a backup (xinqiao manual operate/backup). Without a backup, and on a standby, " +
				"run xinqiao rejoin --config FILE and start the node; it votes again after catching up"}
	}
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeLedgerBroken, Err: ErrNoData,
		Msg: "this node has no ledger",
		Hint: "if this node has never run, run xinqiao join --config FILE and start it. If it has, do not run join: " +
			"mount the volume with the data directory, restore a backup (xinqiao manual operate/backup) or, " +
			"without a backup, run xinqiao rejoin --config FILE"}
}

// CreateData creates the data directory of a node that has never had one. It leaves an existing one as it is, and
// returns ErrDataLost for one that is gone.
func CreateData(c Config) error {
	err := CheckData(c)
	if errors.Is(err, ErrNoData) {
		err = AllowNewLedger(c)
	}
	if err != nil {
		return err
	}
	return recordJoin(c)
}

// AllowNewLedger creates the data directory, and lets the next start open an empty ledger in it.
func AllowNewLedger(c Config) error {
	if err := os.MkdirAll(c.Data, 0o700); err != nil {
		return err
	}
	if err := durable.WriteFile(newDataMarker(c), []byte("This node has not opened its ledger yet.\n")); err != nil {
		return err
	}
	return errors.Join(durable.SyncDir(c.Data), durable.SyncDir(filepath.Dir(c.Data)))
}

func recordJoin(c Config) error {
	if exists(HighWaterFile(c)) {
		return nil
	}
	return durable.Replace(HighWaterFile(c), 0o600, durable.Bytes(nil), nil)
}

// endFirstStart removes the permissions to open an empty ledger, now that there is one.
func endFirstStart(c Config) error {
	for _, path := range []string{newDataMarker(c), newStandbyMarker(c)} {
		if !exists(path) {
			continue
		}
		if err := errors.Join(os.Remove(path), durable.SyncDir(filepath.Dir(path))); err != nil {
			return err
		}
	}
	_ = recordJoin(c) // for a node that join has not set up; the replica warns if the file cannot be written
	return nil
}
