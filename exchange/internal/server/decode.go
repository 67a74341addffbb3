package server

import (
	"bytes"
	"cmp"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"mime"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/chunks"
	"xinqiao/exchange/internal/core/fieldname"
	"xinqiao/exchange/internal/core/normalize"
)

// Limits of a request body.
const (
	maxBody  = 64 << 10
	maxDepth = 16
)

func invalid(code exchange.Code, pointer, format string, args ...any) *exchange.Error {
	return &exchange.Error{Kind: exchange.Invalid, Code: code, Msg: fmt.Sprintf(format, args...), Pointer: pointer}
}

// body reads the request's JSON into v, a pointer to a struct, with subjects and case numbers in canonical form.
func (s *server) body(w http.ResponseWriter, r *http.Request, v any) error {
	media, params, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	charset := params["charset"]
	if err != nil || media != "application/json" || (charset != "" && !strings.EqualFold(charset, "utf-8")) ||
		r.Header.Get("Content-Encoding") != "" {
		return &exchange.Error{Kind: exchange.Unsupported, Code: exchange.CodeContentType,
			Msg: "Content-Type must be application/json in UTF-8, without a content encoding"}
	}
	raw, err := read(w, r)
	if err != nil {
		return err
	}
	if err := Decode(raw, v); err != nil {
		return err
	}
	for _, subject := range canonicalize(reflect.ValueOf(v).Elem(), s.cfg.Population) {
		hideSubject(w, r, subject)
	}
	return nil
}

// read returns the request's body, up to the limit.
func read(w http.ResponseWriter, r *http.Request) ([]byte, error) {
	limit := int64(maxBody)
	if r.Pattern == pieces {
		limit = exchange.PieceSize
	} else if r.Pattern == bureauChanges {
		limit = maxChangeBody
	} else if carriesRoll(r) {
		limit = maxRollBody
		awaitRoll(w)
	}
	raw, err := chunks.ReadAll(http.MaxBytesReader(w, r.Body, limit), min(r.ContentLength, limit))
	if tooLarge := (*http.MaxBytesError)(nil); errors.As(err, &tooLarge) {
		return nil, &exchange.Error{Kind: exchange.TooLarge, Code: exchange.CodeTooLarge,
			Msg: fmt.Sprintf("the body is larger than %d bytes", limit)}
	}
	if err != nil {
		return nil, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeJSON, Msg: "the body ended early", Err: err}
	}
	return raw, nil
}

// Decode reads exactly one JSON value into v, a pointer to a struct. It is
// stricter than encoding/json, because two readers of one message must never
// see two meanings: unknown members, members that differ in case, duplicate
// members, bytes that are not UTF-8, lone surrogates, trailing data and
// deep nesting are each an error with a JSON pointer where there is one.
//
// A null map value or optional field is read as absent. A field is optional if its tag has omitempty or omitzero.
func Decode(raw []byte, v any) error {
	if !utf8.Valid(raw) {
		return invalid(exchange.CodeJSON, "", "the body is not UTF-8")
	}
	if len(exchange.Typed(raw)) < len(raw) {
		return invalid(exchange.CodeJSON, "", "the body begins with a byte order mark (U+FEFF), which JSON does not have: send it without")
	}
	dec := json.NewDecoder(bytes.NewReader(raw))
	dec.UseNumber()
	if err := walk(dec, reflect.TypeOf(v).Elem(), "", 0, false); err != nil {
		if e := (*exchange.Error)(nil); errors.As(err, &e) {
			return e
		}
		line := 1 + bytes.Count(raw[:dec.InputOffset()], []byte("\n"))
		return invalid(exchange.CodeJSON, "", "the body is not well-formed JSON, in line %d or after it", line)
	}
	if _, err := dec.Token(); !errors.Is(err, io.EOF) {
		return invalid(exchange.CodeJSON, "", "unexpected data after the JSON value")
	}
	raw, err := withoutNulls(raw)
	if err != nil || json.Unmarshal(raw, v) != nil {
		return invalid(exchange.CodeField, "", "a field has the wrong type or format")
	}
	return nil
}

// withoutNulls removes the null fields of every object. json.Unmarshal would keep their keys in a map.
func withoutNulls(raw []byte) ([]byte, error) {
	if !bytes.Contains(raw, []byte("null")) {
		return raw, nil
	}
	var tree any
	dec := json.NewDecoder(bytes.NewReader(raw))
	dec.UseNumber()
	if err := dec.Decode(&tree); err != nil {
		return nil, err
	}
	normalize.DeleteNulls(tree)
	return json.Marshal(tree)
}

// walk checks the next value of dec against the shape of t: what json.Unmarshal
// would let pass, and where it would not say exactly what is wrong.
func walk(dec *json.Decoder, t reflect.Type, pointer string, depth int, optional bool) error {
	if depth > maxDepth {
		return invalid(exchange.CodeJSON, pointer, "the JSON is nested more than %d deep", maxDepth)
	}
	token, err := dec.Token()
	if err != nil {
		return err
	}
	switch token := token.(type) {
	case nil:
		if optional && !requiredOfDeputy(pointer) {
			return nil
		}
		return invalid(exchange.CodeField, pointer, "%s is missing: it is required and cannot be null",
			cmp.Or(pointer, "the body"))
	case json.Delim:
		if token == '{' {
			return walkObject(dec, t, pointer, depth)
		}
		return walkArray(dec, t, pointer, depth)
	case string:
		if strings.ContainsRune(token, utf8.RuneError) {
			return invalid(exchange.CodeJSON, pointer, "a string holds a lone surrogate or a replacement character")
		}
		if p := reflect.PointerTo(t); t.Kind() == reflect.String && t != reflect.TypeFor[json.Number]() &&
			!p.Implements(reflect.TypeFor[encoding.TextUnmarshaler]()) &&
			!p.Implements(reflect.TypeFor[json.Unmarshaler]()) {
			return nil // any string fits
		}
	}
	// Tried here already, because only here is the exact pointer known. The
	// cause is left out: it could quote the value.
	raw, err := json.Marshal(token)
	if err == nil {
		err = json.Unmarshal(raw, reflect.New(t).Interface())
	}
	if err != nil {
		return wrongType(t, pointer, "the field has the wrong type or format")
	}
	return nil
}

// timeFormat describes the API's times in an error.
const timeFormat = "a time in RFC 3339, with seconds and a zone, as in 2026-03-01T09:30:00+08:00"

// wrongType names the format of what may be a time or date, which libraries also write as numbers, arrays or objects.
func wrongType(t reflect.Type, pointer, cause string) error {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch t {
	case reflect.TypeFor[time.Time]():
		cause += ": expected " + timeFormat
	case reflect.TypeFor[string]():
		cause += ": expected a string; write a date as YYYY-MM-DD"
	}
	return invalid(exchange.CodeField, pointer, "%s", cause)
}

// requiredOfDeputy reports whether a field is optional only for other kinds of deputy.
func requiredOfDeputy(pointer string) bool {
	return strings.HasSuffix(pointer, "/agent/mandate") || strings.HasSuffix(pointer, "/agent/evidence") ||
		strings.HasSuffix(pointer, "/relative/evidence")
}

func walkObject(dec *json.Decoder, t reflect.Type, pointer string, depth int) error {
	members, isMap := membersOf(t), t.Kind() == reflect.Map
	if members == nil && !isMap {
		return wrongType(t, pointer, "unexpected object")
	}
	seen := map[string]bool{}
	for dec.More() {
		token, err := dec.Token()
		if err != nil {
			return err
		}
		name, ok := token.(string)
		if !ok {
			return errors.New("field name is not a string")
		}
		member, known := members[name]
		if isMap { // its keys are names of items or fields; anything else is not repeated in a pointer
			if !exchange.Item(name).Valid() && !exchange.Field(name).Valid() {
				return invalid(exchange.CodeField, pointer, "%s is not the name of an item, a field or a parameter",
					fieldname.Quote(pointer+"/", name))
			}
			member, known, name = jsonField{t.Elem(), true}, true, strings.ReplaceAll(name, "/", "~1")
		}
		if !known {
			return invalid(exchange.CodeJSON, pointer, "unknown field %s; valid fields: %s",
				fieldname.Quote(pointer+"/", name), strings.Join(slices.Sorted(maps.Keys(members)), ", "))
		}
		if seen[name] {
			return invalid(exchange.CodeJSON, pointer+"/"+name, "duplicate field")
		}
		seen[name] = true
		if err := walk(dec, member.typ, pointer+"/"+name, depth+1, member.optional); err != nil {
			return err
		}
	}
	_, err := dec.Token()
	return err
}

func walkArray(dec *json.Decoder, t reflect.Type, pointer string, depth int) error {
	if t.Kind() != reflect.Slice {
		return wrongType(t, pointer, "unexpected array")
	}
	for i := 0; dec.More(); i++ {
		if err := walk(dec, t.Elem(), fmt.Sprintf("%s/%d", pointer, i), depth+1, false); err != nil {
			return err
		}
	}
	_, err := dec.Token()
	return err
}

type jsonField struct {
	typ      reflect.Type
	optional bool
}

// membersOf returns the JSON members of a struct type, nil for what JSON does
// not write as an object.
func membersOf(t reflect.Type) map[string]jsonField {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct || reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]()) {
		return nil
	}
	members := make(map[string]jsonField, t.NumField())
	for field := range t.Fields() {
		if field.Anonymous {
			maps.Copy(members, membersOf(field.Type))
			continue
		}
		name, options, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name != "" && name != "-" {
			members[name] = jsonField{field.Type, strings.Contains(options, "omit")}
		}
	}
	return members
}
