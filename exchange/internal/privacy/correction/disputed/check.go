package disputed

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/records"
)

// reviewEvery bounds how long a change in a database or service goes unnoticed while nobody requests the field.
const reviewEvery = 10 * time.Minute

// Withholds reports whether a permitted request depends on a field that is still disputed. Call it before reading the
// source for the request: otherwise a change in between would release the old value.
func (f *Fields) Withholds(ctx context.Context, item exchange.CatalogueItem, req *decision.Request) (bool, error) {
	keys, err := f.keysOf(item.Item, req.Subject)
	if err != nil {
		return false, err
	}
	for _, key := range keys {
		c, known, err := f.cases.Get(key)
		if err != nil {
			return false, err
		}
		if c.Query.Subject.ID == "" {
			c.Query.identify(key, item, req.Subject)
		}
		if !known || !c.Query.affects(item, req) {
			continue
		}
		c.Query.Name = cmp.Or(c.Query.Name, req.SubjectName)
		if open, err := f.review(ctx, key, c); open || err != nil {
			return open, err
		}
	}
	return false, nil
}

// keysOf returns the keys of a subject's cases. Without any case, it needs no key and reads one page.
func (f *Fields) keysOf(item exchange.Item, s exchange.Subject) (keys [][]byte, err error) {
	var found bool
	err = f.cases.Raw().EachFrom(nil, func(_, _ []byte) error {
		found = true
		return records.ErrStop
	})
	if err != nil || !found {
		return nil, err
	}
	tag, err := f.subjectTag(item, s)
	if err != nil {
		return nil, err
	}
	err = f.cases.Raw().EachFrom(tag, func(key, _ []byte) error {
		if !bytes.HasPrefix(key, tag) {
			return records.ErrStop
		}
		keys = append(keys, bytes.Clone(key))
		return nil
	})
	return keys, err
}

// identify fills in what an erasure has deleted or a restore has lost, from a request that matches the key.
func (q *Query) identify(key []byte, item exchange.CatalogueItem, s exchange.Subject) {
	q.Subject = s
	if q.Item != "" {
		return
	}
	q.Item = item.Item
	for _, field := range item.Fields {
		if bytes.Equal(fieldHash(field.Name), key[tagSize:idAt]) {
			q.Field = field.Name
		}
	}
}

// affects reports whether the response to a request depends on the disputed field.
func (q *Query) affects(item exchange.CatalogueItem, req *decision.Request) bool {
	if slices.ContainsFunc(item.Params, func(p exchange.Param) bool { return p.Field == q.Field }) {
		return true // the row may belong to any period
	}
	for name, value := range q.Params {
		disputed, _, known := exchange.ParsePeriod(value)
		asked, _, ok := exchange.ParsePeriod(req.Params[name])
		if known && ok && (asked.Last < disputed.First || disputed.Last < asked.First) {
			return false
		}
	}
	return q.Field == "" || q.Field == item.NameField && req.SubjectName != "" ||
		slices.ContainsFunc(req.Views, func(v exchange.View) bool { return v.Field == q.Field })
}

// review ends a case if the source has changed. Otherwise it stores what the case lacked.
func (f *Fields) review(ctx context.Context, key []byte, c Case) (open bool, err error) {
	now, ok := f.read(ctx, c.Query)
	if ok && now.corrects(c) {
		return false, f.end(ctx, key)
	}
	if c.Wrong != nil && !c.Access.IsZero() {
		return true, nil
	}
	return true, f.update(key, func(stored *Case) {
		if stored.Query.Item == "" { // an erased case stays anonymous
			stored.Query = c.Query
		}
		if stored.Wrong == nil && ok {
			stored.Wrong = &now.Snapshot
		}
	})
}

// Review ends the cases whose source has changed.
func (f *Fields) Review(ctx context.Context) error {
	return f.each(func(key []byte, c Case) error {
		if c.Query.Subject.ID == "" {
			return nil
		}
		_, err := f.review(ctx, key, c)
		return err
	})
}

// Wake has Run review the cases now. It does not block.
func (f *Fields) Wake() {
	select {
	case f.wake <- struct{}{}:
	default:
	}
}

// Run reviews the cases until ctx ends, so that a change counts even if no request meets it.
func (f *Fields) Run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-f.wake:
		case <-jobs.Tick(reviewEvery):
		}
		if err := f.Review(ctx); err != nil && ctx.Err() == nil {
			f.member.Log.Warn("failed to review the withheld fields", "err", err)
		}
	}
}
