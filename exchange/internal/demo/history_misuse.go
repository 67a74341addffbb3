package demo

import (
	"context"
	"net/url"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/citizen/public"
	"xinqiao/exchange/internal/demo/demodata"
)

// planMisuse adds two flags to last month. One operator looks up strangers, who complain, and a review finds misuse.
// Another reads a record at night, and that flag stays open.
func (h *history) planMisuse() {
	curious := handlers()[3].ID
	victims := h.take(fewestPublished)
	h.add(h.last[0], 16, func(ctx context.Context) error { return h.lookUp(ctx, victims, "SYNTHETIC-666", curious) })
	h.add(h.last[1], 9, func(ctx context.Context) error { return h.findMisuse(ctx, curious) })
	h.add(h.last[1], 9, func(ctx context.Context) error { return h.upholdComplaints(ctx, victims) })
	// The centre records a complaint at noon on the next day. The clock must not pass its deadline before that.
	h.add(h.last[2], busyHour, func(ctx context.Context) error { return h.awaitFigures(ctx, public.ComplaintsClosed) })

	neighbour := h.take(1)
	h.add(h.last[3], 23, func(ctx context.Context) error {
		return h.lookUp(ctx, neighbour, "SYNTHETIC-777", handlers()[1].ID)
	})
}

// lookUp has a housing operator read marriage records under a statutory duty. It waits for the flag, which would
// otherwise be dated after the clock's next jump.
func (h *history) lookUp(ctx context.Context, people []exchange.Subject, number exchange.Case,
	by exchange.Operator) error {
	err := allAtOnce(len(people), func(i int) error {
		use := routineUse{consentFor(people[i], number, 1).Covered, demodata.Zhujian, "公共租赁住房管理办法 第七条"}
		return h.useRoutinely(ctx, use, by)
	})
	if err == nil {
		_, err = h.awaitFlag(ctx, by, len(people))
	}
	return err
}

// findMisuse has housing's security administrator and auditor review an operator's flag, and sign the verdict.
func (h *history) findMisuse(ctx context.Context, of exchange.Operator) error {
	flag, err := h.awaitFlag(ctx, of, 1)
	if err != nil {
		return err
	}
	first, err := h.enterConsole(ctx, demodata.Zhujian, exchange.SecurityAdmin)
	if err != nil {
		return err
	}
	review, err := first.submit(ctx, "/console/reviews", url.Values{"flag": {flag.ID}})
	if err != nil {
		return err
	}
	err = first.submitSigned(ctx, review, url.Values{"action": {string(exchange.StepProposed)}, "seen": {"1"},
		"verdict": {string(exchange.VerdictMisuse)}, "text": {"被查询人均未提出申请，查询与工作无关。"}})
	if err != nil {
		return err
	}
	second, err := h.enterConsole(ctx, demodata.Zhujian, exchange.AuditAdmin)
	if err != nil {
		return err
	}
	return second.submitSigned(ctx, review, url.Values{"action": {string(exchange.StepConfirmed)}, "seen": {"2"}})
}

// upholdComplaints has each person complain about their only access, and the service centre answer.
func (h *history) upholdComplaints(ctx context.Context, people []exchange.Subject) error {
	officer, err := h.enterConsole(ctx, centre, exchange.SecurityAdmin)
	if err != nil {
		return err
	}
	const atOnce = 4 // the portal refuses more than a few requests at a time
	for group := range slices.Chunk(people, atOnce) {
		if err := allAtOnce(len(group), func(i int) error {
			id, err := h.complain(ctx, group[i])
			if err != nil {
				return err
			}
			_, err = officer.submit(ctx, "/console/complaints/"+id,
				url.Values{"upheld": {"yes"}, "text": {"经核查，该查询与工作无关，已责成住建部门处理。"}})
			return err
		}); err != nil {
			return err
		}
	}
	return nil
}

func (h *history) complain(ctx context.Context, who exchange.Subject) (id string, err error) {
	token, err := h.enterPortal(ctx, who)
	if err != nil {
		return "", err
	}
	var list citizen.AccessList
	err = poll(ctx, "the access in the portal", func() (bool, error) {
		list, err = portalData[citizen.AccessList](ctx, h.story, "/accesses", token, "")
		return len(list.Accesses) > 0, err
	})
	if err != nil {
		return "", err
	}
	filed, err := portalData[citizen.Complaint](ctx, h.story, "/accesses/"+list.Accesses[0].ID+"/complaint",
		token, `{"text": "我没有申请过公租房，为什么查我的婚姻登记？"}`)
	return filed.ID, err
}
