package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
)

// File is what it took to carry one file from a system of its issuer to one of another
// department, with the connection broken off half-way.
type File struct {
	MiB            int     `json:"mib"`
	SentSeconds    float64 `json:"sent_seconds"`    // to the issuer's node, hashed before
	FetchedSeconds float64 `json:"fetched_seconds"` // from there through the requester's node
	HolderMiB      [2]int  `json:"holder_memory_mib"`
	RequesterMiB   [2]int  `json:"requester_memory_mib"` // of the node before, and most meanwhile
}

// page is a PDF file of blanks, which nobody has to keep anywhere.
type page struct{}

// ReadAt fills b.
func (page) ReadAt(b []byte, at int64) (int, error) {
	const head = "%PDF-1.7\n"
	clear(b)
	if at < int64(len(head)) {
		copy(b, head[at:])
	}
	return len(b), nil
}

// errBroken ends the first half.
var errBroken = errors.New("broken off")

// half takes so many bytes and no more.
type half struct{ left int }

func (h *half) Write(b []byte) (int, error) {
	if h.left -= len(b); h.left < 0 {
		return 0, errBroken
	}
	return len(b), nil
}

// scan is the field of a licence that names a file.
const scan = "scan"

// issue has civil affairs issue a licence with a file of so many bytes.
func issue(ctx context.Context, civil *client.Client, bytes int64) error {
	value, err := civil.SendFile(ctx, demo.Elder(), demodata.AssistanceCertificate, page{}, bytes)
	if err != nil {
		return fmt.Errorf("send the file: %w", err)
	}
	if _, err := civil.IssueLicence(ctx, exchange.LicenceForm{Item: demodata.AssistanceCertificate,
		Subject: demo.Elder(),
		Type:    demodata.Catalogue(demodata.Minzheng)[0].Provider + "001", Serial: fmt.Sprintf("%010d", bytes), Fields: []exchange.LicenceField{{Field: "name", Value: demo.ElderName},
			{Field: "household_size", Value: "2"}, {Field: "monthly_amount", Value: "1450"}, {Field: scan, Value: value}}}); err != nil {
		return fmt.Errorf("issue the licence: %w", err)
	}
	return nil
}

// aboutFile is housing's i-th case, about the newest licence with a file.
func aboutFile(people *demo.Population, i int) (exchange.ConsentForm, exchange.Question) {
	view := exchange.View{Field: scan, Mode: exchange.Value}
	form, q := people.Housing(i)
	form.Subject, form.Views = demo.Elder(), []exchange.ItemView{{Item: demodata.AssistanceCertificate, View: view}}
	q.Subject, q.Item, q.Views = form.Subject, demodata.AssistanceCertificate, []exchange.View{view}
	return form, q
}

// carry has civil affairs issue a licence with a file, and housing fetch it.
func carry(ctx context.Context, c *demo.Cluster, people *demo.Population, mib int) (*File, error) {
	f := &File{MiB: mib}
	holder, requester := watchMemory(ctx, c, 20*time.Millisecond, demodata.Minzheng), watchMemory(ctx, c, 20*time.Millisecond, demodata.Zhujian)
	f.HolderMiB[0], f.RequesterMiB[0] = c.Memory(demodata.Minzheng)>>20, c.Memory(demodata.Zhujian)>>20
	err := f.carry(ctx, c, people)
	f.HolderMiB[1], f.RequesterMiB[1] = slices.Max(append(holder(), 0)), slices.Max(append(requester(), 0))
	return f, err
}

func (f *File) carry(ctx context.Context, c *demo.Cluster, people *demo.Population) error {
	began := time.Now()
	if err := issue(ctx, c.Client(demodata.Minzheng), int64(f.MiB)<<20); err != nil {
		return err
	}
	f.SentSeconds = time.Since(began).Seconds()
	form, q := aboutFile(people, 0)
	requester := c.Client(demodata.Zhujian)
	consent, err := requester.Register(ctx, client.NewKey(), form)
	if err != nil {
		return fmt.Errorf("register a consent: %w", err)
	}
	q.Authority = consent.ID
	answer, err := requester.Ask(ctx, client.NewKey(), q)
	if err != nil || answer.Outcome != exchange.Allowed {
		return fmt.Errorf("ask for the file: outcome %s for %v: %w", answer.Outcome, answer.Reasons, err)
	}
	began = time.Now()
	first, err := requester.File(ctx, answer.ID, scan, 0, &half{f.MiB << 19})
	if !errors.Is(err, errBroken) {
		return fmt.Errorf("fetch half of the file: %w", err)
	}
	second, err := requester.File(ctx, answer.ID, scan, first, io.Discard)
	if err != nil || first+second < int64(f.MiB)<<20 {
		return fmt.Errorf("fetch the rest of the file behind %d bytes: %d: %w", first, second, err)
	}
	f.FetchedSeconds = time.Since(began).Seconds()
	return nil
}
