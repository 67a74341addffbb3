package itemdesk

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/node/editing/itemdraft"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/sources"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/ledger/durable"
)

const (
	draftLifetime = 24 * time.Hour
	applyTimeout  = 10 * time.Minute // publishing scans the databases again
)

// A draft is one officer's work in progress. Each has at most one.
type draft struct {
	officer, dir string
	created      time.Time
	begun        atomic.Bool

	mu sync.Mutex
	offer.Draft
	path    string            // of the upload, while a step reads it
	queries map[string]string // by table
	form    *itemdraft.Form
	base    string        // of a revision; see revisions.baseOf
	checks  int           // of a revision, so far
	final   *offer.Change // set once it can no longer be edited
}

// Begin replaces the officer's draft. receive says where the data is, and writes it to upload if it is a file.
func (d *Desk) Begin(ctx context.Context, officer string, receive func(upload io.Writer) (offer.Origin, error)) (
	id string, err error) {
	id = strings.ToLower(rand.Text()[:8])
	w := &draft{officer: officer, dir: filepath.Join(sources.UploadsDir(d.Host.Config), id), created: d.Host.Clock()}
	w.ID, w.path = id, filepath.Join(w.dir, "upload")
	if old, ok := d.drafts.Swap(officer, w); ok {
		d.discard(old.(*draft))
	}
	defer func() {
		if err == nil {
			err = d.seal(w)
		}
		if w.begun.Store(err == nil); err != nil {
			d.discard(w)
		}
	}()
	if err := cmp.Or(os.MkdirAll(w.dir, 0o700), durable.Replace(w.path, 0o600, func(out io.Writer) (err error) {
		w.Origin, err = receive(out)
		return err
	}, nil)); err != nil {
		return "", err
	}
	if err := d.checkCode(ctx, w.Code); err != nil {
		return "", err
	}
	if w.Revises != "" {
		return id, d.explain(w, d.revisions.begin(ctx, w))
	}
	if w.Database != "" {
		return id, d.explain(w, d.listTables(ctx, w))
	}
	switch w.Sum, err = fileedit.CopyHashed(io.Discard, w.path); {
	case err != nil:
		return "", err
	case w.File == "":
		return "", offer.Invalid("file")
	case w.AsOf.Unix() <= 0 || w.AsOf.After(d.Host.Clock()):
		return "", offer.Invalid("as-of")
	case w.Replaces != "":
		return id, d.explain(w, d.checkExport(ctx, w))
	}
	name := "item-" + id + ".csv"
	switch ext := strings.ToLower(filepath.Ext(w.File)); ext {
	case ".xlsx", ".xls", ".txt", ".htm", ".html":
		name = "item-" + id + ext
	}
	return id, cmp.Or(w.rename(name), d.explain(w, d.survey(ctx, w, "")))
}

// rename gives the upload the name and the time that it will have as an export.
func (w *draft) rename(name string) error {
	from := w.path
	w.path = filepath.Join(w.dir, name)
	return errors.Join(os.Rename(from, w.path), os.Chtimes(w.path, time.Time{}, w.AsOf))
}

// explain turns an error of reading the data into a refusal. That of a database goes only to the log.
func (d *Desk) explain(w *draft, err error) error {
	if _, refused := errors.AsType[*offer.Refusal](err); refused || err == nil {
		return err
	}
	if w.Database != "" {
		d.Host.Log.Warn("failed to read a database for a draft", "source", w.Database, "err", err)
		if w.Revises != "" {
			return offer.Refuse("query", "")
		}
		return offer.Refuse("database", "")
	} else if exchange.Is(err, exchange.Unavailable) {
		return err
	}
	return &offer.Refusal{Reason: "unreadable", Detail: TranslateError(err)}
}

// with calls do with the officer's draft locked, if it still has that ID.
func (d *Desk) with(officer, id string, do func(*draft) error) error {
	if found, ok := d.drafts.Load(officer); ok && found.(*draft).ID == id {
		w := found.(*draft)
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.begun.Load() {
			return do(w)
		}
	}
	return offer.Refuse("gone", "")
}

// Draft returns a draft, also beside a refusal. Answers, if any, discard it, choose its table, change its mapping or
// confirm its reading.
func (d *Desk) Draft(ctx context.Context, officer, id string, answers url.Values) (shown offer.Draft, err error) {
	err = d.with(officer, id, func(w *draft) (err error) {
		switch {
		case answers.Has("discard"):
			d.discard(w)
		case len(answers) == 0:
		case w.final != nil:
			err = offer.Refuse("unpublished", "")
		case answers.Has("table") && w.Revises == "" || w.form == nil:
			err = d.unsealed(w, func() error { return d.survey(ctx, w, answers.Get("table")) })
		default:
			w.Reports = nil
			w.Confirmed = false
			err = d.checkFiles(ctx, "") // first, or an error could quote them
			if err == nil && w.Revises != "" {
				err = d.revisions.recordCheck(ctx, w)
			}
			if err = cmp.Or(err, d.Sources.CheckLogin(ctx, w.Database)); err == nil {
				err = d.unsealed(w, func() error { return w.check(ctx, answers) })
			}
		}
		shown = w.Draft
		return d.explain(w, err)
	})
	return shown, err
}

// change returns the draft as it is now, with the function that a signature releases.
func (d *Desk) change(w *draft, entry exchange.CatalogueItem,
	apply func(context.Context, signing.Signed) error) offer.Change {
	return offer.Change{Draft: w.Draft, Entry: entry, Apply: func(ctx context.Context, s signing.Signed) error {
		return d.with(w.officer, w.ID, func(*draft) (err error) {
			d.applying.Lock()
			defer d.applying.Unlock()
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), applyTimeout)
			defer cancel()
			if err = d.keep(entry.Item, s); err == nil {
				err = d.unsealed(w, func() error { return apply(ctx, s) })
			}
			if err == nil {
				d.Host.Log.Info("item changed in the console", "item", entry.Item, "administrator", s.Signer)
				d.discard(w)
			}
			return err
		})
	}}
}

func (d *Desk) write(files []fileedit.File) error {
	return explainWrite(fileedit.WriteAll(files, host.ConfigFile(d.Host.Config)))
}

func explainWrite(err error) error {
	if at, ok := errors.AsType[*fs.PathError](err); ok && (os.IsPermission(at) || at.Err == syscall.EROFS) {
		return offer.Refuse("read-only", filepath.Dir(at.Path))
	} else if errors.Is(err, fileedit.ErrChanged) {
		return offer.Refuse("changed", "")
	}
	return err
}

func (d *Desk) discard(w *draft) {
	w.begun.Store(false)
	d.drafts.CompareAndDelete(w.officer, w)
	if err := os.RemoveAll(w.dir); err != nil {
		d.Host.Log.Warn("failed to delete an upload; the next start does", "err", err)
	}
}

func (d *Desk) expireDrafts() {
	for _, found := range d.drafts.Range {
		if w := found.(*draft); d.Host.Clock().Sub(w.created) > draftLifetime {
			d.discard(w)
		}
	}
}

// Expire discards abandoned drafts, and the uploads that are no longer needed.
func (d *Desk) Expire(ctx context.Context) error {
	d.expireDrafts()
	d.applying.Lock()
	defer d.applying.Unlock()
	d.pruneUploads(ctx)
	return nil
}
