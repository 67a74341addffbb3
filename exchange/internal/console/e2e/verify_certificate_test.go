//go:build e2e

package e2e

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/rfc3161"
	"xinqiao/crypto/rfc3161/tsatest"
	"xinqiao/exchange/rejudge"
	"xinqiao/ledger/timestamp"
	"xinqiao/ledger/verify"
)

// subtest runs a subtest in this tab.
func (b *tab) subtest(name string, run func(*tab)) {
	parent := b.t
	parent.Run(name, func(t *testing.T) {
		b.t = t
		defer func() { b.t = parent }()
		run(b)
	})
}

// verdictOn drops files on the verify page, and returns the text of its cards. One of the files is called name.
func (b *tab) verdictOn(name string, files map[string][]byte) string {
	b.t.Helper()
	b.drop(files)
	b.until(`document.querySelector("#result").innerText.includes(` + quote(name) + `)` +
		` && !document.querySelector("#details").hidden`)
	return eval[string](b, `document.querySelector("#result").innerText`)
}

func verifyResponses(b *tab) {
	page, trust := sample("response-certificate.html"), sample("response-trust.json")
	report := must(rejudge.Check(bytes.NewReader(page), int64(len(page)), trust, nil))
	materials := report.Responses.Materials
	got := b.verdictOn("filed.html", map[string][]byte{"filed.html": page, "a.json": trust})
	b.require(".verdict.ok")
	if !strings.Contains(got, fmt.Sprintf("其中的 %d 份材料均经提供部门签名", len(materials))) {
		b.t.Errorf("the page says %q", got)
	}
	retracted := slices.IndexFunc(materials, func(m verify.CertifiedResponse) bool { return m.Retraction != "" })
	if retracted < 0 {
		b.t.Fatal("the sample has no corrected or recalled material")
	}
	verb := map[verify.Retraction]string{verify.Corrected: "更正", verify.Recalled: "召回"}[materials[retracted].Retraction]
	if want := fmt.Sprintf("已%s材料 %d", verb, retracted+1); !strings.Contains(got, want) {
		b.t.Errorf("the verdict is %q, want %q in it", got, want)
	}
	if got := eval[string](b, `document.querySelector("#report").textContent`); got != rejudge.Text(report, "zh") {
		b.t.Errorf("the page's report differs from xqverify's:\n%s", got)
	}
	b.inspectOffline("verify-responses")

	edited := bytes.Replace(page, []byte(materials[0].Case), []byte("ZJ-OTHER-1"), 1)
	got = b.verdictOn("edited.html", map[string][]byte{"edited.html": edited})
	if !b.has(".verdict.bad") || b.has(".verdict.ok") || !strings.Contains(got, "被改动、另存或已损坏") {
		b.t.Errorf("the page says of an edited certificate: %q", got)
	}
	b.inspect("verify-responses-edited")
}

func verifyStamps(b *tab) {
	page, trust := sample("response-certificate.html"), sample("response-trust.json")
	authority := func(name string) *tsatest.Authority {
		return tsatest.New(tsatest.Config{Name: name, Algorithm: tsatest.SM2, Now: time.Now,
			NotAfter: time.Now().AddDate(1, 0, 0)})
	}
	stamper := authority("示例时间戳")
	stamp := stampOf(page, stamper)
	good := stamp.Encode()
	token := stamp.Stamps[0].Token
	token[len(token)-1] ^= 1

	for _, c := range []struct {
		name        string
		stamp, root []byte
		style, want string
	}{
		{"valid", good, stamper.Root, "ok", "已经存在（时间戳机构："},
		{"invalid", stamp.Encode(), stamper.Root, "bad", "时间戳无效"},
		{"other", stampOf(sample("decisions.zip"), stamper).Encode(), stamper.Root, "bad", "属于另一份证据"},
		{"unknown", good, authority("Another").Root, "wait", "时间戳无法核验"},
	} {
		name := c.name + ".html"
		got := b.verdictOn(name, map[string][]byte{name: page, "a.json": trust, "b.json": c.stamp, "a.pem": c.root})
		if !b.has(".verdict:first-child."+c.style) || !strings.Contains(got, c.want) {
			b.t.Errorf("%s: the page says %q, want %q in the style %s", c.name, got, c.want, c.style)
		}
		if c.style != "ok" && (b.has(".verdict.ok") || strings.Contains(b.text(), "不晚于")) {
			b.t.Errorf("%s: the page is green, or shows a date: %q", c.name, got)
		}
		b.inspect("verify-stamp-" + c.name)
	}
	b.press("#stamp-remove")
	b.untilShown(".verdict.ok:only-child")
}

// stampOf returns the file of a node's first stamp, which is on the evidence's own checkpoint.
func stampOf(evidence []byte, by *tsatest.Authority) *timestamp.File {
	position := must(verify.ReadPosition(bytes.NewReader(evidence), int64(len(evidence))))
	history := timestamp.History{Engine: gm.Emmansun()}
	statement := must(history.Next(position.Checkpoint))
	stamp := timestamp.Stamp{Statement: statement, Token: by.Stamp(rfc3161.SHA256, statement.Encode())}
	return &timestamp.File{Checkpoint: position.Checkpoint, Stamps: []timestamp.Stamp{stamp}}
}
