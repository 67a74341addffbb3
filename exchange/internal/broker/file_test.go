package broker

import (
	"bytes"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/seal/sealtest"
)

const keepFiles = 30 * 24 * time.Hour

// TestFilesGo: a file stays as long as a licence names it that can be shown, and then its time.
func TestFilesGo(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		content, file := scan()
		other := bytes.Clone(content)
		other[len(other)-1] = '.'
		next := partOf(other)
		w.licences(scanned)
		b := w.sites[holder].broker
		place := func(content []byte, p exchange.Part) {
			w.ok(b.licences.StoreFile(exchange.PartForm{Subject: wife(), Item: marriage, Part: p},
				bytes.NewReader(content)))
		}
		issue := func(p exchange.Part, serial, replaces string, until time.Time) exchange.Licence {
			f := licenceForm(serial, "married")
			f.Replaces, f.ValidTo, f.Fields[2].Value = replaces, until, p.String()
			return w.issueLicence(f)
		}
		want := func(when string, first, second bool) {
			t.Helper()
			w.ok(b.licences.Sweep(t.Context()))
			for p, there := range map[exchange.Part]bool{file: first, next: second} {
				if _, err := w.sites[holder].source.Piece(wife(), marriage, p, 0); (err == nil) != there {
					t.Errorf("%s: %v, want it there: %t", when, err, there)
				}
			}
		}
		place(content, file)
		place(other, next)
		one := issue(file, "A1", "", time.Time{})
		w.pass(unusedFor)
		want("nobody uses the second", true, false)
		two := issue(file, "A1", one.ID, time.Time{})
		w.pass(keepFiles)
		want("both versions have the first", true, false)
		place(other, next)
		place(content, file) // sent again
		three := issue(next, "A1", two.ID, time.Time{})
		w.pass(keepFiles - time.Second)
		want("replaced a month ago, almost", true, true)
		w.pass(time.Second)
		want("replaced a month ago", false, true)
		w.changeLicence(three.ID, exchange.LicenceSuspended)
		w.changeLicence(three.ID, exchange.LicenceValid)
		w.pass(keepFiles)
		want("resumed", false, true)
		w.changeLicence(three.ID, exchange.LicenceRevoked)
		want("revoked", false, true)
		w.sites[holder].restart()
		b = w.sites[holder].broker
		w.pass(keepFiles)
		want("revoked a month ago", false, false)
		place(content, file)
		issue(file, "A2", "", w.now().Add(time.Hour))
		w.pass(keepFiles)
		want("still to be kept", true, false)
		w.pass(time.Hour)
		want("expired a month ago", false, false)
	})
}

func TestFileWithChangedSeal(t *testing.T) {
	t.Parallel()
	doc := sealtest.New(time.Now()).Seal(sealtest.Document())
	doc.Replace(sealtest.Page, "1450", "9450")
	file := partOf(doc.Zip())
	file.Type = "application/ofd"
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.licences(scanned)
		site := w.sites[holder]
		err := site.broker.licences.StoreFile(exchange.PartForm{Subject: wife(), Item: marriage, Part: file},
			bytes.NewReader(doc.Zip()))
		if _, gone := site.source.Piece(wife(), marriage, file, 0); !exchange.Is(err, exchange.Invalid) || gone == nil {
			t.Errorf("upload: %v; read: %v", err, gone)
		}
		w.ok(site.source.PlacePart(wife(), marriage, file, bytes.NewReader(doc.Zip()))) // as an earlier release did
		f := licenceForm("A1", "married")
		f.Fields[2].Value = file.String()
		_, err = site.broker.licences.Issue(t.Context(), "counter", f)
		for _, err := range []error{err, site.broker.licences.Check(t.Context(), f)} {
			if err == nil || exchange.AsError(err).Pointer != "/fields/2" || exchange.AsError(err).Op != "seal.Verify" {
				t.Errorf("issue: %v", err)
			}
		}
	})
}
