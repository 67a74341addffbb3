package endpoint

import (
	"cmp"
	_ "embed"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/core/template"
)

// sharedContract is the part of the OpenAPI document that is the same for all endpoints.
//
//go:embed openapi.json
var sharedContract []byte

type object = map[string]any

func ref(kind, name string) object { return object{"$ref": "#/components/" + kind + "/" + name} }

// Contract returns the OpenAPI document of a system's endpoints. It is in OpenAPI 3.0, which more generators of clients
// read than 3.1.
func Contract(system string, endpoints []*Endpoint, items []exchange.CatalogueItem) (map[string]any, error) {
	var doc object
	if err := json.Unmarshal(sharedContract, &doc); err != nil {
		return nil, fmt.Errorf("read the endpoints' contract: %w", err)
	}
	paths := object{}
	for _, e := range endpoints {
		o := operation{Endpoint: e, schemas: doc["components"].(object)["schemas"].(object)}
		if i := slices.IndexFunc(items, e.isItem); i >= 0 {
			o.item = items[i]
		}
		paths[Path(system, e.Name)] = object{"post": o.describe()}
	}
	doc["paths"] = paths
	return doc, nil
}

func (e *Endpoint) isItem(item exchange.CatalogueItem) bool {
	return item.Holder == e.Holder && item.Item == e.Item
}

// An operation describes one endpoint.
type operation struct {
	*Endpoint
	item    exchange.CatalogueItem // zero if the catalogue lacks it
	schemas object                 // the document's, to which it adds its own
}

// typeName returns the endpoint's name as part of a type's, such as MarriageRecord.
func (o operation) typeName() (name string) {
	for word := range strings.FieldsFuncSeq(o.Name, func(r rune) bool { return r == '-' }) {
		name += strings.ToUpper(word[:1]) + word[1:]
	}
	return name
}

// define names a schema, so that a generated client has a type for it.
func (o operation) define(suffix string, schema object) object {
	o.schemas[o.typeName()+suffix] = schema
	return ref("schemas", o.typeName()+suffix)
}

func (o operation) describe() object {
	summary := o.item.Title + " / " + o.item.TitleEN
	description := fmt.Sprintf("Requests %s from %s, for the purpose %s and the matter %s. The legal basis is %s.",
		o.Item, o.Holder, o.Purpose, o.Matter, o.Basis)
	if o.item.Item == "" {
		summary = string(o.Item)
		description += " The catalogue does not have this item now, so the types of its fields are not known."
	}
	headers := object{}
	for _, name := range []string{api.ExchangeHeader, api.OutcomeHeader, api.ReceiptHeader, api.AuthorityHeader} {
		headers[name] = ref("headers", name)
	}
	success := object{"description": "The holder has released the record, or has certified that there is none.",
		"headers": headers, "content": o.responseContent()}
	failure := ref("responses", "Failure")
	if o.HasTemplates() {
		failure = ref("responses", "TemplateFailure")
	}
	return object{"operationId": "call" + o.typeName(), "summary": summary, "description": description,
		"parameters": o.parameters(), "requestBody": object{"required": true, "content": o.requestContent()},
		"responses": object{"200": success, "default": failure}}
}

// parameters lists the headers of a call: those that a template has no place for.
func (o operation) parameters() []any {
	list := []any{ref("parameters", "IdempotencyKey")}
	for _, name := range headerValues() {
		if o.request != nil && !o.request.has(name) && (name != authority || !o.IsDuty()) {
			list = append(list, object{"name": headerOf(name), "in": "header", "required": name != supervisor,
				"schema": o.callValue(name)})
		}
	}
	return list
}

func (operation) callValue(name string) object {
	descriptions := map[string]string{
		subject:     "The 18-character citizen number or credit code.",
		subjectName: "The subject's name. If the holder has another name under the number, the request is denied.",
		operator:    "The officer who handles the case, as on the department's roster.",
		caseNumber:  "The department's own number for the case.",
		authority:   "The id of the consent, from POST /api/v1/authorities.",
		supervisor:  "The officer who has approved the access. A minor's data needs one.",
	}
	return object{"type": "string", "description": descriptions[name]}
}

func templateContent(m *template.Message, text string) object {
	media, _, _ := strings.Cut(m.ContentType(), ";")
	return object{media: object{"schema": object{"description": "As in this template: " + text}}}
}

func closed(properties object, required []string) object {
	schema := object{"type": "object", "properties": properties, "additionalProperties": false}
	if len(required) > 0 {
		schema["required"] = required
	}
	return schema
}

func (o operation) requestContent() object {
	if o.request != nil {
		return templateContent(o.request.Message, o.Request)
	}
	required := []string{subject, operator, caseNumber}
	if !o.IsDuty() {
		required = append(required, authority)
	}
	properties := object{supervisor: o.callValue(supervisor)}
	for _, name := range required {
		properties[name] = o.callValue(name)
	}
	if o.item.NameField != "" {
		properties["subjectName"] = o.callValue(subjectName)
	}
	for _, part := range []struct {
		name, suffix string
		schema       object
	}{{"params", "Parameters", o.paramsSchema()}, {"expect", "Expected", o.expectSchema()}} {
		if part.schema["required"] != nil {
			properties[part.name] = o.define(part.suffix, part.schema)
			required = append(required, part.name)
		}
	}
	return object{"application/json": object{"schema": o.define("Call", closed(properties, required))}}
}

func (o operation) paramsSchema() object {
	properties := object{}
	var required []string
	for _, p := range o.item.Params {
		if _, fixed := o.Params[p.Name]; !fixed {
			properties[p.Name] = object{"type": "string", "title": p.Title, "description": p.TitleEN,
				"example": p.Type.Example()}
			required = append(required, p.Name)
		}
	}
	return closed(properties, required)
}

func (o operation) expectSchema() object {
	properties := object{}
	var required []string
	for _, f := range o.Fields {
		if f.Mode == exchange.Compare {
			field, _ := o.item.Field(f.Field)
			properties[string(f.Field)] = object{"type": "string", "title": field.Label(),
				"description": field.LabelEN()}
			required = append(required, string(f.Field))
		}
	}
	return closed(properties, required)
}

func (o operation) responseContent() object {
	if o.HasTemplates() {
		return templateContent(o.allowed, o.Allowed+"\nIf there is no record: "+o.NoRecord)
	}
	properties := object{"id": ref("schemas", "ExchangeId"), "outcome": ref("schemas", "Outcome"),
		"asOf": ref("schemas", "AsOf"), "retain": ref("schemas", "Retain"), "receipt": ref("schemas", "Receipt")}
	inRows := func(name string) bool { return o.item.Rows != nil && o.perRow(name) }
	if record := o.recordSchema(func(name string) bool { return !inRows(name) }); record["required"] != nil {
		properties["record"] = o.define("Record", record)
	}
	if row := o.recordSchema(inRows); row["required"] != nil {
		properties["rows"] = object{"type": "array", "items": o.define("Row", row)}
	}
	result := object{"type": "object", "properties": properties, "required": []string{"id", "outcome", "receipt"}}
	return object{"application/json": object{"schema": o.define("Result", result)}}
}

func (o operation) recordSchema(wanted func(name string) bool) object {
	properties := object{}
	var required []string
	for _, name := range o.names {
		if wanted(name) {
			properties[name] = o.fieldSchema(o.views[name])
			required = append(required, name)
		}
	}
	return closed(properties, required)
}

// fieldSchema describes a field in its mode. Only a whole value has the catalogue's format, pattern and values.
func (o operation) fieldSchema(v exchange.View) object {
	field, known := o.item.Field(v.Field)
	schema := object{}
	if known && v.Mode == exchange.Value {
		schema = o.item.Schema()["properties"].(object)[string(v.Field)].(object)
		delete(schema, "contentMediaType") // not in OpenAPI 3.0
	}
	title, english := cmp.Or(field.Label(), string(v.Field)), cmp.Or(field.LabelEN(), string(v.Field))
	schema["title"] = title
	schema["description"] = fmt.Sprintf(map[exchange.Mode]string{
		exchange.Value:     "%s. It is null if the record has no value.",
		exchange.Mask:      "%s, partly hidden. It is null if the record has no value.",
		exchange.Exists:    "%s: whether the record has a value.",
		exchange.Compare:   "%s: whether it equals the expected value.",
		exchange.Predicate: "%s: whether " + strings.ReplaceAll(v.Predicate, "%", "%%") + " holds.",
	}[v.Mode], english)
	schema["type"] = "boolean"
	if isText(v) {
		schema["type"] = "string"
		schema["nullable"] = true
	}
	return schema
}
