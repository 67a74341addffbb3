package broker

import (
	"context"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
)

// TestDeputies: what an agent or an organisation's handler has agreed to opens what their
// mandate reaches. The agent's person is told, and the agent besides.
func TestDeputies(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		b, agent := w.sites[asker].broker, born("19800101")
		by := func() *exchange.Deputy {
			return &exchange.Deputy{Subject: agent, Evidence: []string{strings.Repeat("07", 32)}, Mandate: &exchange.Mandate{Matter: testMatter,
				Items: []exchange.Item{marriage}, NotBefore: w.now().Add(-time.Hour), NotAfter: w.now().Add(100 * time.Hour)}}
		}
		f := w.form(5)
		f.Agent = by()
		info := must[exchange.AuthorityInfo](t)(b.consents.Register(t.Context(), "counter", "agent", f))
		if a := must[exchange.Answer](t)(w.askWith("a", question(info.ID))); a.Outcome != exchange.Allowed {
			t.Errorf("by an agent: %v", a.Reasons)
		}
		if due := w.due(); len(due) != 1 || due[0].Subject != wife() || due[0].Guardian != nil || due[0].Agent == nil || *due[0].Agent != agent {
			t.Errorf("%d notices: %+v", len(due), due)
		}
		f.Agent.Mandate.Items = []exchange.Item{"civil/divorce-record"}
		if _, err := b.consents.Register(t.Context(), "counter", "beyond", f); !exchange.Is(err, exchange.Invalid) {
			t.Errorf("beyond the mandate: %v", err)
		}
		f.Agent = by()
		f.Agent.Subject.ID = agent.ID[:17] + string(exchange.CitizenCheck(agent.ID[:17]))
		if _, err := b.consents.Register(t.Context(), "counter", "real", f); exchange.AsError(err).Pointer != "/agent/subject/id" {
			t.Errorf("by somebody who could be real: %v", err)
		}
		firm := exchange.Subject{Kind: exchange.Organisation, ID: "11330100MB0000000X"}
		if firm.Check(exchange.Synthetic) != nil {
			firm.ID = "11330100MB00000001"
		}
		f.Agent, f.Representative, f.Subject = nil, by(), firm
		q := question(must[exchange.AuthorityInfo](t)(b.consents.Register(t.Context(), "counter", "firm", f)).ID)
		q.Subject = firm
		if a := must[exchange.Answer](t)(w.askWith("b", q)); a.Outcome != exchange.NoRecord || len(w.due()) != 1 {
			t.Errorf("by a handler: %v %v, %d notices", a.Outcome, a.Reasons, len(w.due()))
		}
		f = w.form(5)
		f.Agent = by()
		w.strict()
		w.refused(must[exchange.AuthorityInfo](t)(b.consents.Register(t.Context(), "counter", "unconfirmed", f)).ID)
		blockedDeputy(t, w)
	})
}

// blockedDeputy has an agent who is named in one notice and one confirmation.
func blockedDeputy(t *testing.T, w *world) {
	registersSay := func(unblocked bool, err error) {
		say := func(context.Context, exchange.Subject, exchange.Subject, bool) (bool, error) { return unblocked, err }
		for _, site := range w.sites {
			site.broker.notices.Unblocked = say
		}
	}
	if list := w.inquiries(holder); len(list) != 1 || list[0].Deputy == nil || list[0].Blocked {
		t.Errorf("without a block: %+v", list)
	}
	registersSay(false, errDisk)
	if due, list := w.due(), w.inquiries(holder); len(due)+len(list) > 0 {
		t.Errorf("while a register cannot tell: %+v, %+v", due, list)
	}
	owed, _, err := w.sites[asker].broker.notices.Undelivered(t.Context(), exchange.Page{})
	if err != nil || len(owed) != 1 || owed[0].Agent != nil || owed[0].Blocked {
		t.Errorf("owed meanwhile: %+v, %v", owed, err)
	}
	registersSay(false, nil)
	if due := w.due(); len(due) != 1 || due[0].Agent != nil || !due[0].Blocked {
		t.Errorf("the notice after a block: %+v", due)
	}
	if list := w.inquiries(holder); len(list) != 1 || list[0].Deputy != nil || !list[0].Blocked {
		t.Errorf("the confirmation after a block: %+v", list)
	}
}
