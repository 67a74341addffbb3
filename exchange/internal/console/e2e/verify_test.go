//go:build e2e

package e2e

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"xinqiao/exchange/internal/oversight/offline"
	"xinqiao/exchange/rejudge"
)

func TestVerifyPage(t *testing.T) {
	t.Parallel()
	b := newBrowser(t)
	good, trust := sample("decisions.zip"), sample("decisions-trust.json")
	tampered := bytes.Clone(good)
	tampered[len(tampered)/2] ^= 1
	b.openOffline(offline.Verify)
	b.inspect("verify-empty")

	b.drop(map[string][]byte{"a.json": trust})
	b.until(`document.body.innerText.includes("还需要证据文件")`)
	for i, c := range []struct {
		evidence, trust []byte
		want            string
	}{
		{good, trust, "核验通过"},
		{tampered, trust, "已损坏、不完整或被改动"},
		{sample("partial.zip"), sample("partial-trust.json"), "本文件不完整"},
		{good, sample("trust.json"), "信任文件"},
		{sample("fork.json"), sample("fork-trust.json"), "已证实台账分叉"},
		{good, append([]byte("\ufeff"), trust...), "核验通过"},
		{good, asNotepadUnicode(trust), "核验通过"},
	} {
		name := fmt.Sprintf("evidence-%d.zip", i)
		b.drop(map[string][]byte{name: c.evidence, "a.json": c.trust})
		b.until(`document.querySelector(".verdict:is(.ok, .bad, .wait)")?.innerText.includes(` + quote(name) + `)`)
		if got := eval[string](b, `document.querySelector("#result").innerText`); !strings.Contains(got, c.want) {
			t.Errorf("case %d: the page says %q, want %q", i, got, c.want)
		}
		report, err := rejudge.Check(bytes.NewReader(c.evidence), int64(len(c.evidence)), c.trust, nil)
		if open := b.has("#details[open]"); open != (err == nil) {
			t.Errorf("case %d: the report is open: %v; the check: %v", i, open, err)
		}
		for _, language := range []string{"zh", "en"} {
			got := eval[string](b, `document.querySelector("#report").textContent`)
			if want := rejudge.Text(report, language); got != want {
				t.Errorf("case %d: the page reports\n%s\nand xqverify\n%s", i, got, want)
			}
			if i < 3 {
				b.inspect(fmt.Sprint("verify-", i))
			}
			b.press("#language")
		}
	}

	b.drop(map[string][]byte{"my-accesses.html": sample("list-zh.html"), "a.json": sample("list-trust.json")})
	b.until(`document.querySelector("#report").textContent.includes("**************0023")`)
	b.press("#full-numbers")
	b.until(`document.querySelector("#report").textContent.includes("990102199403120023")`)

	for name, start := range map[string]string{"a.pdf": "%PDF-1.7", "a.png": "\x89PNG", "a.jpg": "\xff\xd8\xff"} {
		b.drop(map[string][]byte{name: []byte(start)})
		b.until(`document.querySelector(".verdict.wait")?.innerText.includes(` + quote(name) + `)`)
		b.wants("是 PDF 或图片", ".html 结尾")
	}
	b.inspect("verify-picture")

	b.choose("#evidence", writeTemp(t, "letter.txt", []byte("not evidence")))
	b.untilShown("#problem")
	b.wants("这不是证据文件")
	b.lacks("已证实台账分叉</h2>")

	b.subtest("response certificate", verifyResponses)
	b.subtest("stamps", verifyStamps)

	if list := b.takeComplaints(); len(list) > 0 {
		t.Errorf("the browser reports: %q", list)
	}
	eval[bool](b, `addEventListener("securitypolicyviolation", e => { window.blocked = e.violatedDirective });
		fetch("data:,x").catch(() => {}), true`)
	b.until(`window.blocked === "connect-src"`)
	b.ignoreComplaints()
}

// sample returns one of the verifier's test files.
func sample(name string) []byte {
	return must(os.ReadFile(filepath.Join("../../../../ledger/verify/testdata", name)))
}

func asNotepadUnicode(text []byte) (file []byte) {
	for _, unit := range utf16.Encode([]rune("\ufeff" + string(text))) {
		file = binary.LittleEndian.AppendUint16(file, unit)
	}
	return file
}

// drop drops files on the page.
func (b *tab) drop(files map[string][]byte) {
	b.t.Helper()
	script := "{ const dataTransfer = new DataTransfer();"
	for name, content := range files {
		script += fmt.Sprintf(
			"dataTransfer.items.add(new File([Uint8Array.from(atob(%q), c => c.charCodeAt(0))], %q));",
			base64.StdEncoding.EncodeToString(content), name)
	}
	eval[bool](b, script+`document.body.dispatchEvent(new DragEvent("drop", {dataTransfer, bubbles: true})) }`)
}
