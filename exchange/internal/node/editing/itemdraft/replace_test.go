package itemdraft

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
)

func TestReplace(t *testing.T) {
	r := newRequest(t, testRegister)
	check(t, os.WriteFile(r.ConfigPath, []byte(testConfig+testService), 0o600))
	add := func() (Result, error) {
		reload(t, &r)
		later := r.Clock().Add(time.Second)
		r.Clock = func() time.Time { return later }
		return r.Add(t.Context())
	}
	for _, r.Item = range []exchange.Item{"civil/other", "civil/marriage"} {
		_, err := add()
		check(t, err)
	}
	files, second := snapshot(t, r), filepath.Join(r.Config.Rules, "second.yaml")
	edited := strings.Replace(files["node.yaml"], "about: person", "about: person # mine\n          zone: UTC", 1)
	own := strings.NewReplacer("civil-marriage-01", "second", "zhujian", "gongan", "gongan", "zhujian").
		Replace(files["civil-marriage-01.yaml"])
	check(t, os.WriteFile(r.ConfigPath, []byte(edited), 0o600), os.WriteFile(second, []byte(own), 0o600),
		os.WriteFile(r.File, []byte("身份证号,date\n99010219900101001X,2017-05-20\n"), 0o600))
	check(t, os.WriteFile(r.Config.Rules+"/restrictions.yaml", []byte("restrictions: own-01\ndept: minzheng\n"), 0o600))
	r.Replace = true
	answer(r, "field=date allow=date sensitive=none codes= title= path=/m/{subject}")
	if _, err := add(); !strings.Contains(fmt.Sprint(err), "second.yaml") || snapshot(t, r)["node.yaml"] != edited {
		t.Fatalf("another rule needs a dropped field: %v", err)
	}
	check(t, os.Remove(second))
	result, err := add()
	check(t, err)
	files = snapshot(t, r)
	if result.Entry.Version != 2 || result.Entry.Title != "婚姻" || !strings.Contains(files["node.yaml"], "# mine") ||
		!strings.Contains(files["in.csv"], testRegister) || files[filepath.Base(result.Files[0])] != result.Diff ||
		!strings.Contains(result.Diff, "-          zone: UTC") ||
		!strings.Contains(result.Diff, "-  marital_status: value") {
		t.Errorf("%+v\n%s", result, files["node.yaml"])
	}

	check(t, os.WriteFile(r.File, []byte(`{"id": "99010219900101001X", "date": "2017-05-20"}`), 0o600))
	r.File, r.Response = "", r.File
	for _, r.Item = range []exchange.Item{"civil/other", "civil/marriage"} {
		_, err := add()
		check(t, err)
	}
	reload(t, &r)
	if s, items := r.Config.Sources, r.Book.Vocabulary.Items; len(s["exports"].Tables.Items) != 0 ||
		len(s["registry"].Service.Items) != 2 || len(items) != 2 || items[0].Version != 2 || items[1].Version != 3 {
		t.Errorf("after moving both to the service: %+v", snapshot(t, r))
	}
}
