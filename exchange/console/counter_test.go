package console

import (
	"net/url"
	"strings"
	"testing"

	"xinqiao/exchange/lang"
)

func TestUnfinishedSearchContinuesOnTheNextPage(t *testing.T) {
	t.Parallel()
	words, err := embeddedTexts()
	if err != nil {
		t.Fatal(err)
	}
	pages, err := embeddedPages()
	if err != nil {
		t.Fatal(err)
	}
	list, err := pages["counter"]()
	if err != nil {
		t.Fatal(err)
	}
	f := frame{console: &console{words: words}, Lang: lang.EN, Form: url.Values{},
		V: counterList{Search: "TOKEN", Next: "c0ffee"}}
	var page strings.Builder
	if err := list.ExecuteTemplate(&page, "main", f); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"None so far", `href="?q=TOKEN&amp;cursor=c0ffee"`} {
		if !strings.Contains(page.String(), want) {
			t.Errorf("the page lacks %q:\n%s", want, &page)
		}
	}
}
