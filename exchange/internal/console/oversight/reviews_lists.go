package oversight

import (
	"net/url"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
)

// A listPeriod narrows a list of cases or emergencies to [From, To). The zero value has every time.
type listPeriod struct{ From, To time.Time }

func listPeriodOf(q url.Values) (p listPeriod, err error) {
	if !q.Has("from") && !q.Has("to") {
		return p, nil
	}
	if p.From, err = time.ParseInLocation(web.InputTime, q.Get("from"), exchange.Zone()); err == nil {
		p.To, err = time.ParseInLocation(web.InputTime, q.Get("to"), exchange.Zone())
	}
	if err != nil || !p.From.Before(p.To) {
		return p, web.Malformed("malformed period")
	}
	return p, nil
}

func (p listPeriod) has(t time.Time) bool {
	return p.To.IsZero() || !t.Before(p.From) && t.Before(p.To)
}

func (p listPeriod) query() string {
	return url.Values{"from": {p.From.In(exchange.Zone()).Format(web.InputTime)},
		"to": {p.To.In(exchange.Zone()).Format(web.InputTime)}}.Encode()
}
