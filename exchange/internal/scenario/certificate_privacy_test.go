package scenario_test

import (
	"archive/zip"
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/rejudge"
	"xinqiao/ledger/verify"
)

// certificatePrivacy downloads the certificate of a masked name and an age check, and searches all its layers. It
// returns what the download must not leave in the nodes' files, logs and metrics.
func certificatePrivacy(t *testing.T, c *nodetest.Cluster) (canaries []string) {
	l := listsOpen(t, c, demodata.Zhujian, demodata.Gongan, demodata.HouseholdRecord, demo.Husband(), nil,
		exchange.View{Field: "name", Mode: exchange.Mask}, listsPredicate("birth_date", "age>=18"))
	a := l.want("allowed false true")
	file := must(l.api.ResponseCertificate(t.Context(), a.ID, "en"))(t)
	trust := must(os.ReadFile(filepath.Join(c.Dir, "trust.json")))(t)
	report := must(rejudge.Check(bytes.NewReader(file), int64(len(file)), trust, nil))(t)
	if !report.Proven || len(report.Responses.Materials[0].Rows[0].Fields) != 2 {
		t.Fatalf("want two proven fields, got\n%s", report.Text("en"))
	}

	layers := layersOf(t, file)
	masked := material.Mask(demo.HusbandName)
	released := []string{masked, demo.Husband().ID, string(l.q.Case)}
	for _, text := range released { // the search reaches into the proof
		if found := layers.with(text); len(found) < 2 || !slices.Contains(found, "page") {
			t.Errorf("%q is only in %v", text, found)
		}
	}
	withheld := withheldValues(t)
	for _, text := range withheld {
		if found := layers.with(text); len(found) > 0 {
			t.Errorf("%.40q was not released, but is in %v", text, found)
		}
	}
	layers.requireNoPrivateKey(t, publicKeys(t, c))

	c.Sync(t, demodata.Zhujian, demodata.Gongan)
	if row := must(c.Clients[demodata.Gongan].Row(t.Context(), report.Responses.Download))(t); row.Viewing == nil ||
		row.Viewing.Action != "export" || row.Viewing.By != "" || len(row.Viewing.For) > 0 {
		t.Errorf("another department sees the download as %+v", row.Viewing)
	}
	return released
}

// withheldValues returns the values of the husband's household record, but for his number, which the request has.
func withheldValues(t *testing.T) (values []string) {
	for _, r := range must(demo.People())(t).Records(demodata.Gongan) {
		if r.Item != demodata.HouseholdRecord || r.Subject != demo.Husband() {
			continue
		}
		for _, f := range r.Fields {
			// Two characters, such as 户主, also occur in the catalogue's titles.
			if f.Value == demo.HusbandName || f.Value != r.Subject.ID && len(f.Value) > len("户主") {
				values = append(values, f.Value)
			}
		}
	}
	if len(values) < 5 || !slices.Contains(values, demo.HusbandName) {
		t.Fatalf("the record has only %q", values)
	}
	return values
}

// layers are the decoded parts of a certificate, by name. Nested CBOR keeps its texts, so a plain search finds them.
type layers map[string][]byte

func layersOf(t *testing.T, file []byte) layers {
	page, encoded, _ := strings.Cut(string(file), "<!-- xinqiao-response-certificate/1\n")
	encoded, rest, _ := strings.Cut(encoded, "\n-->")
	raw := must(base64.StdEncoding.DecodeString(encoded))(t)
	var proof verify.ResponseProof
	if err := canon.Unmarshal(raw, &proof); err != nil {
		t.Fatal(err)
	}
	all := layers{"page": []byte(page + rest), "proof": raw}
	for _, f := range must(zip.NewReader(bytes.NewReader(proof.Evidence), int64(len(proof.Evidence))))(t).File {
		all[f.Name] = must(io.ReadAll(must(f.Open())(t)))(t)
	}
	return all
}

// with returns the layers that contain a text, as it is or in hexadecimal.
func (l layers) with(text string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(l)), func(name string) bool {
		return !bytes.Contains(l[name], []byte(text)) && !bytes.Contains(l[name], hex.AppendEncode(nil, []byte(text)))
	})
}

// requireNoPrivateKey tries each string of 32 bytes as a private key. In CBOR and in DER, it follows its length.
func (l layers) requireNoPrivateKey(t *testing.T, public []gm.PublicKey) {
	const size = 32
	candidates := map[string]string{}
	for name, content := range l {
		for i := 1; i+size < len(content); i++ {
			if content[i] == size && (content[i-1] == 0x58 || content[i-1] == 0x04) {
				candidates[string(content[i+1:i+1+size])] = name
			}
		}
	}
	if len(candidates) < 10 {
		t.Errorf("found only %d digests and salts", len(candidates))
	}
	for scalar, name := range candidates {
		if key, err := gm.NewPrivateKey([]byte(scalar)); err == nil && slices.Contains(public, key.Public()) {
			t.Errorf("%s has a private key", name)
		}
	}
}

// publicKeys returns the keys of both parties' nodes.
func publicKeys(t *testing.T, c *nodetest.Cluster) (public []gm.PublicKey) {
	for _, dept := range []exchange.Dept{demodata.Zhujian, demodata.Gongan} {
		passphrase := must(os.ReadFile(filepath.Join(c.NodeDir(dept), "passphrase")))(t)
		keys := must(keyring.Open(filepath.Join(c.NodeDir(dept), "keys.xq"), passphrase, gm.Emmansun()))(t)
		public = slices.Concat(public, keys.SignKeys(), keys.EncKeys())
		listsMust(t, keys.Close())
	}
	return public
}
