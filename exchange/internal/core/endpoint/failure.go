package endpoint

import (
	"fmt"
	"strconv"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/template"
)

// A Failure is a denial, an error, or an exchange whose outcome is still open.
type Failure struct {
	Status   int // of HTTP, at least 400
	Code     exchange.Code
	Message  string
	Exchange string // its id, if it has one
}

// The HTTP statuses that SOAP prescribes for faults.
const (
	statusSender = 400 // only in SOAP 1.2
	statusFault  = 500
)

const (
	soap11Fault = `<soap:Envelope xmlns:soap="` + template.SOAP11Namespace + `"><soap:Body><soap:Fault>` +
		`<faultcode>soap:%s</faultcode><faultstring>{error.message}</faultstring>` +
		`</soap:Fault></soap:Body></soap:Envelope>`
	soap12Fault = `<soap:Envelope xmlns:soap="` + template.SOAP12Namespace + `"><soap:Body><soap:Fault>` +
		`<soap:Code><soap:Value>soap:%s</soap:Value></soap:Code>` +
		`<soap:Reason><soap:Text xml:lang="">{error.message}</soap:Text></soap:Reason>` +
		`</soap:Fault></soap:Body></soap:Envelope>`
)

// Fail writes a failure for an endpoint with templates, and returns its HTTP status, which is never one of success.
func (c *Call) Fail(f Failure) (status int, m Message) {
	e := c.endpoint
	if e.fault != nil {
		if m, err := e.fill(e.fault, failureData{c, f}); err == nil && e.faultIsSOAP {
			return statusFault, m
		} else if err == nil {
			return f.Status, m
		}
	}
	if status, m, ok := c.soapFault(f); ok {
		return status, m
	}
	return f.Status, f.Text(e.allowed.Charset)
}

// Text writes a failure so that no parser of JSON or XML accepts it. A caller that ignores the HTTP status would look
// for its own fields in any document, and could take their absence for "no record".
func (f Failure) Text(charset string) (m Message) {
	m.ContentType, m.Body = template.PlainText(f.line()+"\n", charset)
	return m
}

func (f Failure) line() string { return string(f.Code) + ": " + f.Message }

func (c *Call) soapFault(f Failure) (status int, m Message, ok bool) {
	e := c.endpoint
	callersFault := f.Status < statusFault
	status = statusFault
	var text string
	switch syntax := e.allowed.Syntax; {
	case syntax == template.SOAP11 && callersFault:
		text = fmt.Sprintf(soap11Fault, "Client")
	case syntax == template.SOAP11:
		text = fmt.Sprintf(soap11Fault, "Server")
	case syntax == template.SOAP12 && callersFault:
		text = fmt.Sprintf(soap12Fault, "Sender")
		status = statusSender
	case syntax == template.SOAP12:
		text = fmt.Sprintf(soap12Fault, "Receiver")
	default:
		return 0, m, false
	}
	if charset := e.allowed.Charset; charset != "" {
		text = `<?xml version="1.0" encoding="` + charset + `"?>` + text
	}
	fault, err := template.ParseMessage(text, template.MessageOptions{})
	if err == nil {
		f.Message = f.line()
		m, err = e.fill(fault, failureData{c, f})
	}
	return status, m, err == nil
}

// failureData fills the template error.
type failureData struct {
	call *Call
	Failure
}

func (failureData) Rows() int { return 0 }

func (d failureData) Value(s template.Slot, _ int) (string, error) {
	switch s.Name {
	case errorCode:
		return string(d.Code), nil
	case errorMessage:
		return d.Message, nil
	case errorStatus:
		return strconv.Itoa(d.Status), nil
	case exchangeID:
		return d.Exchange, nil
	}
	return d.call.values[s.Name], nil
}
