package joinfile

import (
	"maps"
	"strings"
	"testing"
)

func sample(t testing.TB) (File, string) {
	t.Helper()
	f := File{Format: Request, Documents: map[string]string{"admission.yaml": "name: 民政 <&>\r\n", "sign.csr": "x\n"}}
	b, err := f.Encode()
	if err != nil {
		t.Fatal(err)
	}
	return f, string(b)
}

func TestSurvivesEditorsAndMail(t *testing.T) {
	t.Parallel()
	want, text := sample(t)
	for name, saved := range map[string]string{
		"clean":            text,
		"BOM and CRLF":     "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"),
		"no final newline": strings.TrimSpace(text),
	} {
		got, err := Decode([]byte(saved), Request)
		if err != nil || !maps.Equal(got.Documents, want.Documents) {
			t.Errorf("%s: %v, %v", name, got, err)
		}
	}
}

func TestNamesWhatIsWrong(t *testing.T) {
	t.Parallel()
	_, text := sample(t)
	for saved, want := range map[string]string{
		text:                 `the format is "xinqiao-join-request/1", want xinqiao-join-reply/1`,
		text[:len(text)-20]:  "damaged",
		"":                   "damaged",
		"\xff\xfe{\x00}\x00": "UTF-16",
	} {
		if _, err := Decode([]byte(saved), Reply); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", saved, err, want)
		}
	}
	if _, err := (File{Documents: map[string]string{"gbk.yaml": "\xc3\xf1\xd5\xfe"}}).Encode(); err == nil {
		t.Error("a document in another encoding would be changed silently")
	}
}

func FuzzDecode(f *testing.F) {
	_, text := sample(f)
	f.Add([]byte(text))
	f.Fuzz(func(t *testing.T, b []byte) {
		first, err := Decode(b, Request)
		if err != nil {
			return
		}
		encoded, err := first.Encode()
		if err != nil {
			t.Fatal(err)
		}
		if second, err := Decode(encoded, Request); err != nil || !maps.Equal(first.Documents, second.Documents) {
			t.Errorf("the file changed: %v, %v", second, err)
		}
	})
}
