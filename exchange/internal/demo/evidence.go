package demo

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/rejudge"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
)

// prove verifies the evidence of two requests, and then a forgery that the Merkle proof exposes.
func (s *story) prove(ctx context.Context) error {
	exporter, index := demodata.Zhujian, s.allowed.Receipt.Index
	if s.killed == demodata.Zhujian {
		exporter = demodata.Minzheng
	}
	file, err := s.cluster.Client(exporter).Evidence(ctx, index, s.denied.Receipt.Index)
	if err != nil {
		return err
	}
	s.print("%s exports evidence of #%d (allowed) and #%d (denied) for offline verification",
		exporter, index, s.denied.Receipt.Index)
	if err := s.verifyFile("evidence.zip", file, ""); err != nil {
		return err
	}
	keys, err := openKeys(s.path(string(exporter)))
	if err != nil {
		return err
	}
	forged, err := forge(file, index, keys)
	if err := errors.Join(err, keys.Close()); err != nil {
		return fmt.Errorf("forge the evidence: %w", err)
	}
	s.print("%s forges the evidence: it changes #%d from allowed to denied, re-signs the manifest and rebuilds the ZIP",
		exporter, index)
	return s.verifyFile("evidence-tampered.zip", forged, verify.ReasonInclusion)
}

// forge turns the access at index into a denial, in a valid archive with a matching, validly signed manifest.
func forge(evidence []byte, index uint64, exporter ledger.Signer) ([]byte, error) {
	archive, err := zip.NewReader(bytes.NewReader(evidence), int64(len(evidence)))
	if err != nil {
		return nil, err
	}
	files := map[string][]byte{}
	for _, f := range archive.File {
		if files[f.Name], err = fs.ReadFile(archive, f.Name); err != nil {
			return nil, err
		}
	}
	name := fmt.Sprintf("leaves/%d.cbor", index)
	leaf, entry, err := ledger.DecodeLeaf(files[name])
	if err != nil {
		return nil, err
	}
	digest := func() []byte { return []byte(verify.Fingerprint(gm.Emmansun(), files[name])) }
	genuine := digest()
	entry.Access.Outcome, entry.Access.Response = exchange.Refused, gm.Digest{}
	leaf.Entry = canon.MustMarshal(entry)
	files[name] = canon.MustMarshal(leaf)
	manifest := bytes.Replace(files["manifest.json"], genuine, digest(), 1)
	sig, err := exporter.Sign(verify.DomainEvidence, manifest)
	files["manifest.json"], files["manifest.sig"] = manifest, sig[:]
	return verify.WriteZip(files), err
}

// verifyFile saves an evidence file, runs xqverify's check on it and prints the verdict with the command that
// repeats it. It fails unless the file is rejected for the reason want, or is proven and want is empty.
func (s *story) verifyFile(name string, file []byte, want verify.Reason) error {
	trust, err := os.ReadFile(s.path("trust.json"))
	if err := errors.Join(err, os.WriteFile(s.path(name), file, 0o600)); err != nil {
		return err
	}
	report, _ := rejudge.Check(bytes.NewReader(file), int64(len(file)), trust, nil) // the report has the failure
	text := rejudge.Text(report, s.Lang)
	if report.Reason != want || report.Proven != (want == "") {
		return fmt.Errorf("verify %s: want failure reason %q, got %s", name, want, text)
	}
	if verdict, details, _ := strings.Cut(text, "\n"); report.Proven {
		text = verdict + s.text(" (%d more lines)\n", strings.Count(details, "\n"))
	}
	fmt.Fprint(s.Out, indent("$ "+s.verifyCommand(name)+"\n"+text))
	return nil
}

// verifyCommand returns the command line that verifies a file. It prefers the xqverify beside this program.
func (s *story) verifyCommand(name string) string {
	exe := filepath.Join(filepath.Dir(s.Exe), "xqverify")
	if _, err := os.Stat(exe); err != nil {
		exe = "xqverify"
	}
	return fmt.Sprintf("%s %s --trust %s%s", exe, s.path(name), s.path("trust.json"), s.pick("", " --lang en"))
}
