package server

import (
	"reflect"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
)

// canonicalize rewrites the subjects and case numbers in a decoded request body, and returns the subjects. It finds
// them by type, so that a new route cannot forget to. v must be addressable.
func canonicalize(v reflect.Value, p exchange.Population) (subjects []exchange.Subject) {
	if !v.IsValid() || !v.CanSet() {
		return nil
	}
	switch x := v.Addr().Interface().(type) {
	case *exchange.Subject:
		*x = normalize.Subject(*x, p)
		subjects = append(subjects, *x)
	case *exchange.Case:
		*x = normalize.Case(*x)
	}
	switch v.Kind() {
	case reflect.Pointer:
		return canonicalize(v.Elem(), p)
	case reflect.Struct:
		for i := range v.NumField() {
			subjects = append(subjects, canonicalize(v.Field(i), p)...)
		}
	case reflect.Slice:
		for i := range v.Len() {
			subjects = append(subjects, canonicalize(v.Index(i), p)...)
		}
	}
	return subjects
}
