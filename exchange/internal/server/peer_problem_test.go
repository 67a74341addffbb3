package server_test

import (
	"net/http"
	"strings"
	"testing"

	"xinqiao/exchange"
)

func TestProblemNamesTheOtherDepartment(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.answer = exchange.Answer{}
	for _, code := range []exchange.Code{exchange.CodePeerFault, exchange.CodeKeys, exchange.CodeNoQuorum} {
		r.err = &exchange.Error{Kind: exchange.Unavailable, Code: code, Peer: "minzheng", Msg: "the node of minzheng"}
		for language, own := range map[string]string{"en": "this node", "zh-CN": "本节点"} {
			w := r.call(t, "POST", "/api/v1/exchanges", question, "Accept-Language", language)
			p := problemOf(t, w)
			if w.Code != http.StatusServiceUnavailable || !p.Retryable || !strings.Contains(p.Detail, "minzheng") ||
				strings.Contains(strings.ToLower(p.Title+p.Detail+p.Hint), own) {
				t.Errorf("%s in %s: %+v", code, language, p)
			}
		}
	}
}
