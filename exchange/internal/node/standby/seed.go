package standby

import (
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/goccy/go-yaml"

	"xinqiao/exchange/internal/node/host"
)

// Seed creates dir with the configuration for a department's other host: the file at path, the files that it names,
// and the other host's addresses. It returns the files that it left out because they are outside the configuration's
// directory. The other host needs them at the same paths.
func Seed(path, dir string, local host.Local) (outside []string, err error) {
	now, err := readConfig(path)
	if err != nil {
		return nil, err
	}
	local.Host = host.Number(now.config).Other()
	text, err := yaml.Marshal(local)
	if err != nil {
		return nil, err
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, os.RemoveAll(dir))
		}
	}()
	if err := (configFile{Content: text, Mode: 0o600}).write(filepath.Join(dir, host.LocalFile)); err != nil {
		return nil, err
	}
	permit := configFile{Content: []byte("This host creates its data directory at its first start.\n"), Mode: 0o600}
	if err := permit.write(filepath.Join(dir, host.NewStandbyFile)); err != nil {
		return nil, err
	}
	if file := now.config.PassphraseFile; file != "" { // copied here, but never sent
		now.paths["passphrase"] = file
		content, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		now.Files["passphrase"] = configFile{Content: content, Mode: 0o600}
	}
	delete(now.Files, mattersMarker)
	for _, f := range host.Files(now.config) {
		if f.State {
			delete(now.Files, f.Name)
		}
	}
	base, err := filepath.Abs(filepath.Dir(path))
	for name, f := range now.Files {
		file, _ := filepath.Abs(now.paths[name]) // it fails only if the call above has
		if relative, _ := filepath.Rel(base, file); filepath.IsLocal(relative) {
			err = errors.Join(err, f.write(filepath.Join(dir, relative)))
		} else {
			outside = append(outside, file)
		}
	}
	if err == nil {
		_, err = host.Load(filepath.Join(dir, filepath.Base(path))) // checks the addresses
	}
	slices.Sort(outside)
	return slices.Compact(outside), err
}
