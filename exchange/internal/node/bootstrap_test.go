package node_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// TestAdmissionDecidesNothing: a department that writes its own admission gives itself no
// vote, no other department's name and no file of the authority's.
func TestAdmissionDecidesNothing(t *testing.T) {
	t.Parallel()
	const (
		charter = "origin: a.example/ledger\nroot: none.pem\nmembers: [{department: zhujian, admission: zhujian/admission.yaml, voter: true}]\n"
		own     = "department: zhujian\nname: n\nsign_cert: sign.pem\nenc_cert: enc.pem\nadministrators: administrators.yaml\n"
	)
	read := func(charter, own string) error {
		dir := t.TempDir()
		if err := errors.Join(os.Mkdir(filepath.Join(dir, "zhujian"), 0o700), os.WriteFile(filepath.Join(dir, "charter.yaml"), []byte(charter), 0o600),
			os.WriteFile(filepath.Join(dir, "zhujian", "admission.yaml"), []byte(own), 0o600)); err != nil {
			t.Fatal(err)
		}
		_, err := governance.ReadCharter(filepath.Join(dir, "charter.yaml"), nodetest.Now())
		return err
	}
	// What is taken over lets the reading go on, to the root that is not there.
	if err := read(charter, own); !errors.Is(err, fs.ErrNotExist) {
		t.Fatalf("a plain admission: %v", err)
	}
	for what, c := range map[string][2]string{
		"a vote":                {charter, own + "voter: true\n"},
		"another's name":        {charter, strings.Replace(own, "zhujian", "gongan", 1)},
		"another admission":     {charter, own + "admission: ../gongan/admission.yaml\n"},
		"another's certificate": {charter, strings.Replace(own, "sign.pem", "../gongan/sign.pem", 1)},
		"another's people":      {charter, strings.Replace(own, "administrators.yaml", "/gongan/administrators.yaml", 1)},
		"no certificate":        {charter, strings.Replace(own, "enc_cert: enc.pem\n", "", 1)},
		"a word unknown":        {charter, own + "vote: true\n"},
		"both ways":             {strings.Replace(charter, "voter: true", "voter: true, name: n", 1), own},
		"nobody's":              {strings.Replace(charter, "department: zhujian, ", "", 1), own},
	} {
		if err := read(c[0], c[1]); err == nil || errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s: %v", what, err)
		}
	}
}
