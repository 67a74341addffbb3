package broker

import (
	"archive/zip"
	"bytes"
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

// scan is a file of three pieces, as the vault of these tests has it.
func scan() ([]byte, exchange.Part) {
	content := append([]byte("%PDF-1.7\n"), bytes.Repeat([]byte("scan "), exchange.PieceSize/2)...)
	return content, partOf(content)
}

func partOf(content []byte) exchange.Part {
	e := gm.Emmansun()
	var hashes []byte
	for at := 0; at < len(content); at += exchange.PieceSize {
		sum := e.Sum(content[at:min(at+exchange.PieceSize, len(content))])
		hashes = append(hashes, sum[:]...)
	}
	whole, list := e.Sum(content), e.Sum(hashes)
	return exchange.Part{Hash: hex.EncodeToString(whole[:]), Size: int64(len(content)), Type: "application/pdf", Pieces: hex.EncodeToString(list[:]), CRC: crc32.ChecksumIEEE(content)}
}

// issueScan has 民政 issue a licence with a scan.
func (w *world) issueScan() (content []byte, file exchange.Part) {
	w.t.Helper()
	content, file = scan()
	w.licences(scanned)
	w.ok(w.sites[holder].broker.licences.StoreFile(exchange.PartForm{Subject: wife(), Item: marriage, Part: file}, bytes.NewReader(content)))
	f := licenceForm("A1", "married")
	f.Fields[2] = exchange.LicenceField{Field: scanned, Value: file.String()}
	w.issueLicence(f)
	return content, file
}

// withScan is issueScan, and has 住建 get an answer that names the scan.
func (w *world) withScan() (a exchange.Answer, content []byte, file exchange.Part) {
	w.t.Helper()
	content, file = w.issueScan()
	g := w.form(9)
	g.Views = append(g.Views, exchange.ItemView{Item: marriage, View: value(scanned)})
	q := question(must[exchange.AuthorityInfo](w.t)(w.sites[asker].broker.consents.Register(w.t.Context(), "counter", "scan", g)).ID)
	q.Views = []exchange.View{value("marital_status"), value(scanned)}
	a = must[exchange.Answer](w.t)(w.askWith("scan", q))
	if a.Outcome != exchange.Allowed || a.Fields[1].Value != file.String() {
		w.t.Fatalf("%v: %+v", a.Outcome, a.Reasons)
	}
	return a, content, file
}

// scanned is the field that has the file.
const scanned exchange.Field = "registered_on"

// TestCopy: a requester gets the file as the issuer signed it, annotated with what it is for,
// and can go on where it stopped.
func TestCopy(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		a, content, file := w.withScan()
		b := w.sites[asker].broker
		c := must[*Copy](t)(b.Copy(t.Context(), "counter", a.ID, scanned))
		var whole bytes.Buffer
		w.ok(c.WriteFrom(t.Context(), &whole, 0))
		if int64(whole.Len()) != c.Size() {
			t.Errorf("%d bytes of %d", whole.Len(), c.Size())
		}
		for _, from := range []int64{1, int64(len(c.head)), int64(len(c.head)) + exchange.PieceSize + 7, c.Size() - int64(len(c.tail)), c.Size() - 1} {
			var rest bytes.Buffer
			w.ok(must[*Copy](t)(b.Copy(t.Context(), "counter", a.ID, scanned)).WriteFrom(t.Context(), &rest, from))
			if !bytes.Equal(rest.Bytes(), whole.Bytes()[from:]) {
				t.Errorf("from byte %d it is another file", from)
			}
		}
		z, err := zip.NewReader(bytes.NewReader(whole.Bytes()), int64(whole.Len()))
		w.ok(err)
		got := map[string][]byte{}
		for _, f := range z.File {
			r, err := f.Open()
			w.ok(err)
			got[f.Name] = must[[]byte](t)(io.ReadAll(r)) // which compares the checksum
		}
		if len(got) != 6 || !bytes.Equal(got["original.pdf"], content) {
			t.Errorf("the archive has %d files", len(got))
		}
		note := must[exchange.Annotation](t)(w.sites[other].broker.ReadAnnotation(t.Context(), got[annotationSigned], file.Hash))
		if note.Recipient != asker || note.Purpose != purpose || note.Matter != testMatter || !note.Until.After(note.Made) || !bytes.Contains(got[AnnotationText], []byte(purpose)) {
			t.Errorf("%+v", note)
		}
		forged := bytes.Replace(got[annotationSigned], []byte(testMatter), []byte("000714003000"), 1)
		for name, c := range map[string]struct {
			signed []byte
			file   string
		}{"another matter": {forged, file.Hash}, "another file": {got[annotationSigned], hex.EncodeToString(make([]byte, 32))}, "nothing": {nil, file.Hash}} {
			if _, err := w.sites[other].broker.ReadAnnotation(t.Context(), c.signed, c.file); !exchange.Is(err, exchange.Forged) {
				t.Errorf("%s: %v", name, err)
			}
		}
		for name, err := range map[string]error{
			"another system":  second(b.Copy(t.Context(), "portal", a.ID, scanned)),
			"another field":   second(b.Copy(t.Context(), "counter", a.ID, "marital_status")),
			"no such answer":  second(b.Copy(t.Context(), "counter", ledger.ID{1}.String(), scanned)),
			"another's piece": second(w.sites[holder].broker.Piece(t.Context(), other, w.pieceOf(a, file, 0))),
			"behind the file": second(w.sites[holder].broker.Piece(t.Context(), asker, w.pieceOf(a, file, 99))),
		} {
			if !exchange.Is(err, exchange.NotFound) {
				t.Errorf("%s: %v", name, err)
			}
		}
		w.renew(holder, true)
		w.advance(local.RenewalGrace + time.Second)
		if later, err := w.sites[other].broker.ReadAnnotation(t.Context(), got[annotationSigned], file.Hash); err != nil || later != note {
			t.Errorf("after its holder has renewed its certificate: %+v, %v", later, err)
		}
		disowned := must[decision.Party](t)(b.member.Member(t.Context(), holder))
		disowned.Certs.Earlier = nil
		if err := b.checkListedCertificates(disowned, note, got[annotationSigned]); err == nil {
			t.Error("it counts under a certificate that its holder does not list any more")
		}
	})
}

func second[T any](_ T, err error) error { return err }

func (w *world) pieceOf(a exchange.Answer, file exchange.Part, n uint32) []byte {
	return canon.MustMarshal(pieceAsked{Entry: must[ledger.ID](w.t)(ledger.ParseID(a.Receipt.Entry)), Hash: file.Hash, Number: n})
}

// cutter writes until a byte and then does something.
type cutter struct {
	left int
	then func()
}

func (c *cutter) Write(b []byte) (int, error) {
	if c.left -= len(b); c.left <= 0 && c.then != nil {
		c.then()
		c.then = nil
	}
	return len(b), nil
}

// TestCopyStops: what was withdrawn, erased or is too late while a file is on its way keeps the
// rest of it where it is, also towards a requester that does not look.
func TestCopyStops(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for name, stop := range map[string]func(w *world, a exchange.Answer){
		"the rules are withdrawn": func(w *world, _ exchange.Answer) {
			w.publish(holder, ledger.FactChange{Type: ledger.FactRules, Key: string(holder), Action: ledger.Withdraw})
		},
		"the licence is revoked": func(w *world, _ exchange.Answer) {
			const identifier = 1
			s := w.sites[holder]
			keys := must[[][]byte](w.t)(tableAt[any](s, store.KindLicence).Keys())
			w.changeLicence(s.storedField(store.KindLicence, keys[0], identifier).(string), exchange.LicenceRevoked)
		},
		"an hour is over":      func(w *world, _ exchange.Answer) { w.advance(ledger.FilesWithin + time.Second) },
		"the item is given up": func(w *world, _ exchange.Answer) { w.list(holder, 0) },
	} {
		for _, chunks := range []int{1, 2} { // while the second is written, the third has left the holder
			t.Run(fmt.Sprintf("%s after %d chunks", name, chunks), func(t *testing.T) {
				t.Parallel()
				c.play(t, func(t *testing.T, w *world) {
					a, _, file := w.withScan()
					copied := must[*Copy](t)(w.sites[asker].broker.Copy(t.Context(), "counter", a.ID, scanned))
					to := &cutter{left: chunks * exchange.PieceSize}
					to.then = func() { synctest.Wait(); stop(w, a); w.delivered() }
					if err := copied.WriteFrom(t.Context(), to, 0); err == nil || -to.left != len(copied.head) {
						t.Errorf("%d bytes more, %v", -to.left-len(copied.head), err)
					}
					out, err := w.sites[holder].broker.Piece(t.Context(), asker, w.pieceOf(a, file, 2))
					if err == nil || out != nil {
						t.Errorf("the holder lets %d bytes out, %v", len(out), err)
					}
				})
			})
		}
	}
}

// TestCopyReadsAheadWhileQuick: only a download that is quick, and one of few, fetches a chunk before it is needed.
func TestCopyReadsAheadWhileQuick(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		a, _, _ := w.withScan()
		copied := must[*Copy](t)(w.sites[asker].broker.Copy(t.Context(), "counter", a.ID, scanned))
		for name, tc := range map[string]struct {
			took            time.Duration // each fetch
			others, fetched int32
		}{
			"quick":          {fetched: 3},
			"a slow network": {took: quickChunk, fetched: 2},
			"one of many":    {others: fewDownloads, fetched: 2},
		} {
			var fetched atomic.Int32
			w.sites[holder].broker.cfg.Vault = lyingVault{Vault: w.sites[holder].source, number: func(n int) int {
				fetched.Add(1)
				w.clock.Add(tc.took.Milliseconds())
				return n
			}}
			w.sites[asker].broker.downloads.Store(tc.others)
			w.ok(copied.WriteFrom(t.Context(), &cutter{left: 2 * exchange.PieceSize, then: func() {
				synctest.Wait()
				if fetched.Load() != tc.fetched {
					t.Errorf("%s: %d chunks are fetched when two are written", name, fetched.Load())
				}
			}}, 0))
		}
	})
}

// TestCopyErased: nothing more of a file leaves the requester's node once that knows that the
// exchange was erased, also while the holder's does not.
func TestCopyErased(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		a, _, _ := w.withScan()
		copied := must[*Copy](t)(w.sites[asker].broker.Copy(t.Context(), "counter", a.ID, scanned))
		to := &cutter{left: exchange.PieceSize, then: func() {
			w.hold(holder, true)
			w.ok(w.sites[asker].broker.member.Append(t.Context(), "test", w.erasure(asker, entryOf(t, a))))
		}}
		if err := copied.WriteFrom(t.Context(), to, 0); err == nil || exchange.AsError(err).Code != exchange.CodeErased || to.left < -exchange.PieceSize {
			t.Errorf("%d bytes more, %v", -to.left, err)
		}
		w.hold(holder, false)
	})
}

// TestCopySwapped: pieces in another order, cut off or of another file never reach the calling
// system, whatever the holder's node sends.
func TestCopySwapped(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for name, lie := range map[string]lyingVault{
		"another order":  {number: func(n int) int { return n ^ 1 }},
		"cut off":        {piece: func(b []byte) []byte { return b[:len(b)-1] }},
		"a changed byte": {piece: func(b []byte) []byte { b = bytes.Clone(b); b[9] ^= 1; return b }},
		"nothing":        {piece: func([]byte) []byte { return nil }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				a, _, _ := w.withScan()
				copied := must[*Copy](t)(w.sites[asker].broker.Copy(t.Context(), "counter", a.ID, scanned))
				lie.Vault = w.sites[holder].source
				w.sites[holder].broker.cfg.Vault = lie
				var got bytes.Buffer
				if err := copied.WriteFrom(t.Context(), &got, int64(len(copied.head))); !exchange.Is(err, exchange.Forged) || got.Len() > 0 {
					t.Errorf("%d bytes, %v", got.Len(), err)
				}
			})
		})
	}
}

// lyingVault is that of a holder who gives out something else.
type lyingVault struct {
	licence.Vault
	number func(int) int
	piece  func([]byte) []byte
}

func (v lyingVault) Piece(s exchange.Subject, item exchange.Item, p exchange.Part, n int) ([]byte, error) {
	if v.number != nil {
		n = v.number(n)
	}
	b, err := v.Vault.Piece(s, item, p, n)
	if v.piece != nil {
		b = v.piece(b)
	}
	return b, err
}

// TestCopyOfAnother: an answer whose note is of another file than the material shows is thrown
// away: its copies would prove something about a file that nobody was given.
func TestCopyOfAnother(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		_, file := scan()
		id := w.consent(9)
		for hash, want := range map[string]exchange.Code{file.Hash: "", file.Pieces: exchange.CodeMaterial} {
			w.ask = func(ctx context.Context, _, _ exchange.Dept, msg []byte) ([]byte, error) {
				return lie{material: func(w *world) material.Material {
					m := w.members[holder]
					return must[material.Material](t)(material.Issue(w.engine, m.keys, rand.Reader, material.Draft{Item: marriage, Schema: 1, Subject: wife(), Issuer: holder, Cert: w.engine.Sum(m.sign),
						IssuedAt: w.now(), Fields: []material.FieldValue{{Field: "marital_status", Value: file.String()}, {Field: "spouse_name", Value: "y"}}}))
				}, response: func(w *world, r *decision.Response) {
					q := must[decision.Request](t)(local.ReadUnverified(msg))
					note := must[[]byte](t)(json.Marshal(exchange.Annotation{Entry: r.Entry.String(), Holder: holder, Recipient: asker, Item: q.Item, Field: "marital_status", File: hash, Purpose: q.Purpose, Matter: q.Matter}))
					r.Annotations = [][]byte{must[[]byte](t)(local.Sign(w.members[holder].keys, domainAnnotation, string(note)))}
				}}.answer(ctx, w, msg)
			}
			if _, err := w.askWith(hash, question(id)); err != nil != (want != "") || err != nil && exchange.AsError(err).Code != want {
				t.Errorf("want %q: %v", want, err)
			}
		}
	})
}
