package renew

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"xinqiao/crypto/cert"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger/durable"
)

// A file is one of the node's files with its content after the renewal.
type file struct {
	path    string
	mode    fs.FileMode
	content []byte
}

// certificateFiles has the signing certificate last, because host.Lock is a lock on that file.
func (p *Pending) certificateFiles(c host.Config) []file {
	return []file{{c.EncCert, 0o644, cert.EncodePEM(p.Reply.Enc)}, {c.SignCert, 0o644, cert.EncodePEM(p.Reply.Sign)}}
}

func (p *Pending) webFiles(c host.Config) []file {
	if p.Reply.Web == nil {
		return nil
	}
	certificate := cert.EncodePEM(p.Reply.Web.Raw)
	if c.Web.Cert == c.Web.Key {
		return []file{{c.Web.Key, 0o600, append(certificate, p.WebKey...)}}
	}
	return []file{{c.Web.Key, 0o600, []byte(p.WebKey)}, {c.Web.Cert, 0o644, certificate}}
}

func (p *Pending) files(c host.Config) []file { return append(p.webFiles(c), p.certificateFiles(c)...) }

// Begun reports whether a file has been replaced, so that the others must follow. That is no longer so once the
// operator has installed yet another signing certificate.
func (p *Pending) Begun(c host.Config) bool {
	if p.Reply == nil {
		return false
	}
	sign := readSign(c)
	if !bytes.Equal(sign, p.Request.PresentSign) && !bytes.Equal(sign, p.Reply.Sign) {
		return false
	}
	return slices.ContainsFunc(p.files(c), file.inPlace)
}

// readSign returns the configured signing chain, or nil. The node reports a file that it cannot read.
func readSign(c host.Config) []byte {
	content, _ := os.ReadFile(c.SignCert)
	chain, _ := cert.DecodeChain(content)
	return chain
}

func (f file) inPlace() bool {
	content, err := os.ReadFile(f.path)
	return err == nil && bytes.Equal(content, f.content)
}

// replace writes all new contents before it renames the first, so that a full disk or a read-only directory leaves the
// node with its present files. crash is called between any two of them.
func replace(files []file, crash func(point string)) (err error) {
	files = slices.DeleteFunc(files, file.inPlace)
	defer func() {
		for _, f := range files {
			_ = os.Remove(f.path + ".new") // it is there only after a failure
		}
	}()
	for i, f := range files {
		if target, err := filepath.EvalSymlinks(f.path); err == nil {
			files[i].path = target
		}
		staged := files[i].path + ".new"
		if err := durable.WriteFile(staged, f.content); err != nil {
			return err
		}
		if err := os.Chmod(staged, f.mode); err != nil {
			return err
		}
	}
	for _, f := range files {
		if err := durable.Rename(f.path+".new", f.path); err != nil {
			return err
		}
		crash("renewal-after-file")
	}
	return nil
}

// Resume replaces the remaining files of an installation that a crash has interrupted. Call it before they are read.
func Resume(ctx context.Context, c host.Config) error {
	// An unreadable renewal must not keep the node down. Its job and doctor report that.
	if p, _ := Read(c); p == nil || !p.Begun(c) {
		return nil
	}
	err := change(ctx, c, func(p *Pending) error {
		if !p.Begun(c) {
			return nil
		}
		files := p.certificateFiles(c)
		// An HTTPS certificate that the operator has installed since then stays.
		if web, err := host.ReadWebCertificate(c); err != nil || bytes.Equal(web.Leaf.Raw, p.Request.PresentWeb) {
			files = p.files(c)
		}
		return replace(files, func(string) {})
	})
	if errors.Is(err, ErrNoRequest) {
		return nil
	}
	return err
}
