package web

import (
	"cmp"
	"net/http"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/adminlog"
	"xinqiao/exchange/internal/oversight/signing"
)

// A Request is what a handler works with.
type Request struct {
	*http.Request
	Node
	Locale
	Response http.ResponseWriter
	Officer  string // "" if nobody is logged in
	Role     exchange.AdminRole
	Session  *Memory
	Form     *Form
	Status   int   // if set, that of the page
	Fault    error // is logged, although the officer gets a page

	server       *server
	trace, route string
	sent         int             // the response's status
	act          *adminlog.Event // set if the request is an audited act
	target       string          // of act
	upload       upload
	owner        string // of drafts: the officer, also if their session has timed out
	page         string // the address of the page that has the form
	token        string // names one showing of the form; "" unless it was posted from the template "form"
	kept         *draft
}

// Query returns a parameter of the address.
func (r *Request) Query(name string) string { return r.URL.Query().Get(name) }

// Posted reports whether the request submits a form.
func (r *Request) Posted() bool { return r.Method == http.MethodPost }

// Redirect continues at an address. It returns nil.
func (r *Request) Redirect(address string) error { return r.Done(address, nil) }

// Done continues at an address, unless it returns err.
func (r *Request) Done(address string, err error) error {
	if err != nil {
		return err
	}
	if d, ok := r.unused(address); ok {
		r.keep(d)
	}
	return r.redirect(address)
}

func (r *Request) redirect(address string) error {
	http.Redirect(r.Response, r.Request, address, http.StatusSeeOther)
	return nil
}

// Name returns what people call a department.
func (r *Request) Name(d exchange.Dept) string {
	if d == "" || r.server.Name == nil {
		return string(d)
	}
	return r.server.Name(d, string(r.Lang))
}

// Names lists what people call some departments.
func (r *Request) Names(depts []exchange.Dept) string {
	names := make([]string, len(depts))
	for i, d := range depts {
		names[i] = r.Name(d)
	}
	return strings.Join(names, r.T("comma"))
}

// Purpose returns what people call a purpose.
func (r *Request) Purpose(p exchange.Purpose) string {
	if r.server.Purpose == nil {
		return string(p)
	}
	return r.server.Purpose(p, string(r.Lang))
}

// OperatorName returns what people call an operator. Only this department's have names; "" also stands for it.
func (r *Request) OperatorName(dept exchange.Dept, id exchange.Operator) string {
	if cmp.Or(dept, r.Self) == r.Self {
		if name := r.RosterName(id); name != "" {
			return r.T("roster.named", name, id)
		}
	}
	return string(id)
}

// RosterName returns the bare name of one of this department's operators, or "".
func (r *Request) RosterName(id exchange.Operator) string {
	if r.server.Roster == nil {
		return ""
	}
	return r.server.Roster.Name(id)
}

// OperatorsNamed returns this department's operators who have a name.
func (r *Request) OperatorsNamed(name string) []exchange.Operator {
	type index interface {
		Named(string) []exchange.Operator
	}
	if roster, ok := r.server.Roster.(index); ok && name != "" {
		return roster.Named(name)
	}
	return nil
}

// Signer returns what people call an officer.
func (r *Request) Signer(officer string) string {
	if r.Role != signing.Clerk {
		return officer
	}
	return r.OperatorName("", signing.OperatorOf(officer))
}

// Denial explains a code of denial.
func (r *Request) Denial(code exchange.Code) string {
	text, _, _ := r.Explain(code, string(r.Lang))
	return cmp.Or(text, string(code))
}

// A Pager has the addresses of the neighbouring pages, or "" where there is none.
type Pager struct{ Previous, Next string }

// Paginate returns the part of a list that the request's parameter page selects.
func Paginate[T any](r *Request, list []T) ([]T, Pager) {
	const size = 100
	q := r.URL.Query()
	last := max(1, (len(list)+size-1)/size)
	page, _ := strconv.Atoi(q.Get("page"))
	page = min(max(page, 1), last)
	address := func(page int) string {
		if page < 1 || page > last {
			return ""
		}
		q.Set("page", strconv.Itoa(page))
		return r.URL.Path + "?" + q.Encode()
	}
	return list[(page-1)*size : min(page*size, len(list))], Pager{address(page - 1), address(page + 1)}
}
