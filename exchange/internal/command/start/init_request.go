package start

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/pki"
	"xinqiao/exchange/internal/core/joinfile"
)

// joinRequest is the file that init has written for the sharing authority.
type joinRequest struct {
	File string `json:"file"`
	SM3  string `json:"sm3"`
}

// enrolAdministrators creates the keys of --admin-keys, unless the node has administrators already.
func (f *nodeInit) enrolAdministrators(cmd *cobra.Command) error {
	if _, err := os.Stat(filepath.Join(f.dir, pki.AdminsFile)); f.adminKeys == "" || err == nil {
		return nil
	}
	list, err := adminKeys(f.adminKeys).enrol(cmd)
	if err != nil {
		return err
	}
	f.add(f.adminKeys, "made", "")
	return fileio.WriteFiles(f.dir, fileio.PublicFile(pki.AdminsFile, []byte(list)))
}

// writeRequest packs everything that the authority needs into one file. It returns nil while the administrators are
// missing, and once the node has joined.
func (f *nodeInit) writeRequest() (*joinRequest, error) {
	if _, err := os.Stat(filepath.Join(f.dir, pki.GenesisFile)); err == nil {
		return nil, nil
	}
	if err := f.writeWebPublicKey(); err != nil {
		return nil, err
	}
	request := joinfile.File{Format: joinfile.Request, Documents: map[string]string{}}
	for _, name := range []string{pki.AdminsFile, pki.AdmissionFile, pki.SignCSRFile, pki.EncCSRFile,
		pki.RequestWebKey} {
		b, err := fileio.ReadSmall(filepath.Join(f.dir, name))
		if errors.Is(err, fs.ErrNotExist) {
			return nil, nil
		} else if err != nil {
			return nil, err
		}
		request.Documents[name] = string(b)
	}
	written := &joinRequest{File: filepath.Join(f.dir, f.dept+".request")}
	var err error
	if written.SM3, err = request.Fingerprint(); err != nil {
		return nil, err
	}
	f.add(written.File, "made", "")
	return written, pki.WriteJoinFile(written.File, request)
}

// writeWebPublicKey creates the HTTPS key if it is missing, so that only its public half goes to the CA.
func (f *nodeInit) writeWebPublicKey() error {
	path := filepath.Join(f.dir, pki.WebKeyFile)
	state := "kept"
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		state = "made"
	}
	public, err := pki.WebPublicKey(path)
	if err != nil {
		return err
	}
	f.add(path, state, "")
	return fileio.WriteFiles(f.dir, fileio.PublicFile(pki.RequestWebKey, public))
}

func (f *nodeInit) printRequestSteps(cmd *cobra.Command, r *joinRequest) {
	join := "xinqiao join --config " + filepath.Join(f.dir, pki.ConfigFile) + " --from " + f.dept + ".reply"
	if f.adminKeys != "" {
		join += " --admin-keys " + f.adminKeys
	}
	cli.Notef(cmd, `Next steps:
1. Send %s to the sharing authority. It contains no secret. Confirm its hash by telephone:
     %s
2. When the reply arrives, run:
     %s
`, r.File, r.SM3, join)
}
