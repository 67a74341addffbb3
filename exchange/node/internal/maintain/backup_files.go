package maintain

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"xinqiao/exchange/governance"
	"xinqiao/exchange/internal/supply/vaultdir"
	"xinqiao/exchange/node/internal/host"
)

// asNow returns the configuration with the optional files that its file names by now. That file goes into the
// backup, and a restored node needs everything that it names.
func asNow(c host.Config) (host.Config, error) {
	if host.ConfigFile(c) == "" {
		return c, nil
	}
	now, err := host.Load(host.ConfigFile(c))
	c.Systems, c.Operators, c.Notices, c.Sources = now.Systems, now.Operators, now.Notices, now.Sources
	c.CRL, c.PersonCRL, c.PersonCRLFrom, c.Syslog = now.CRL, now.PersonCRL, now.PersonCRLFrom, now.Syslog
	c.SealRoots = now.SealRoots
	return c, err
}

// listBackupFiles returns the files of a backup, with directories expanded. Its error names every file that is
// missing or unreadable.
func listBackupFiles(c host.Config) (files []keptFile, err error) {
	if c, err = asNow(c); err != nil {
		return nil, err
	}
	var problems []string
	for _, f := range append(keptFiles(c), keptFile{forksName, host.ForksDir(c), true}) {
		found, err := f.expand()
		if optional := f.name == forksName && errors.Is(err, fs.ErrNotExist); err != nil && !optional {
			problems = append(problems, fmt.Sprintf("%s: %v", f.name, err))
		}
		files = append(files, found...)
	}
	if len(problems) > 0 {
		return nil, fmt.Errorf("the backup would be incomplete: %s; restore each file or correct the configuration",
			strings.Join(problems, "; "))
	}
	return files, nil
}

// missingExports returns the sorted paths of the configured exports and their hash files that do not exist. Backups
// leave source data out, so after a restore the operator has to put these back.
func missingExports(c host.Config) (paths []string) {
	for _, s := range c.Sources {
		if s.Tables == nil {
			continue
		}
		for _, table := range s.Tables.Items {
			export := filepath.Join(s.Tables.Dir, table.File)
			for _, path := range []string{export, export + ".sm3"} {
				if _, err := os.Stat(path); err != nil {
					paths = append(paths, path)
				}
			}
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths) // items may share a workbook
}

const (
	rulesName = "rules"
	vaultName = "vault"
)

// expand returns f or, if it is a directory, the files directly in it, in a vault's subdirectories and in the rules'
// directory of matters. It follows symbolic links, as the node does.
func (f keptFile) expand() (files []keptFile, err error) {
	if !f.dir {
		return []keptFile{f}, checkReadable(f.path)
	}
	entries, err := os.ReadDir(f.path)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		if ext := filepath.Ext(e.Name()); strings.HasPrefix(e.Name(), ".") || ext == ".tmp" || ext == ".new" {
			continue
		}
		if f.name == vaultName && vaultdir.IsShard(e.Name()) { // a backup names the files without their subdirectory
			inShard, err := keptFile{f.name, filepath.Join(f.path, e.Name()), true}.expand()
			if err != nil {
				return nil, err
			}
			files = append(files, inShard...)
			continue
		}
		file := keptFile{name: f.name + "/" + e.Name(), path: filepath.Join(f.path, e.Name())}
		switch err := checkReadable(file.path); {
		case errors.Is(err, errNotRegular) && file.name == governance.MattersDir(rulesName):
			matters, err := keptFile{file.name, file.path, true}.expand()
			if err != nil {
				return nil, err
			}
			files = append(files, matters...)
		case err == nil:
			files = append(files, file)
		case errors.Is(err, errNotRegular): // such as another subdirectory, which the node does not read
		case errors.Is(err, fs.ErrNotExist) && e.Type().IsRegular(): // deleted since the listing
		default:
			return nil, err
		}
	}
	return files, nil
}

var errNotRegular = errors.New("not a regular file")

func checkReadable(path string) error {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return fmt.Errorf("%s: %w", path, errNotRegular)
	}
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	return f.Close()
}

// putFiles writes the files that listBackupFiles returned.
func (w partWriter) putFiles(files []keptFile) error {
	for _, f := range files {
		if strings.HasPrefix(f.name, vaultName+"/") {
			// Attachments can be large, and a running node deletes expired ones.
			if err := w.putLong(f.name, f.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
			continue
		}
		content, err := os.ReadFile(f.path)
		if err != nil {
			return fmt.Errorf("back up %s: %w", f.name, err)
		}
		if err := w.put(part{File: f.name}, content); err != nil {
			return err
		}
	}
	return nil
}
