package console

import (
	"net/http"
	"net/url"
	"strconv"
	"time"

	"xinqiao/exchange"
)

// A listPeriod narrows a list of cases or emergencies to [From, To). The zero value has every time.
type listPeriod struct{ From, To time.Time }

func listPeriodOf(q url.Values) (p listPeriod, err error) {
	if !q.Has("from") && !q.Has("to") {
		return p, nil
	}
	if p.From, err = time.ParseInLocation(inputTime, q.Get("from"), exchange.Zone()); err == nil {
		p.To, err = time.ParseInLocation(inputTime, q.Get("to"), exchange.Zone())
	}
	if err != nil || !p.From.Before(p.To) {
		return p, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Msg: "malformed period", Err: err}
	}
	return p, nil
}

func (p listPeriod) has(t time.Time) bool {
	return p.To.IsZero() || !t.Before(p.From) && t.Before(p.To)
}

func (p listPeriod) query() string {
	return url.Values{"from": {p.From.In(exchange.Zone()).Format(inputTime)},
		"to": {p.To.In(exchange.Zone()).Format(inputTime)}}.Encode()
}

// A listPager has the addresses of the neighbouring pages, or "" where there is none.
type listPager struct{ Previous, Next string }

// listPage returns the part of a list that the request's parameter page selects.
func listPage[T any](r *http.Request, list []T) ([]T, listPager) {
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
	return list[(page-1)*size : min(page*size, len(list))], listPager{address(page - 1), address(page + 1)}
}
