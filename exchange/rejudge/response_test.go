package rejudge

import (
	"bytes"
	"encoding/base64"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"xinqiao/crypto/canon"
	"xinqiao/ledger/verify"
)

const proofStart = "<!-- xinqiao-response-certificate/1\n"

// filed returns the certificate of a case and its trust file. Every later version must prove them: never replace them.
func filed(t testing.TB) (page string, trust []byte) {
	t.Helper()
	read := func(name string) []byte {
		b, err := os.ReadFile(filepath.Join("..", "..", "ledger", "verify", "testdata", name))
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	return string(read("response-certificate.html")), read("response-trust.json")
}

func checkPage(page string, trust []byte) verify.Report {
	report, _ := Check(strings.NewReader(page), int64(len(page)), trust, nil)
	return report
}

func inUTF16(text string) string {
	out := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune(text)) {
		out = append(out, byte(unit), byte(unit>>8))
	}
	return string(out)
}

func TestFiledResponseCertificate(t *testing.T) {
	t.Parallel()
	page, trust := filed(t)
	for name, c := range map[string]struct {
		page string
		want verify.Reason
	}{
		"as downloaded":    {page, ""},
		"saved on Windows": {"\ufeff" + strings.ReplaceAll(page, "\n", "\r\n") + "\r\n", ""},
		"saved as UTF-16":  {inUTF16(page), verify.ReasonAltered},
		"cut off":          {page[:len(page)-100], verify.ReasonAltered},
		"continued":        {page + "<p>已婚</p>", verify.ReasonAltered},
		"another value":    {strings.Replace(page, "结婚", "离婚", 1), verify.ReasonAltered},
	} {
		r := checkPage(c.page, trust)
		if r.Reason != c.want || r.Proven != (c.want == "") || r.Proven && len(r.Responses.Materials) != 8 {
			t.Errorf("%s: %s", name, Text(r, "en"))
		}
	}
	position, err := verify.ReadPosition(strings.NewReader(page), int64(len(page)))
	if r := checkPage(page, trust); err != nil || position.Newest != r.Responses.Download ||
		position.Checkpoint.Size != r.Size {
		t.Errorf("a stamp would date %+v: %v", position, err)
	}
}

// FuzzResponseCertificate changes a part of the proof, and writes the page for it.
func FuzzResponseCertificate(f *testing.F) {
	page, trust := filed(f)
	shown, rest, _ := strings.Cut(page, proofStart)
	encoded, _, _ := strings.Cut(rest, "\n")
	raw, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(uint(len(raw)-2000), []byte{0x80})
	f.Add(uint(len(raw)/2), []byte("x"))
	f.Fuzz(func(t *testing.T, at uint, patch []byte) {
		changed := bytes.Clone(raw)
		copy(changed[at%uint(len(raw)):], patch)
		var proof verify.ResponseProof
		if canon.Unmarshal(changed, &proof) != nil {
			return
		}
		other, err := proof.Page(ReadResponse, "zh")
		if err == nil && !bytes.HasPrefix(other, []byte(shown)) && checkPage(string(other), trust).Proven {
			t.Errorf("another page is proven with %x at %d", patch, at)
		}
	})
}
