package maintain

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/cert"
	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/supply/vaultdir"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/durable"
)

// backupReader reads the parts of a backup whose seal holds.
type backupReader struct {
	from io.Reader
	read hash.Hash // what has come from it, behind the seal
	held *part     // was read and is still to be taken
	body []byte
}

// damaged says of what came out of the envelope, or did not, that it is no whole backup.
func damaged(err error) error {
	if errors.Is(err, envelope.ErrOpen) || errors.Is(err, envelope.ErrFormat) || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) ||
		errors.Is(err, canon.ErrMalformed) || errors.Is(err, canon.ErrNotCanonical) {
		return fmt.Errorf("%w: %w", ErrBackup, err)
	}
	return err
}

// readFramed reads what writeFramed has written.
func readFramed(from io.Reader, limit int) ([]byte, error) {
	var n [4]byte
	if _, err := io.ReadFull(from, n[:]); err != nil {
		return nil, err
	}
	size := binary.BigEndian.Uint32(n[:])
	if int64(size) > int64(limit) {
		return nil, fmt.Errorf("%w: oversized section of %d bytes", ErrBackup, size)
	}
	b := make([]byte, size)
	_, err := io.ReadFull(from, b)
	return b, err
}

// next returns the next part and the bytes that belong to it.
func (r *backupReader) next() (p part, following []byte, err error) {
	if r.held != nil {
		p, following, r.held = *r.held, r.body, nil
		return p, following, nil
	}
	b, err := readFramed(r.from, maxPart)
	if err != nil {
		return p, nil, damaged(err)
	}
	if err := canon.Unmarshal(b, &p); err != nil {
		return p, nil, damaged(err)
	}
	if p.Follows > maxFollowing {
		return p, nil, fmt.Errorf("%w: oversized section body of %d bytes", ErrBackup, p.Follows)
	}
	following = make([]byte, p.Follows)
	if _, err := io.ReadFull(r.from, following); err != nil {
		return p, nil, damaged(err)
	}
	return p, following, nil
}

// back has next return a part again.
func (r *backupReader) back(p part, following []byte) { r.held, r.body = &p, following }

// ended holds all that was read to the department's signature, with which a backup ends.
func (r *backupReader) ended(by gm.PublicKey) error {
	sum := r.read.Sum(nil)
	p, _, err := r.next()
	if err != nil {
		return err
	}
	if p.Sig == nil || !gm.Emmansun().Verify(by, gm.Preimage(partsDomain, sum), *p.Sig) {
		return fmt.Errorf("%w: the department's signature does not match the content", ErrBackup)
	}
	if _, err := io.ReadFull(r.from, make([]byte, 1)); err != io.EOF {
		return errors.Join(fmt.Errorf("%w: unexpected data after the end", ErrBackup), err)
	}
	return nil
}

// whole reads to the end, for the signature there.
func (r *backupReader) whole(by gm.PublicKey) error {
	for {
		p, _, err := r.next()
		if err != nil {
			return err
		}
		if p.End != nil {
			return r.ended(by)
		}
	}
}

// open decides whether a backup is whole and this node's, before anything is written, and
// begins it again. It writes the configuration if there is none.
func (s *restoring) open(r RestoreRequest, o host.Options) (host.Config, error) {
	cfg, err := host.Load(r.Config)
	bare := errors.Is(err, fs.ErrNotExist)
	if err != nil && !bare {
		return cfg, err
	}
	keys := r.Keys
	if len(keys) == 0 {
		if bare {
			return cfg, fmt.Errorf("%w: no configuration specifies a keyring", ErrBackupKey)
		}
		ring, err := host.OpenKeyring(cfg, gm.Emmansun())
		if err != nil {
			return cfg, fmt.Errorf("open the keyring: %w", err)
		}
		defer ring.Close()
		keys = BackupKeys(ring)
	}
	in, head, seal, err := beginBackup(r.From, keys)
	if err != nil {
		return cfg, err
	}
	if bare {
		if cfg, err = host.ParseConfig(r.Config, head.Config); err != nil {
			return cfg, err
		}
	}
	present, _ := os.ReadFile(r.Config) // it was loaded above, or is missing
	s.oldConfig = bare || bytes.Equal(present, head.Config)
	if r.Data != "" {
		cfg.Data = r.Data
	}
	if _, err := mayRestore(cfg); err != nil {
		return cfg, err
	}
	if err := s.whose(cfg, strings.ToLower(r.GenesisSM3), head, seal, o.Clock()); err != nil {
		return cfg, err
	}
	if err := in.whole(s.by); err != nil {
		return cfg, err
	}
	if _, err := r.From.Seek(0, io.SeekStart); err != nil {
		return cfg, fmt.Errorf("read the backup a second time: %w", err)
	}
	if s.in, _, _, err = beginBackup(r.From, keys); err != nil || !bare {
		return cfg, err
	}
	s.Placed = append(s.Placed, "config")
	return cfg, host.PlaceFile(r.Config, head.Config)
}

// beginBackup reads what stands in front of the files.
func beginBackup(from io.Reader, keys []BackupKey) (in *backupReader, head backupHead, seal backupSeal, err error) {
	if seal, err = readSeal(from); err != nil {
		return nil, head, seal, err
	}
	if in, err = openBackup(seal, from, keys); err != nil {
		return nil, head, seal, err
	}
	p, _, err := in.next()
	if err == nil && p.Head == nil {
		err = fmt.Errorf("%w: the header is missing", ErrBackup)
	}
	if err != nil {
		return nil, head, seal, err
	}
	return in, *p.Head, seal, nil
}

func readSeal(from io.Reader) (seal backupSeal, err error) {
	magic := make([]byte, len(backupMagic))
	if _, err := io.ReadFull(from, magic); err != nil || string(magic) != backupMagic {
		return seal, errors.Join(fmt.Errorf("%w: unknown file signature", ErrBackup), err)
	}
	b, err := readFramed(from, maxPart)
	if err == nil {
		err = canon.Unmarshal(b, &seal)
	}
	return seal, damaged(err)
}

// openBackup finds the key that opens the envelope.
func openBackup(seal backupSeal, rest io.Reader, keys []BackupKey) (*backupReader, error) {
	var body sealed
	if err := canon.Unmarshal(seal.Body, &body); err != nil {
		return nil, damaged(err)
	}
	engine := gm.Emmansun()
	for _, key := range keys {
		in, err := envelope.NewReader(engine, envelope.KeyID(engine, key.Public), unwrapper(key.Unwrap), []byte(backupDomain),
			io.MultiReader(bytes.NewReader(body.Begins), rest))
		if errors.Is(err, envelope.ErrNotRecipient) {
			continue // and nothing of rest was read
		}
		if err != nil {
			return nil, damaged(err)
		}
		read := engine.NewHash()
		read.Write(seal.Body)
		return &backupReader{from: io.TeeReader(in, read), read: read}, nil
	}
	return nil, ErrBackupKey
}

type unwrapper func([]byte) ([]byte, error)

func (u unwrapper) Unwrap(b []byte) ([]byte, error) { return u(b) }

// whose holds the seal of a backup to the genesis that this node has. Where there is none
// the backup's own is as good as the SM3 that the authority names: a stranger can make a
// backup, with a genesis of his that vouches for it and a configuration that has files
// written anywhere.
func (s *restoring) whose(c host.Config, sm3 string, head backupHead, seal backupSeal, now time.Time) error {
	var body sealed
	if err := canon.Unmarshal(seal.Body, &body); err != nil {
		return damaged(err)
	}
	raw, err := os.ReadFile(c.Genesis)
	missing := errors.Is(err, fs.ErrNotExist)
	if missing {
		raw, err = head.Genesis, nil
	}
	if err != nil {
		return fmt.Errorf("read the genesis: %w", err)
	}
	if (missing || sm3 != "") && sm3 != fmt.Sprintf("%x", gm.Emmansun().Sum(raw)) {
		return ErrBackupGenesis
	}
	g, err := governance.ParseGenesis(raw)
	if err != nil {
		return err
	}
	a, err := g.Verify(now)
	if err != nil {
		return err
	}
	if err := sameDept(c, body.Dept); err != nil {
		return err
	}
	theirs, err := governance.ParseGenesis(head.Genesis)
	if err != nil || body.Origin != a.Origin || !slices.EqualFunc(theirs.Frames, a.Frames, bytes.Equal) {
		return fmt.Errorf("%w: it is of the ledger %q with a different genesis; genesis.json is of %q",
			ErrBackupForeign, body.Origin, a.Origin)
	}
	who, err := a.ParsedRoot().VerifyIssued(body.Cert, time.UnixMilli(body.At)) // an expired node must still be saved
	if err != nil || who.Usage != cert.Signing || who.Dept != string(body.Dept) ||
		!gm.Emmansun().Verify(who.Key, gm.Preimage(backupDomain, seal.Body), seal.Sig) {
		return errors.Join(fmt.Errorf("%w: %s has not signed it", ErrBackup, body.Dept), err)
	}
	s.by, s.Department, s.At = who.Key, body.Dept, time.UnixMilli(body.At).UTC()
	return nil
}

func checkpointSize(note []byte) (uint64, error) {
	n, err := checkpoint.Parse(note)
	return n.Size, err
}

func forkName(file string) (string, bool) { return strings.CutPrefix(file, host.ForksName+"/") }

// files puts back what is missing beside the data directory. A directory comes back as a
// whole or not at all: a rule that was taken out since, or a record, must not come to life
// again because the file is missing.
func (s *restoring) files() error {
	places := map[string]host.File{}
	s.contained = map[string]bool{}
	var dirs []string // begun beside their places
	for {
		p, content, err := s.in.next()
		if err != nil {
			return err
		}
		if _, fork := forkName(p.File); fork || p.File == "" {
			s.in.back(p, content)
			return s.placeDirs(places, dirs)
		}
		unit, name, within := strings.Cut(p.File, "/")
		s.contained[unit] = true
		if _, known := places[unit]; !known { // a database's URL, which was restored before, may name it
			for _, f := range keptFiles(s.host.Config) {
				places[f.Name] = f
			}
		}
		f, known := places[unit]
		isMatter := p.File == filepath.Join(governance.MattersDir(host.RulesName), filepath.Base(name))
		switch {
		case !known || f.Dir != within || within && name != filepath.Base(name) && !isMatter:
			continue // the configuration here does without it
		case within && filled(f.Path):
			continue
		case within && !slices.Contains(dirs, unit):
			dirs = append(dirs, unit)
			if err := errors.Join(os.RemoveAll(f.Path+".restoring"), os.MkdirAll(f.Path+".restoring", 0o700)); err != nil {
				return err
			}
		}
		if unit == host.VaultName {
			name = vaultdir.Sharded(name)
		}
		if within {
			if err := os.MkdirAll(filepath.Dir(filepath.Join(f.Path+".restoring", name)), 0o700); err != nil {
				return fmt.Errorf("restore %s: %w", p.File, err)
			}
		}
		if within && p.At > 0 {
			err = goOn(filepath.Join(f.Path+".restoring", name), p.At, content)
		} else if within {
			err = durable.WriteFile(filepath.Join(f.Path+".restoring", name), content)
		} else {
			err = s.file(f, content)
		}
		if err != nil {
			return fmt.Errorf("restore %s: %w", p.File, err)
		}
	}
}

// goOn adds to a file what stands in it at a place, which is its end.
func goOn(path string, at uint64, content []byte) error {
	f, err := os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	if st, statErr := f.Stat(); statErr != nil || uint64(st.Size()) != at {
		err = errors.Join(fmt.Errorf("%w: a file continues at the wrong offset %d", ErrBackup, at), statErr)
	} else {
		_, err = f.Write(content)
	}
	return errors.Join(err, f.Sync(), f.Close())
}

// filled reports whether a directory holds anything.
func filled(dir string) bool {
	list, err := os.ReadDir(dir)
	return err == nil && len(list) > 0
}

func (s *restoring) file(f host.File, content []byte) error {
	switch have, err := os.ReadFile(f.Path); {
	case errors.Is(err, fs.ErrNotExist):
		s.Placed = append(s.Placed, f.Name)
		return host.PlaceFile(f.Path, content)
	case err != nil:
		return err
	case !bytes.Equal(have, content):
		s.Differs = append(s.Differs, f.Name)
	}
	return nil
}

func (s *restoring) placeDirs(places map[string]host.File, dirs []string) error {
	for _, unit := range dirs {
		path := places[unit].Path
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) { // an empty one
			return err
		}
		if unit == host.VaultName {
			if err := durable.WriteFile(filepath.Join(path+".restoring", restoredVault), nil); err != nil {
				return err
			}
		}
		if err := durable.SyncDir(path + ".restoring"); err != nil { // for the names of its subdirectories
			return err
		}
		if err := durable.Rename(path+".restoring", path); err != nil {
			return err
		}
		s.Placed = append(s.Placed, unit)
	}
	return nil
}
