package counter

import (
	"context"
	"mime"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/lang"
)

// A certifier is a Counter that also makes the certificate of a case's materials.
type certifier interface {
	Certificate(ctx context.Context, f casework.Filing, l lang.Language) ([]byte, error)
}

// hasResponse reports whether a case may have something to certify. A response that meets no need still counts.
func hasResponse(needs []cases.Need) bool {
	return slices.ContainsFunc(needs, func(n cases.Need) bool { return n.Exchange != "" && n.Status != cases.Denied })
}

// certificate sends the certificate of those materials of a case that the clerk may read.
func (r counter) certificate() error {
	c, ok := r.Counter.(certifier)
	if !ok {
		return web.NotFound()
	}
	filing, err := r.desk.Filing(r.Context(), r.PathValue("id"))
	if err != nil {
		return err
	}
	r.AllowSlow()
	page, err := c.Certificate(r.Context(), filing, r.Lang)
	if exchange.Is(err, exchange.NotFound) || exchange.Is(err, exchange.Denied) {
		return webui.Refuse(exchange.KindOf(err), "", "counter.certificate.none")
	}
	if err != nil {
		return err
	}
	name := r.T("counter.certificate.file", strings.ReplaceAll(string(filing.Number), "/", "-"))
	h := r.Response.Header()
	h.Set("Content-Type", "text/html; charset=utf-8")
	h.Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
	h.Set("Content-Length", strconv.Itoa(len(page)))
	_, _ = r.Response.Write(page) // after a failure halfway, the length shows that something is missing
	return nil
}
