package maintain

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/rollback"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/ledger"
	"xinqiao/ledger/durable"
	"xinqiao/ledger/replica"
	"xinqiao/ledger/store"
)

// Errors of Restore.
var (
	// ErrBackup: this is no backup, or not the whole of one as it was written.
	ErrBackup = errors.New("the file is truncated, modified or not a backup")
	// ErrBackupKey: it is encrypted to other keys than those that are here.
	ErrBackupKey = errors.New("the backup is encrypted to another key")
	// ErrBackupForeign: it is another department's, or of another ledger.
	ErrBackupForeign = errors.New("the backup belongs to another node")
	// ErrBackupGenesis: the genesis is not the one whose SM3 was named, or none was named
	// and there is only the backup's.
	ErrBackupGenesis = errors.New("the backup's genesis.json has not been confirmed as the authority's")
	// ErrBackupArchive: its ledger begins where an archive ends that cannot be read here.
	ErrBackupArchive = errors.New("the node had pruned older entries, and their archive is not available")
	// ErrHolds: the data directory is not empty.
	ErrHolds = errors.New("the data directory is not empty")
	// ErrRestoring: another process restores into the same directory.
	ErrRestoring = errors.New("another restore is running in the data directory")
)

// RestoreRequest says what to restore and how to open it.
type RestoreRequest struct {
	Config string        // path of the configuration; it is written there when it is missing
	From   io.ReadSeeker // is read twice
	// GenesisSM3 is the SM3 of genesis.json in hexadecimal, as the authority says it. It is
	// needed where that file is lost too.
	GenesisSM3 string
	// Keys open the backup; without any, the keyring that the configuration names.
	Keys []BackupKey
	// Keyring is the file that Keys are from, if any, and KeyringKeys lists all its keys. It is installed if it is newer
	// than the backup's.
	Keyring     string
	KeyringKeys []keyring.Key
	// Data is restored into in place of the configuration's data directory: to try a backup
	// while the node runs.
	Data string
	// Verify has every entry's signature and everything on disk checked again (Scrub).
	Verify bool
}

// Restored describes what Restore has done.
type Restored struct {
	admin.Saved
	// MissingExports are the paths of source files, which no backup contains, that have to be put back.
	MissingExports []string `json:"missingExports,omitempty"`
	// MissingFiles are the paths of other files that the configuration names and the backup lacks. Except in a drill,
	// those that are still there are left out.
	MissingFiles []string `json:"missingFiles,omitempty"`
	// MissingTrustFiles is MissingFiles for web-ca.pem and trust.json, which the sharing authority can send again.
	MissingTrustFiles []string `json:"missingTrustFiles,omitempty"`
	// Updated are the files that were taken from RestoreRequest.Keyring or from the ledger instead of the backup.
	Updated []string `json:"updated,omitempty"`

	At      time.Time `json:"at"`                // the backup was made
	Proven  bool      `json:"proven"`            // a quorum has cosigned a head of what was restored
	Placed  []string  `json:"placed,omitempty"`  // files that were missing beside the data directory, as the configuration calls them
	Differs []string  `json:"differs,omitempty"` // files that are there, are not those of the backup and were left alone
	Alone   bool      `json:"alone"`             // could go on by `xinqiao recover` if all others were lost
	// Losses is what the other members' ledger shows to be newer than the backup. If it is nil, LossesError says why.
	Losses      *recovery.Losses `json:"losses,omitempty"`
	LossesError string           `json:"lossesError,omitempty"`
}

// restoring is a restore on its way.
type restoring struct {
	Restored
	host    *host.Host
	in      *backupReader
	by      gm.PublicKey // signed the backup
	lock    *os.File
	forks   store.Evidence
	rebuild *ledger.Rebuild
	at      backupPosition
	batch   []store.Record
	bytes   int // in batch

	contained map[string]bool                        // the names of the backup's files
	oldConfig bool                                   // the configuration file is the backup's
	drill     bool                                   // the node's own files must not be replaced
	newest    map[ledger.FactType]*ledger.FactChange // of this department, since the backup
}

// Restore makes the empty data directory of a configuration what it was when a backup was
// made, and puts back the files beside it that are missing. The node has forgotten what it
// promised since then, so it comes up as one that rejoins (see Rejoin).
//
// Until all of it is done the directory is marked: a node does not start in it, and
// another Restore replaces what is there.
func Restore(ctx context.Context, r RestoreRequest, o host.Options) (done Restored, err error) {
	s := &restoring{drill: r.Data != "", newest: map[ledger.FactType]*ledger.FactChange{}}
	cfg, err := s.open(r, o)
	if err != nil {
		return s.Restored, err
	}
	if half, _ := mayRestore(cfg); !half && !s.drill { // the mark of half a restore keeps everything else out
		unlock, err := host.Lock(ctx, cfg, o.Log)
		if err != nil {
			return s.Restored, err
		}
		defer unlock()
	}
	s.host = host.New(cfg, o)
	defer func() { err = errors.Join(err, s.host.Close(context.WithoutCancel(ctx))) }()
	if err := s.begin(); err != nil {
		return s.Restored, err
	}
	defer s.lock.Close() // the file may be gone by then
	if err := s.files(); err != nil {
		return s.Restored, err
	}
	s.MissingExports = missingExports(cfg)
	s.MissingFiles = s.missingFiles()
	s.MissingTrustFiles = s.missingTrustFiles()
	if err := s.keepNewerKeyring(r); err != nil {
		return s.Restored, err
	}
	if err := s.host.OpenIdentity(); errors.Is(err, host.ErrNoKey) {
		return s.Restored, fmt.Errorf("%w: %w", host.ErrOlderKeys, err)
	} else if err != nil {
		return s.Restored, err
	}
	s.host.Crash("restore-begun")
	if err := s.take(ctx); err != nil {
		return s.Restored, err
	}
	s.host.Crash("restore-written")
	if r.Verify {
		if _, err := scrub(ctx, s.host); err != nil {
			return s.Restored, err
		}
	}
	if err := s.schedule(); err != nil {
		return s.Restored, err
	}
	if s.Losses, err = s.findLosses(ctx); errors.Is(err, host.ErrOlderKeys) {
		return s.Restored, err
	} else if err != nil {
		s.Losses, s.LossesError = nil, err.Error() // a restore must work when every other node is lost
	}
	if err := s.useCertificates(); err != nil {
		return s.Restored, err
	}
	return s.Restored, s.end()
}

// restoredVault marks a vault that came from a backup. Backups leave it out.
const restoredVault = ".restored"

// schedule has the node reconcile with the ledger when it starts. It does not rely on Placed, because an earlier run may
// have put the files back.
func (s *restoring) schedule() error {
	c, db := s.host.Config, recordsOf(s.host)
	_, unmarked := os.Stat(filepath.Join(c.Vault, restoredVault))
	return rollback.Schedule(s.host, db, rollback.Loss{Entries: s.Entries, At: s.At, FilesAsOf: s.At,
		VaultKept: unmarked != nil && filled(c.Vault),
		CRLKept:   slices.Contains(s.Differs, "person_crl") || !host.ModifiedAfter(c.PersonCRL, s.At)})
}

// begin claims the data directory and clears away what an earlier restore has left.
func (s *restoring) begin() error {
	c := s.host.Config
	half, err := mayRestore(c)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(c.Data, 0o700); err != nil {
		return err
	}
	flag := os.O_RDWR
	if !half {
		flag |= os.O_CREATE | os.O_EXCL
	}
	if s.lock, err = os.OpenFile(host.RestoringMarker(c), flag, 0o600); errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrExist) {
		return ErrRestoring // it has just begun or ended
	} else if err != nil {
		return err
	}
	if err := s.clear(); err != nil {
		return errors.Join(err, s.lock.Close())
	}
	return nil
}

func (s *restoring) clear() error {
	c := s.host.Config
	if err := durable.TryLock(s.lock); err != nil {
		return ErrRestoring
	}
	held, err := s.lock.Stat()
	if err != nil {
		return err
	}
	if there, err := os.Stat(host.RestoringMarker(c)); err != nil || !os.SameFile(held, there) {
		return ErrRestoring // it ended before the lock was taken, and what is there is whole
	}
	list, err := os.ReadDir(c.Data)
	for _, e := range list {
		if !ownName(e.Name()) {
			err = errors.Join(err, os.RemoveAll(filepath.Join(c.Data, e.Name())))
		}
	}
	return errors.Join(err, durable.SyncDir(c.Data))
}

// ownName reports names in a data directory that a restore leaves alone: its own mark,
// and what a file system puts into its root.
func ownName(name string) bool { return name == host.RestoringFile || name == "lost+found" }

// mayRestore refuses a data directory that holds anything but half a restore.
func mayRestore(c host.Config) (half bool, err error) {
	if _, err := os.Lstat(host.RestoringMarker(c)); err == nil {
		return true, nil
	}
	list, err := os.ReadDir(c.Data)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return false, err
	}
	for _, e := range list {
		if !ownName(e.Name()) && e.Name() != host.NewDataFile {
			return false, fmt.Errorf("%w: %s", ErrHolds, filepath.Join(c.Data, e.Name()))
		}
	}
	return false, nil
}

// take writes the ledger and the records into a new store.
func (s *restoring) take(ctx context.Context) (err error) {
	h := s.host
	if err := h.OpenStoreUnchecked(); err != nil {
		return err
	}
	if s.forks, err = store.OpenEvidence(host.ForksDir(h.Config)); err != nil {
		return err
	}
	for {
		if err := ctx.Err(); err != nil {
			return err
		}
		p, following, err := s.in.next()
		if err != nil {
			return err
		}
		if p.End != nil {
			return errors.Join(s.finish(*p.End), s.in.ended(s.by))
		}
		if err := s.piece(p, following); err != nil {
			return err
		}
	}
}

func (s *restoring) piece(p part, following []byte) (err error) {
	switch {
	case s.rebuild == nil:
		if name, ok := forkName(p.File); ok {
			return s.forks.Keep(name, following)
		}
		if p.Position == nil {
			return fmt.Errorf("%w: the ledger position is missing", ErrBackup)
		}
		s.at = *p.Position
		s.rebuild, err = ledger.NewRebuild(s.host.LedgerConfig(nil), s.at.Checkpoint, s.at.Disputed)
		if err == nil {
			kept := s.host.Store.Archive()
			defer kept.Close()
			err = ledger.EachFrame(kept, 0, s.at.First, s.rebuild.Add)
		}
		if errors.Is(err, ledger.ErrArchived) {
			err = fmt.Errorf("%w: %w", ErrBackupArchive, err)
		}
		return err
	case p.Frame != nil:
		return s.rebuild.Add(*p.Frame)
	case p.Kind != "":
		s.batch = append(s.batch, store.Record{Kind: p.Kind, Key: p.Key, Value: following})
		if s.bytes += len(following); len(s.batch) < 256 && s.bytes < 1<<20 {
			return nil
		}
		return s.records()
	}
	return fmt.Errorf("%w: a section is out of order", ErrBackup)
}

// records writes those that were gathered.
func (s *restoring) records() error {
	err := s.host.Store.Update(s.batch)
	s.batch, s.bytes = nil, 0
	return err
}

// finish completes the ledger and has the node remember what it has cosigned.
func (s *restoring) finish(end backupEnd) (err error) {
	if s.rebuild == nil {
		return fmt.Errorf("%w: it contains no ledger", ErrBackup)
	}
	if err := s.records(); err != nil {
		return err
	}
	s.Proven, err = s.rebuild.Finish(ledger.Position{Applied: s.at.Applied, Leaves: s.at.Leaves, Time: s.at.Time, Witnessed: s.at.Witnessed})
	if err != nil {
		return err
	}
	s.Entries, s.Until = s.at.Leaves, time.UnixMilli(s.at.Time).UTC()
	st := s.host.Store
	if s.Proven {
		size, err := checkpointSize(s.at.Checkpoint)
		if err == nil {
			err = st.PutCheckpoint(size, s.at.Checkpoint)
		}
		if err != nil {
			return err
		}
		s.Cosigned = size
	}
	if err := s.bind(end.Cosigned, end.Root); err != nil {
		return err
	}
	return s.host.CheckGenesis()
}

// bind records what the node had cosigned, as far as the backup has the entries. A node goes on cosigning
// while its backup is written; bound to that, it would halt when others take the place of entries that are
// lost everywhere. Where they are not, the other nodes tell it what it has cosigned, as after any backup.
func (s *restoring) bind(size uint64, root gm.Digest) error {
	if size == 0 {
		return nil
	}
	if size > s.at.Leaves {
		raw, err := s.rebuild.Manifest()
		if err != nil {
			return err
		}
		m, err := ledger.DecodeManifest(raw)
		if err != nil {
			return err
		}
		size, root = m.Leaves, m.Root
	}
	return s.host.Store.PutCosigned(size, root)
}

// end makes the raft directory of a node that rejoins, and takes the mark away: from then
// on the directory is whole.
func (s *restoring) end() error {
	manifest, err := s.rebuild.Manifest()
	if err != nil {
		return err
	}
	c := s.host.Config
	if err := s.host.Store.Close(); err != nil {
		return err
	}
	if err := replica.Restore(host.RaftDir(c), s.at.Place, manifest); err != nil {
		return err
	}
	s.Alone = s.at.Place.Term > 0
	s.host.Crash("restore-raft")
	return errors.Join(os.Remove(host.RestoringMarker(c)), durable.SyncDir(c.Data))
}

// BackupKey is a private key that may open a backup.
type BackupKey struct {
	Public gm.PublicKey
	Unwrap func(ciphertext []byte) ([]byte, error)
}

// BackupKeys are the encryption keys of a keyring, which stays open while they are used.
func BackupKeys(k *keyring.Keyring) (keys []BackupKey) {
	for _, key := range k.EncKeys() {
		if d, ok := k.DecrypterOf(key); ok {
			keys = append(keys, BackupKey{key, d.Unwrap})
		}
	}
	return keys
}

// sameDept refuses a backup for another department's configuration.
func sameDept(c host.Config, dept exchange.Dept) error {
	if c.Department != dept {
		return fmt.Errorf("%w: the backup is of %s, but the configuration is of %s",
			ErrBackupForeign, dept, c.Department)
	}
	return nil
}
