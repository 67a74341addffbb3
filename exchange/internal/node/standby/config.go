package standby

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/editing/publish"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/service"
	"xinqiao/ledger/durable"
)

// mattersMarker is an empty entry of configFiles.Files. It says that the sender has a directory of matters. Earlier
// releases did not copy that directory, so without the marker the receiver's may be the only one, and is kept.
const mattersMarker = "has-matters"

// configFiles is the configuration with the files that it names. They go in one message, so that the loss of the
// active host leaves the standby with a consistent set.
type configFiles struct {
	Files map[string]configFile // those that exist, by the names of configPaths
	Keys  []keyring.ID          // that the standby must hold
}

type configFile struct {
	Content   []byte
	Mode      fs.FileMode
	Unchanged bool // then there is no Content
}

// configPaths returns this host's paths by name: of the configured files, of those in its own directories, and of those
// in the other host's. It also returns the directories.
func configPaths(c host.Config, others map[string]configFile) (files, dirs map[string]string, err error) {
	files = map[string]string{}
	dirs = map[string]string{}
	for _, f := range host.Files(c) {
		switch {
		case f.NoStandby != "":
		case f.Dir:
			dirs[f.Name] = f.Path
		default:
			files[f.Name] = f.Path
		}
	}
	if _, marked := others[mattersMarker]; others != nil && !marked {
		delete(dirs, host.MattersName)
	}
	for name, dir := range dirs {
		entries, err := os.ReadDir(dir)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, nil, err
		}
		for _, e := range entries {
			if !e.IsDir() && !temporary(e.Name()) {
				files[name+"/"+e.Name()] = filepath.Join(dir, e.Name())
			}
		}
	}
	for name := range others {
		if dir, file, ok := strings.Cut(name, "/"); ok && dirs[dir] != "" && filepath.IsLocal(file) {
			files[name] = filepath.Join(dirs[dir], file)
		}
	}
	return files, dirs, nil
}

// A configSnapshot is a configuration as it was read.
type configSnapshot struct {
	configFiles
	config host.Config
	paths  map[string]string
	stamps stamps // from before the files were read
}

// stamps has the sizes and modification times of files, by path.
type stamps map[string][2]int64

func stamp(path string) (s [2]int64) {
	if info, err := os.Stat(path); err == nil {
		s = [2]int64{info.Size(), info.ModTime().UnixNano()}
	}
	return s
}

func (s stamps) add(paths ...string) {
	for _, path := range paths {
		s[path] = cmp.Or(s[path], stamp(path))
	}
}

func (s stamps) changed() bool {
	for path, before := range s {
		if stamp(path) != before {
			return true
		}
	}
	return false
}

// readConfig fails if a node would not start with the files.
func readConfig(path string) (s configSnapshot, err error) {
	s.Files, s.stamps = map[string]configFile{}, stamps{path: stamp(path)}
	if s.config, err = host.Load(path); err != nil {
		return s, err
	}
	var dirs map[string]string
	if s.paths, dirs, err = configPaths(s.config, nil); err != nil {
		return s, err
	}
	for _, dir := range dirs {
		s.stamps.add(dir)
	}
	if _, err := os.Stat(dirs[host.MattersName]); err == nil {
		s.Files[mattersMarker] = configFile{}
	}
	for name, file := range s.paths {
		s.stamps.add(file)
		info, statErr := os.Stat(file)
		content, err := os.ReadFile(file)
		if err = cmp.Or(statErr, err); err == nil {
			s.Files[name] = configFile{Content: content, Mode: info.Mode().Perm()}
		} else if !errors.Is(err, fs.ErrNotExist) {
			return s, err
		}
	}
	_, mainErr := host.ParseConfig(path, s.Files[host.ConfigName].Content) // it may have been edited since
	systems, err := host.ReadSystems(s.config)
	if err == nil {
		_, err = service.ReadWebhooks(s.config, systems)
	}
	_, factsErr := publish.ReadInitial(s.config)
	return s, cmp.Or(mainErr, err, factsErr)
}

// sentConfig is what a session's standby has of the configuration.
type sentConfig struct {
	keys atomic.Pointer[[]keyring.ID]

	mu      sync.Mutex
	sums    map[[2]string]gm.Digest // by name and path
	stamps  stamps
	invalid problem
}

func keyIDs(h *host.Host) (ids []keyring.ID) {
	for _, k := range h.ID.Keys.Keys() {
		ids = append(ids, k.ID)
	}
	return ids
}

// sendNewKeys makes sure that the standby has a key before the first record or file that is encrypted with it.
func (s *session) sendNewKeys() (err error) {
	if sent := s.config.keys.Load(); sent == nil || !slices.Equal(*sent, keyIDs(s.host)) {
		if err = s.sendConfig(); err != nil {
			s.end(err)
		}
	}
	return err
}

// pollConfig sends files that were edited. While they are invalid, as during an edit, the standby keeps the last ones.
func (s *session) pollConfig() error {
	s.config.mu.Lock()
	sent := s.config.stamps
	s.config.mu.Unlock()
	if sent.changed() {
		if err := s.sendConfig(); s.ctx.Err() == nil && s.config.invalid.set(err) {
			s.host.Log.Warn("the standby keeps its previous configuration", "err", err)
		}
	}
	return context.Cause(s.ctx)
}

func (s *session) sendConfig() error {
	h, sent := s.host, &s.config
	sent.mu.Lock()
	defer sent.mu.Unlock()
	keys := keyIDs(h)
	h.CredentialFiles.Lock()
	now, err := readConfig(host.ConfigFile(h.Config))
	if err == nil {
		err = h.CheckFiles(now.config)
	}
	h.CredentialFiles.Unlock()
	if err != nil {
		return exchange.Errorf("a node would not start with this host's configuration: %w", err)
	}
	sums := map[[2]string]gm.Digest{}
	for name, f := range now.Files {
		key := [2]string{name, now.paths[name]}
		if sums[key] = h.ID.Engine.Sum(f.Content); sums[key] == sent.sums[key] && name != host.ConfigName {
			now.Files[name] = configFile{Unchanged: true}
		}
	}
	now.Keys = keys
	if err := s.send(request{Config: &now.configFiles}); err != nil {
		return err
	}
	sent.sums, sent.stamps = sums, now.stamps
	sent.keys.Store(&keys)
	sent.invalid.set(nil)
	return nil
}

// place writes the files for the configuration at path, and removes those that the other host lacks.
func (c configFiles) place(path string) (host.Config, error) {
	cfg, err := host.ParseConfig(path, c.Files[host.ConfigName].Content)
	if err != nil {
		return cfg, err
	}
	paths, _, err := configPaths(cfg, c.Files)
	// After a crash in between, every certificate has its key and the configuration its files.
	rank := map[string]int{"keyring": -1, host.ConfigName: 1}
	for _, name := range slices.SortedFunc(maps.Keys(paths), func(a, b string) int { return rank[a] - rank[b] }) {
		switch f, exists := c.Files[name]; {
		case err != nil, f.Unchanged:
		case exists:
			err = f.write(paths[name])
		case name == host.WebCAName, name == host.TrustName:
			// Earlier releases did not copy these, so this host's may be the only ones.
		default:
			err = removeFile(paths[name])
		}
	}
	if err == nil {
		err = makeDir(cfg.Rules)
	}
	return cfg, err
}

func (f configFile) write(path string) error {
	if old, err := os.ReadFile(path); err == nil && bytes.Equal(old, f.Content) {
		return nil // so a file that never changes may be read-only
	}
	if err := makeDir(filepath.Dir(path)); err != nil {
		return err
	}
	return durable.Replace(path, f.Mode, durable.Bytes(f.Content), nil)
}

// receive stores the files on the standby, and fails unless it could take over with them.
func (c configFiles) receive(h *host.Host) error {
	cfg, err := c.place(host.ConfigFile(h.Config))
	if err != nil {
		return fmt.Errorf("store the configuration on the standby: %w", err)
	}
	if cfg.Data != h.Config.Data || cfg.Vault != h.Config.Vault || cfg.Keyring != h.Config.Keyring {
		return errors.New("the path of data, vault or keyring has changed: restart the standby")
	}
	if err := h.ReloadCredentials(); errors.Is(err, keyring.ErrPassphrase) {
		return errors.New("the keyring's passphrase has changed: give the standby the new one and restart it")
	} else if err != nil {
		return err
	}
	held := keyIDs(h)
	if slices.ContainsFunc(c.Keys, func(id keyring.ID) bool { return !slices.Contains(held, id) }) {
		return errors.New("the standby's key agent or device lacks keys that the active host has")
	}
	return nil
}
