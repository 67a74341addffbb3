package verify

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
)

func lacking() Partial {
	return Partial{Awaited: []exchange.Dept{"gongan", "shuiwu"}, Removed: []exchange.Dept{"weijian"},
		UnsearchedBefore: ledgerTime.Add(time.Millisecond).In(exchange.Zone())}
}

func TestPartialFile(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.selection(t, w.story(t))
	s.Partial = lacking()
	file, err := Export(engine, w.depts["minzheng"], s)
	if err != nil {
		t.Fatal(err)
	}
	r, err := Run(file, w.trust(), nil)
	if err != nil {
		t.Fatal(err)
	}
	open := func() *attack { return made{world: w, by: "minzheng", file: file}.opened(t) }
	for text, first := range map[string]string{r.Text("en"): "PARTIAL", r.Text("zh"): "不完整",
		string(open().files[fileReportText]): "不完整"} {
		warning, _, _ := strings.Cut(text, "\n\n")
		if !strings.HasPrefix(warning, first) || !strings.Contains(warning, "gongan, shuiwu") ||
			!strings.Contains(warning, "weijian") || !strings.Contains(warning, clock(ledgerTime)) {
			t.Errorf("the report begins with %q", warning)
		}
	}
	if page := open().files[fileReportHTML]; !bytes.Contains(page, []byte("<body>\n<pre")) {
		t.Errorf("the page does not begin with the warning: %s", page)
	}

	a := open()
	a.m.Partial = Partial{}
	if a.files[fileManifest], err = indentJSON(a.m); err != nil {
		t.Fatal(err)
	}
	if r, _ := Run(WriteZip(a.files), w.trust(), nil); r.Reason != ReasonManifestSig {
		t.Errorf("without the mark: %q", r.Reason)
	}
	a = open()
	a.m.Partial.Awaited = []exchange.Dept{"nobody\nPROVEN"}
	if r, _ := Run(a.archive(t), w.trust(), nil); r.Reason != ReasonManifest {
		t.Errorf("with a malformed department: %q", r.Reason)
	}
}
