package systemlog

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/server"
)

// withCredentials describes a system whose credentials are letters: t and u are tokens, k and l keys, and c and d
// certificates.
func withCredentials(name, letters string) knownSystem {
	k := knownSystem{Record: system{Name: name}}
	copy(k.Record.Tag[:], name+letters)
	for kind, ofKind := range map[string]string{"token": "tu", "key": "kl", "certificate": "cd"} {
		if strings.ContainsAny(letters, ofKind) {
			k.Record.Credentials = append(k.Record.Credentials, kind)
		}
	}
	for _, letter := range []byte(letters) {
		k.Credentials = append(k.Credentials, gm.Digest{letter})
	}
	return k
}

func TestFormerCredentials(t *testing.T) {
	t.Parallel()
	// Each word is a configuration of one system, and "-" removes it. The last one is judged.
	for script, want := range map[string]bool{
		"a:t a:t": false, "a:t a:u": false, "a:t a:u a:t": true, "a:k a:l a:k": true,
		"a:t - a:t": true, "a:t - b:t": true, "a:t - a:u": false, "a:t b:t": false, "a:t b:t a:t": false,
		"a:tk a:k a:tk": true, "a:k a:tk a:k": false, "a:c a:cd a:c": false, "a:c a:cd a:d a:cd": true,
		"a:c a:tc a:c": true, "a:t a:tc a:t": true, "a:tc a:uc a:ud a:td": true,
	} {
		var h history
		var got bool
		for word := range strings.FieldsSeq(script) {
			name, letters, listed := strings.Cut(word, ":")
			k := withCredentials(name, letters)
			got = h.hasFormerCredentials(k)
			h.Current = nil
			if listed {
				h.Current = []knownSystem{k}
				h.add(k)
			}
		}
		if got != want {
			t.Errorf("%s: held is %t", script, got)
		}
	}

	var upgraded history // it has only the ledger's records
	replaced, current := withCredentials("a", "t"), withCredentials("a", "u")
	upgraded.add(knownSystem{Record: replaced.Record})
	upgraded.add(knownSystem{Record: current.Record})
	upgraded.resume(snapshot{Systems: []system{current.Record}})
	if !upgraded.hasFormerCredentials(replaced) || upgraded.hasFormerCredentials(current) {
		t.Error("the ledger's records do not tell the replaced token from the current one")
	}
}

func TestFormerRights(t *testing.T) {
	t.Parallel()
	end := time.Unix(2e9, 0).UTC()
	removed, added := exchange.Endpoint{Name: "removed"}, exchange.Endpoint{Name: "added"}
	older := server.System{Name: "a", Scopes: []server.Scope{"exchange", "ledger"}, Expires: end.Add(time.Hour), Rate: 9,
		Endpoints: []exchange.Endpoint{removed}}
	current := server.System{Name: "a", Scopes: []server.Scope{"exchange"}, Expires: end, Rate: 5, Unit: "east"}
	newer := server.System{Name: "a", Scopes: []server.Scope{"exchange", "duty"}, Expires: end.Add(time.Minute), Rate: 7,
		Unit: "west", Endpoints: []exchange.Endpoint{added}}
	describe := func(s server.System) knownSystem {
		snap, _ := newSnapshot([]server.System{s}, func(string, []byte) (gm.Digest, error) { return gm.Digest{}, nil }, end)
		return knownSystem{Record: snap.Systems[0]}
	}
	h := history{Current: []knownSystem{describe(current)}, All: []knownSystem{describe(older), describe(current)}}
	current.WithheldEndpoints = older.Endpoints
	if got := h.withoutFormerRights(older, describe(older)); !reflect.DeepEqual(got, current) {
		t.Errorf("the older configuration gives %+v", got)
	}
	if got := h.withoutFormerRights(newer, describe(newer)); !reflect.DeepEqual(got, newer) {
		t.Errorf("new rights are limited to %+v", got)
	}
}

func TestOnlyUnchangedSystemsWithoutAHistory(t *testing.T) {
	t.Parallel()
	kept := server.System{Name: "kept", TokenHash: gm.Digest{1}}
	stolen, next := server.System{Name: "a", TokenHash: gm.Digest{2}}, server.System{Name: "a", TokenHash: gm.Digest{3}}
	got := Filtered{Admitted: []server.System{kept, next}}.Unchanged([]server.System{kept, stolen, {Name: "removed"}})
	if want := (Filtered{Admitted: []server.System{kept}, Waiting: []server.System{next}}); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v", got)
	}
}
