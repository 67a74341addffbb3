package host

import (
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange/internal/supply/source/department"
)

// notPaths lists, by type, the fields of Config whose text names no file of the node.
// source.Table.File is within tables.dir, which the table has.
var notPaths = map[string]string{
	"exchange.Endpoint": "About Allowed Basis Encoding Error ErrorAt Holder Item Matter Name NoRecord Params " +
		"Purpose Request",
	"exchange.EndpointField": "As Field Mode Predicate",
	"exchange.Statute":       "Act Article Duty",
	"host.Config":            "Channel Contact Department Engine LogLevel Population TrustedProxies",
	"host.ListSource":        "URL",
	"host.Listen":            "Peer Portal Raft Web",
	"host.Operator":          "Administrator ID Name Relatives Role Self Unit",
	"host.PortalClient":      "Issuer",
	"host.System":            "Expires Name Scopes Token Unit",
	"host.Web":               "MinTLS ProxyCertHeader ProxyHost",
	"misuse.Thresholds":      "Disabled",
	"source.ColumnContract": "Groups HouseholdInForce HouseholdNotInForce InForce NoEnd NoValue NotInForce " +
		"RealValues Unconfirmed",
	"source.Contract":  "IgnoredSheets Sheets",
	"database.Config":  "Masking Replica RowLimit RowSecurity",
	"source.Documents": "Codes Column Country",
	"service.Gateway":  "ID Scheme ServiceID",
	"service.Login": "Body Embed ExpiresAt ExpiresIn Form Found Headers Method Path Refused Token URL " +
		"Unavailable",
	"source.Options": "Codes DateOrder NotSubjects OtherNames OtherSubjects Zone",
	"service.Paging": "Cursor Last Total",
	"database.Query": "About Masking RowSecurity SQL Scan State Warnings",
	"service.Item": "About AsOf Body Embed Fields Form Found Headers Ignore Method Milliseconds None " +
		"Optional Path Record Subject WrongName",
	"service.Config":     "Encoding Found Headers None URL",
	"service.Signature":  "Encoding Hash Key Text",
	"export.Table":       "About Encoding Fields File Sheet Subject",
	"stamping.Authority": "Hash Policy URL User",
	"syslog.Collector":   "Address Framing",
	"webhook.Config":     "URL",
}

// fillTexts sets every text below v to the name of its field, and gives every list and map one element.
func fillTexts(v reflect.Value, name string, parents []reflect.Type, found func(name string)) {
	t := v.Type()
	if slices.Contains(parents, t) {
		return
	}
	parents = append(parents, t)
	switch v.Kind() {
	case reflect.String:
		v.SetString(name)
		found(name)
	case reflect.Interface:
		found(name)
	case reflect.Pointer:
		v.Set(reflect.New(t.Elem()))
		fillTexts(v.Elem(), name, parents, found)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(t, 1, 1))
		fillTexts(v.Index(0), name, parents, found)
	case reflect.Array:
		fillTexts(v.Index(0), name, parents, found)
	case reflect.Map:
		element := reflect.New(t.Elem()).Elem()
		fillTexts(element, name, parents, found)
		v.Set(reflect.MakeMap(t))
		v.SetMapIndex(reflect.Zero(t.Key()), element)
	case reflect.Struct:
		for i := range t.NumField() {
			if f := t.Field(i); f.IsExported() || f.Anonymous {
				fillTexts(v.Field(i), name+"/"+t.String()+":"+f.Name, parents, found)
			}
		}
	}
}

// Any text of Config counts as a path until notPaths lists it.
func TestFilesHaveEveryPath(t *testing.T) {
	t.Parallel()
	var c Config
	var paths []string
	fillTexts(reflect.ValueOf(&c).Elem(), "config", nil, func(name string) {
		owner, field, _ := strings.Cut(filepath.Base(name), ":")
		if !slices.Contains(strings.Fields(notPaths[owner]), field) {
			paths = append(paths, name)
		}
	})
	kinds := reflect.ValueOf(c.Sources[""])
	clear(c.Sources)
	for i := range kinds.NumField() { // a source has only one kind
		var own department.Config
		reflect.ValueOf(&own).Elem().Field(i).Set(kinds.Field(i))
		c.Sources[kinds.Type().Field(i).Name] = own
	}
	c.resolvePaths("base")
	files := Files(c)
	for _, path := range paths {
		if !slices.ContainsFunc(files, func(f File) bool { return f.Path == filepath.Join("base", path) }) {
			t.Errorf("%s: add it to the table in files.go or, if it is no path, to notPaths", path)
		}
	}
	names := map[string]bool{}
	for _, f := range files {
		if names[f.Name] {
			t.Errorf("two files have the name %s", f.Name)
		}
		names[f.Name] = true
	}
}
