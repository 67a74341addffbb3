package node_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
)

// correcting is a cluster in which people have their records corrected.
type correcting struct {
	selfService
	portal citizen.Corrections
}

func (s selfService) corrections(t *testing.T) {
	c := correcting{s, node.OwnCorrections(s.Nodes[demodata.Renshe])}
	t.Run("only the holder and the person learn the content", c.keptValue)
	t.Run("earlier recipients are told", c.recipients)
	t.Run("a relayed list, and a person's limits", c.limits)
	t.Run("each row of a list has its own", c.rows)
	t.Run("a representative", c.represented)
}

func (c correcting) file(t *testing.T, who citizen.Login, r citizen.RecordRequest,
	field exchange.Field) (citizen.Correction, error) {
	t.Helper()
	form := citizen.CorrectionForm{Access: c.fetch(t, who, r).Access, Field: field, Text: "有误"}
	return c.portal.File(t.Context(), who, form)
}

// seenBy returns the correction with an ID, or about an exchange, as a department's systems see it.
func (c correcting) seenBy(t *testing.T, dept exchange.Dept, id string) exchange.Correction {
	t.Helper()
	list, _, err := c.Clients[dept].Corrections(t.Context(), exchange.Page{})
	check(t, err)
	if i := slices.IndexFunc(list, func(x exchange.Correction) bool { return x.ID == id || x.Exchange == id }); i >= 0 {
		return list[i]
	}
	return exchange.Correction{}
}

// answer keeps the value if there is a reason, and otherwise says that it is corrected.
func (c correcting) answer(t *testing.T, x citizen.Correction, reason string) {
	t.Helper()
	ruling := exchange.CorrectionRuling{State: exchange.CorrectionDone}
	if reason != "" {
		ruling = exchange.CorrectionRuling{State: exchange.CorrectionKept, Reason: reason}
	}
	got(c.Clients[x.Holder].AnswerCorrection(t.Context(), x.ID, ruling))(t)
}

func (c correcting) confirmValue(t *testing.T, x citizen.Correction) {
	t.Helper()
	got(admin.ConfirmValue().Call(t.Context(), c.Admin(t, x.Holder), x.ID))(t)
}

// confirmsInConsole has the holder's owner follow the task on Today, and confirm the present value.
func (c correcting) confirmsInConsole(t *testing.T, x citizen.Correction, who exchange.Subject) {
	site, read := c.Site(x.Holder), pageOf(t)
	browser := &http.Client{Transport: c.HTTP.Transport, Jar: got(cookiejar.New(nil))(t)}
	_, code, _ := strings.Cut(got(site.LogIn(t.Context(), c.HTTP, exchange.OwnerAdmin))(t), "code=")
	task := "/console/withheld?id=" + x.ID
	today := read(browser.PostForm(site.URL+"/console/login", url.Values{"code": {code}}))
	if !strings.Contains(today, task) {
		t.Errorf("Today lacks the task:\n%s", today)
	}
	page := read(browser.Get(site.URL + task))
	if !strings.Contains(page, who.ID) {
		t.Errorf("the page lacks the subject:\n%s", page)
	}
	form := url.Values{}
	for _, m := range regexp.MustCompile(`type="hidden" name="(\w+)" value="([^"]*)"`).FindAllStringSubmatch(page, -1) {
		form.Set(m[1], m[2])
	}
	page = read(browser.PostForm(site.URL+"/console/withheld/"+x.ID+"/confirm", form))
	if list := got(admin.ListWithheld().Call(t.Context(), c.Admin(t, x.Holder), admin.None{}))(t); len(list) > 0 {
		t.Errorf("still withheld: %+v\n%s", list, page)
	}
}

func (c correcting) keptValue(t *testing.T) {
	ctx := t.Context()
	who := c.logIn(t, demo.Husband())
	form := citizen.CorrectionForm{Access: c.fetch(t, who, ownMarriage()).Access, Field: "spouse_name",
		Value: "配偶 " + demo.Wife().ID, Text: strings.Repeat("𬱖", citizen.MaxText)}
	_, err := c.portal.File(ctx, c.logIn(t, demo.Wife()), form)
	wantRefusal(t, "another person's access", err, exchange.CodeNotFound)
	for _, access := range []string{"", "0", "99999999", "18446744073709551615"} {
		_, err = c.portal.File(ctx, who, citizen.CorrectionForm{Access: access, Text: "有误"})
		wantRefusal(t, "access "+access, err, exchange.CodeNotFound)
	}
	for _, field := range []exchange.Field{"", "remarks"} {
		_, err = c.file(t, who, ownMarriage(), field)
		wantRefusal(t, "what the record did not show", err, exchange.CodeField)
	}

	filed := got(c.portal.File(ctx, who, form))(t)
	form.Access = c.fetch(t, who, ownMarriage()).Access
	if again := got(c.portal.File(ctx, who, form))(t); again.ID != filed.ID || !filed.Due.After(filed.Filed) {
		t.Errorf("filed %+v, and again %+v", filed, again)
	}
	_, err = c.file(t, who, ownMarriage(), form.Field)
	wantRefusal(t, "another text for the field", err, exchange.CodeCorrection)
	held := c.seenBy(t, demodata.Minzheng, filed.ID)
	if held.FiledBy != exchange.FiledBySubject || held.Value != form.Value || held.Wish != form.Text {
		t.Errorf("the holder sees %+v", held)
	}

	c.answer(t, filed, "与档案一致")
	if list := got(c.portal.List(ctx, who))(t).Corrections; len(list) != 1 || list[0].Reason != "与档案一致" {
		t.Errorf("the person sees %+v", list)
	}
	if x := c.seenBy(t, demodata.Renshe, filed.ID); x.State != exchange.CorrectionKept || x.Subject != nil ||
		x.Value+x.Wish+x.Reason != "" {
		t.Errorf("the centre sees %+v", x)
	}
	got(c.Erase(t, demodata.Minzheng, held.Access, ledger.EraseCourt))(t)
	wait.Until(t, "erasure takes it off the list", func() bool {
		return len(got(c.portal.List(ctx, who))(t).Corrections) == 0
	})
}

func (c correcting) recipients(t *testing.T) {
	period := exchange.RecallForm{Item: demodata.MarriageRecord, From: c.Now(), Reason: "导出有误"}
	for i, field := range []exchange.Field{"marital_status", ""} {
		form, q := got(demo.People())(t).HousingAbout(0, 900+i)
		if field == "" {
			q.Subject = demo.Unmarried()
			form.Subject = q.Subject
		}
		q.Authority = got(c.Clients[demodata.Zhujian].Register(t.Context(), client.NewKey(), form))(t).ID
		earlier := got(c.Clients[demodata.Zhujian].Ask(t.Context(), client.NewKey(), q))(t)
		who := c.logIn(t, q.Subject)
		_, err := c.portal.File(t.Context(), who,
			citizen.CorrectionForm{Access: fmt.Sprint(earlier.Receipt.Index), Field: field, Text: "有误"})
		wantRefusal(t, "a department's access", err, exchange.CodeNotFound)
		c.fetch(t, who, ownMarriage())
		filed := got(c.file(t, who, ownMarriage(), field))(t)
		c.answer(t, filed, "")
		if _, err := c.Clients[demodata.Zhujian].Once().Ask(t.Context(), client.NewKey(), q); err == nil ||
			exchange.AsError(err).Code != exchange.CodeSource {
			t.Errorf("the unchanged %q is not withheld: %v", field, err)
		}
		c.confirmsInConsole(t, filed, q.Subject)
		wait.Until(t, "the recipient is told", func() bool {
			told := c.seenBy(t, demodata.Zhujian, earlier.ID)
			return told.State == exchange.CorrectionDone && told.Field == field && told.FiledBy == ""
		})
		if x := c.seenBy(t, demodata.Minzheng, filed.ID); x.Others != 1 {
			t.Errorf("%d recipients, want only the department", x.Others)
		}
	}
	period.To = c.Now()
	signed := c.SignRecall(t, demodata.Minzheng, period, exchange.OwnerAdmin, exchange.SecurityAdmin)
	recall := got(admin.PublishRecall().Call(t.Context(), c.Admin(t, demodata.Minzheng), signed))(t)
	if to := recall.Recipients; len(to) != 1 || to[0].Department != demodata.Zhujian {
		t.Errorf("the recall goes to %+v", to)
	}
}

func (c correcting) limits(t *testing.T) {
	who := c.logIn(t, demo.Husband())
	monthsAgo := exchange.Month(0)
	missingRow := func() (citizen.Correction, error) {
		monthsAgo++
		return c.file(t, who, c.contributions(monthsAgo), "")
	}
	for range citizen.MaxDailyCorrections / citizen.MaxOpenCorrections {
		var open []citizen.Correction
		for range citizen.MaxOpenCorrections {
			open = append(open, got(missingRow())(t))
		}
		if _, err := missingRow(); !errors.Is(err, citizen.Fault("quota")) {
			t.Errorf("too many open: %v", err)
		}
		for _, x := range open {
			c.answer(t, x, "未缴费")
		}
	}
	if _, err := missingRow(); !errors.Is(err, citizen.Fault("quota")) {
		t.Errorf("too many in a day: %v", err)
	}
}

func (c correcting) rows(t *testing.T) {
	ctx, who := t.Context(), c.logIn(t, demo.Wife())
	record := c.fetch(t, who, c.contributions(1))
	if len(record.Rows) < 2 || !slices.Equal(record.RowKey, []exchange.Field{"month"}) {
		t.Fatalf("the record is %+v", record)
	}
	var form citizen.CorrectionForm
	var filed []citizen.Correction
	for _, row := range record.Rows[:2] {
		month := row[0].Value
		form = citizen.CorrectionForm{Access: record.Access, Field: row[len(row)-1].Name,
			Row: map[exchange.Field]string{"month": month}, Text: "少了"}
		x := got(c.portal.File(ctx, who, form))(t)
		if wish := c.seenBy(t, demodata.Renshe, x.ID).Wish; wish != `row {"month":"`+month+`"}: 少了` {
			t.Errorf("the holder's system reads %q", wish)
		}
		filed = append(filed, x)
	}
	if again := got(c.portal.File(ctx, who, form))(t); again.ID != filed[1].ID || again.ID == filed[0].ID {
		t.Errorf("filed %+v, and again %+v", filed, again)
	}
	form.Text = "多了"
	_, err := c.portal.File(ctx, who, form)
	wantRefusal(t, "another text for the row", err, exchange.CodeCorrection)
	form.Row = map[exchange.Field]string{"remarks": "x"}
	_, err = c.portal.File(ctx, who, form)
	wantRefusal(t, "a row with a field that the record did not show", err, exchange.CodeField)
}

func (c correcting) represented(t *testing.T) {
	ctx := t.Context()
	child := c.logIn(t, demo.Child())
	mother := got(c.acting.ActFor(ctx, c.logIn(t, demo.Wife()), demo.Child()))(t)
	address := citizen.CorrectionForm{Access: c.fetch(t, child, ownHousehold()).Access, Field: "address", Text: "已迁出"}
	_, err := c.portal.File(ctx, mother, address)
	wantRefusal(t, "the child's own access", err, exchange.CodeNotFound)
	c.answer(t, got(c.portal.File(ctx, child, address))(t), "仍登记在和平路")
	name := got(c.file(t, mother, ownHousehold(), "name"))(t)
	c.answer(t, name, "与出生证一致")
	if x := c.seenBy(t, demodata.Gongan, name.ID); x.FiledBy != exchange.FiledByRepresentative {
		t.Errorf("the holder sees %+v", x)
	}
	if list := got(c.portal.List(ctx, mother))(t).Corrections; len(list) != 1 || list[0].Reason != "与出生证一致" {
		t.Errorf("the mother sees %+v", list)
	}
	if list := got(c.portal.List(ctx, child))(t).Corrections; len(list) != 2 || list[0].ID != name.ID {
		t.Errorf("the child sees %+v", list)
	}
}
