package api

import (
	"reflect"

	"xinqiao/exchange"
	"xinqiao/exchange/normalize"
)

// canonicalize rewrites the subjects and case numbers in a decoded request body. It finds them by type, so that a
// new route cannot forget to. v must be addressable.
func canonicalize(v reflect.Value, p exchange.Population) {
	if !v.IsValid() || !v.CanSet() {
		return
	}
	switch x := v.Addr().Interface().(type) {
	case *exchange.Subject:
		*x = normalize.Subject(*x, p)
	case *Subject:
		*x = Subject(normalize.Subject(exchange.Subject(*x), p))
	case *exchange.Case:
		*x = normalize.Case(*x)
	}
	switch v.Kind() {
	case reflect.Pointer:
		canonicalize(v.Elem(), p)
	case reflect.Struct:
		for i := range v.NumField() {
			canonicalize(v.Field(i), p)
		}
	case reflect.Slice:
		for i := range v.Len() {
			canonicalize(v.Index(i), p)
		}
	}
}
