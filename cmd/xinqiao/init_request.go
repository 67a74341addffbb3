package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"xinqiao/cmd/xinqiao/internal/joinfile"
	"xinqiao/crypto/cert"
)

// requestWebKey names the public key of the node's HTTPS certificate in a join request.
const requestWebKey = "web.pub"

// joinRequest is the file that init has written for the sharing authority.
type joinRequest struct {
	File string `json:"file"`
	SM3  string `json:"sm3"`
}

// enrolAdministrators creates the keys of --admin-keys, unless the node has administrators already.
func (f *nodeInit) enrolAdministrators(cmd *cobra.Command) error {
	if _, err := os.Stat(filepath.Join(f.dir, nodeAdmins)); f.adminKeys == "" || err == nil {
		return nil
	}
	list, err := adminKeys(f.adminKeys).enrol(cmd)
	if err != nil {
		return err
	}
	f.add(f.adminKeys, "made", "")
	return writeFiles(f.dir, publicFile(nodeAdmins, []byte(list)))
}

// writeRequest packs everything that the authority needs into one file. It returns nil while the administrators are
// missing, and once the node has joined.
func (f *nodeInit) writeRequest() (*joinRequest, error) {
	if _, err := os.Stat(filepath.Join(f.dir, nodeGenesis)); err == nil {
		return nil, nil
	}
	request := joinfile.File{Format: joinfile.Request, Documents: map[string]string{}}
	for _, name := range []string{nodeAdmins, nodeAdmission, pkiSignCSR, pkiEncCSR} {
		b, err := readSmall(filepath.Join(f.dir, name))
		if errors.Is(err, fs.ErrNotExist) {
			return nil, nil
		} else if err != nil {
			return nil, err
		}
		request.Documents[name] = string(b)
	}
	public, err := f.webPublicKey()
	if err != nil {
		return nil, err
	}
	request.Documents[requestWebKey] = string(public)
	written := &joinRequest{File: filepath.Join(f.dir, f.dept+".request")}
	if written.SM3, err = request.Fingerprint(); err != nil {
		return nil, err
	}
	f.add(written.File, "made", "")
	return written, writeJoinFile(written.File, request)
}

// webPublicKey creates the HTTPS key if it is missing, so that no private key travels in the reply.
func (f *nodeInit) webPublicKey() ([]byte, error) {
	key, err := readSmall(filepath.Join(f.dir, pkiWebKey))
	if errors.Is(err, fs.ErrNotExist) {
		if key, err = cert.NewWebKey(); err == nil {
			err = writeFiles(f.dir, privateFile(pkiWebKey, key))
		}
	}
	if err != nil {
		return nil, err
	}
	return cert.WebPublicKey(key)
}

func writeJoinFile(path string, f joinfile.File) error {
	b, err := f.Encode()
	if err != nil {
		return err
	}
	return writeWhole(path, 0o644, b)
}

func (f *nodeInit) printRequestSteps(cmd *cobra.Command, r *joinRequest) {
	join := "xinqiao join --config " + filepath.Join(f.dir, nodeConfig) + " --from " + f.dept + ".reply"
	if f.adminKeys != "" {
		join += " --admin-keys " + f.adminKeys
	}
	notef(cmd, `Next steps:
1. Send %s to the sharing authority. It contains no secret. Confirm its hash by telephone:
     %s
2. When the reply arrives, run:
     %s
`, r.File, r.SM3, join)
}
