package casefile

import (
	"errors"
	"slices"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/policy/matter"
)

// Find returns the first matching element of list, or nil.
func Find[T any](list []T, match func(*T) bool) *T {
	for i := range list {
		if match(&list[i]) {
			return &list[i]
		}
	}
	return nil
}

// Union appends the values that list lacks.
func Union[T comparable](list []T, values ...T) []T {
	for _, v := range values {
		if !slices.Contains(list, v) {
			list = append(list, v)
		}
	}
	return list
}

// Title returns a title of a definition in a language.
func Title(t matter.Text, l lang.Language) string { return lang.Text(t).In(l) }

// Concurrently calls fn for every element at once, and returns all errors.
func Concurrently[T any](list []T, fn func(T) error) error {
	errs := make([]error, len(list))
	var wg sync.WaitGroup
	for i, v := range list {
		wg.Go(func() { errs[i] = fn(v) })
	}
	wg.Wait()
	return errors.Join(errs...)
}

// Earlier returns the earlier of two times. The zero time stands for never.
func Earlier(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

// Midnight returns the start of t's day in China.
func Midnight(t time.Time) time.Time {
	year, month, day := t.In(exchange.Zone()).Date()
	return time.Date(year, month, day, 0, 0, 0, 0, exchange.Zone())
}

// AuditedRead returns the audited read of an officer who works through a calling system.
func AuditedRead(action, system string, by exchange.Operator) exchange.Viewing {
	return exchange.Viewing{Action: action, Entries: 1, Sight: exchange.BySystem, By: system,
		For: map[string]string{exchange.LookedBy: string(by)}}
}
