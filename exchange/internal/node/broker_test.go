package node

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/node/host"
)

func TestNoticeEncodings(t *testing.T) {
	t.Parallel()
	const gbkName = "\xc3\xf1\xd5\xfe" // 民政
	const notice = `{"name": "own", "version": 1, "en": {"text": "a", "withdraw": "b"},` + "\r\n" +
		`"zh-CN": {"text": "民政", "withdraw": "b"}}`
	path := filepath.Join(t.TempDir(), "notice.json")
	for text, want := range map[string]string{
		"\ufeff" + notice: "", strings.Replace(notice, "民政", gbkName, 1): "notice.json: line 2: not UTF-8",
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := host.ReadNotices(gm.Emmansun(), []string{path})
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}
