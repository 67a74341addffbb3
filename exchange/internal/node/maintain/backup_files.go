package maintain

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/supply/vaultdir"
)

// keptFiles returns the files and directories that belong in a backup.
func keptFiles(c host.Config) []host.File {
	return slices.DeleteFunc(host.Files(c), func(f host.File) bool { return f.NoBackup != "" })
}

// keptNow is keptFiles with the files that the configuration's file names by now. That file goes into the backup, and a
// restored node needs everything that it names.
func keptNow(c host.Config) ([]host.File, error) {
	if host.ConfigFile(c) == "" {
		return keptFiles(c), nil
	}
	now, err := host.Load(host.ConfigFile(c))
	fixed := slices.DeleteFunc(keptFiles(c), func(f host.File) bool { return !f.Fixed })
	others := slices.DeleteFunc(keptFiles(now), func(f host.File) bool { return f.Fixed })
	return append(fixed, others...), err
}

// listBackupFiles returns the files of a backup, with directories expanded. Its error names every file that is
// missing or unreadable.
func listBackupFiles(c host.Config) (files []host.File, err error) {
	kept, err := keptNow(c)
	if err != nil {
		return nil, err
	}
	var problems []string
	for _, f := range kept {
		found, err := expand(f)
		if f.Optional && errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			problems = append(problems, fmt.Sprintf("%s: %v", f.Name, err))
		}
		files = append(files, found...)
	}
	if len(problems) > 0 {
		return nil, fmt.Errorf("the backup would be incomplete: %s; restore each file or correct the configuration",
			strings.Join(problems, "; "))
	}
	return files, nil
}

// missingFiles returns the sorted paths of the files that the node needs, and has neither in the backup nor on its
// disk. A drill also returns those that only the disk has.
func (s *restoring) missingFiles() (paths []string) {
	for _, f := range host.Files(s.host.Config) {
		if f.Dir || f.Optional || s.contained[f.Name] {
			continue
		}
		if _, err := os.Stat(f.Path); err != nil || s.drill && f.NoBackup == "" {
			paths = append(paths, f.Path)
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// missingTrustFiles is missingFiles for web-ca.pem and trust.json, without which the node still starts.
func (s *restoring) missingTrustFiles() (paths []string) {
	for _, f := range host.Files(s.host.Config) {
		if f.Name != host.TrustName && f.Name != host.WebCAName || s.contained[f.Name] {
			continue
		}
		if _, err := os.Stat(f.Path); err != nil || s.drill {
			paths = append(paths, f.Path)
		}
	}
	slices.Sort(paths)
	return paths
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

// expand returns f or, if it is a directory, the files directly in it, in a vault's subdirectories and in the rules'
// directory of matters. It follows symbolic links, as the node does.
func expand(f host.File) (files []host.File, err error) {
	if !f.Dir {
		return []host.File{f}, checkReadable(f.Path)
	}
	entries, err := os.ReadDir(f.Path)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		if ext := filepath.Ext(e.Name()); strings.HasPrefix(e.Name(), ".") || ext == ".tmp" || ext == ".new" {
			continue
		}
		// A backup names the vault's files without their subdirectory.
		if f.Name == host.VaultName && vaultdir.IsShard(e.Name()) {
			inShard, err := expand(host.File{Name: f.Name, Path: filepath.Join(f.Path, e.Name()), Dir: true})
			if err != nil {
				return nil, err
			}
			files = append(files, inShard...)
			continue
		}
		file := host.File{Name: f.Name + "/" + e.Name(), Path: filepath.Join(f.Path, e.Name())}
		switch err := checkReadable(file.Path); {
		case errors.Is(err, errNotRegular) && file.Name == governance.MattersDir(host.RulesName):
			matters, err := expand(host.File{Name: file.Name, Path: file.Path, Dir: true})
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
func (w partWriter) putFiles(files []host.File) error {
	for _, f := range files {
		if strings.HasPrefix(f.Name, host.VaultName+"/") {
			// Attachments can be large, and a running node deletes expired ones.
			if err := w.putLong(f.Name, f.Path); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
			continue
		}
		content, err := os.ReadFile(f.Path)
		if err != nil {
			return fmt.Errorf("back up %s: %w", f.Name, err)
		}
		if err := w.put(part{File: f.Name}, content); err != nil {
			return err
		}
	}
	return nil
}
