package lifecycle

import (
	"errors"
	"fmt"
	"slices"

	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/lang"
)

// Check compares the owners with the kinds that the store accepts and with the declared tables. It reports a kind
// without an owner, a table whose label no function carries out, and an owner that says nothing about restores.
func (r *Registry) Check(kinds []string, tables []records.Declaration) error {
	var errs []error
	for _, o := range r.owners {
		if problem := o.problem(kinds); problem != "" {
			errs = append(errs, fmt.Errorf("the owner of %q %s", o.Kinds, problem))
		}
	}
	for _, kind := range kinds {
		declared := slices.ContainsFunc(tables, func(d records.Declaration) bool { return d.Kind == kind })
		switch {
		case !r.has(kind, func(Owner) bool { return true }):
			errs = append(errs, fmt.Errorf("the kind %q has no owner", kind))
		case !declared && !r.has(kind, func(o Owner) bool { return o.Untyped }):
			errs = append(errs, fmt.Errorf("no table declares the kind %q", kind))
		}
	}
	for _, table := range tables {
		if problem := r.tableProblem(table, kinds); problem != "" {
			errs = append(errs, fmt.Errorf("a table of the kind %q %s", table.Kind, problem))
		}
	}
	return errors.Join(errs...)
}

func (o Owner) problem(kinds []string) string {
	written := func(t lang.Text) bool { return t.EN != "" && t.ZH != "" }
	switch {
	case len(o.Kinds) == 0 || slices.ContainsFunc(o.Kinds, func(k string) bool { return !slices.Contains(kinds, k) }):
		return "must name kinds that the store accepts"
	case o.Restore < Rebuilt || o.Restore > Lost:
		return "does not say whether its records are rebuilt, recovered, held or lost in a restore"
	case !written(o.Name) || !written(o.After) || o.Repeat != lang.Text{} && !written(o.Repeat):
		return "must describe its records and their restore in both languages"
	case o.Restore == Held && o.Reconcile == nil:
		return "holds its records after a restore, but has no function Reconcile"
	case o.Expire != nil && o.Every <= 0:
		return "does not say how often its records expire"
	}
	return ""
}

func (r *Registry) tableProblem(d records.Declaration, kinds []string) string {
	expires := func(o Owner) bool { return o.Expire != nil }
	disposes := func(o Owner) bool { return o.Dispose != nil }
	erases := func(o Owner) bool { return o.Erase != nil || o.EraseLast != nil || o.NoteErasure != nil }
	switch {
	case !slices.Contains(kinds, d.Kind):
		return "is declared, but the store does not accept that kind"
	case d.Retention == 0 || d.Erasure == 0:
		return "needs a retention rule and an erasure rule"
	case d.Retention == records.UntilExpired && !r.serves(d.Kind, expires):
		return "expires, but its owner has no function Expire"
	case d.Retention == records.UntilDisposed && !r.serves(d.Kind, disposes):
		return "ends with a disposal, but its owner has no function Dispose"
	case d.Erasure != records.Kept && !r.serves(d.Kind, erases):
		return "holds the detail of an access, but its owner has no function Erase"
	}
	return ""
}

// has reports whether an owner of the kind passes the test.
func (r *Registry) has(kind string, test func(Owner) bool) bool {
	return slices.ContainsFunc(r.owners, func(o Owner) bool { return slices.Contains(o.Kinds, kind) && test(o) })
}

// serves is like has, but also accepts the owner that Owner.With names.
func (r *Registry) serves(kind string, test func(Owner) bool) bool {
	return r.has(kind, func(o Owner) bool { return test(o) || r.has(o.With, test) })
}
