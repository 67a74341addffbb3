package command

import (
	"regexp"
	"testing"
)

func TestDocumentEncodingIsReported(t *testing.T) {
	t.Parallel()
	path := pkiDir(t)
	doc := path("document")
	// The document is refused before any connection is made.
	api := []string{"--node", "https://node.invalid", "--ca", path("ca/web-ca.pem"), "--token-file", path("ca.pass")}
	for text, want := range map[string]string{
		"[\n\"\xc3\xf1\xd5\xfe\"]": `document:( line 2|2:1): not UTF-8 .*GBK`,
		"\xff\xfe[\x00]\x00":       `document:( line 1|1:1): not UTF-8 .*UTF-16`,
	} {
		write(t, doc, text)
		for _, args := range [][]string{
			{"catalogue", "check", doc}, {"serve", "--config", doc}, {"licence", "issue", doc, "--config", path("none")},
			append([]string{"ask", doc}, api...), append([]string{"call", "POST", "/api/v1/exchanges", "--in", doc}, api...),
		} {
			out, log, err := runHere(t, "", args...)
			if err == nil || !regexp.MustCompile(want).MatchString(out+log+err.Error()) {
				t.Errorf("%v: %s%s%v", args, out, log, err)
			}
		}
	}
}
