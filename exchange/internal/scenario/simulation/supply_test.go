//go:build long && !race

package simulation

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/supply/source/attachment"
	"xinqiao/exchange/testkit/wait"
)

func (s *simulation) replaceValue(r record) *value {
	for _, v := range s.valuesOf(r, "valid") {
		v.state = "replaced"
	}
	return s.newValue(r, "valid")
}

// changeRegister delivers a new export and reports the change, often of a record that is or was watched.
func (s *simulation) changeRegister(st step) {
	r := record{oneOf(s.rand, itemsOf(registerItem)...), st.person}
	if len(s.watches) > 0 && s.rand.IntN(4) > 0 {
		r = recent(s.rand, s.watches).basis.record
	}
	s.replaceValue(r)
	s.writeRegister(r.item)
	must(call(s.town, r.item.holder, admin.ProbeSources, admin.None{}))
	live := filter(s.watches, func(w *watch) bool {
		return w.basis.record == r && !w.cancelled && !w.basis.withdrawn && s.hour < w.basis.expires
	})
	for _, w := range live {
		w.changes++
	}
	check(s.system(r.item.holder).ReportChange(s.ctx, client.NewKey(),
		exchange.ChangeReport{Item: exchange.Item(r.item.name), Subject: r.person.subject(), Fields: r.item.fields()}))
	for _, w := range filter(live, func(w *watch) bool { return w.epoch == s.epoch }) {
		wait.Until(s.t, "the watch reports the change", func() bool {
			return must(s.system(requester).Watch(s.ctx, w.id)).Changes >= w.changes
		})
	}
	s.checkWatches()
}

func (s *simulation) watch(st step) {
	st.item = oneOf(s.rand, itemsOf(registerItem)...)
	b := s.register(st, "periodic duty", longLife)
	w, err := s.system(requester).CreateWatch(s.ctx, client.NewKey(), s.question(b, b.record, st.clerk))
	prohibited := s.checkRequest(st.clerk, b, b.record)
	switch active := w.State == exchange.WatchActive; {
	case active && prohibited != nil:
		s.violate(prohibited.invariant, prohibited.reason, w)
	case active:
		s.watches = append(s.watches, &watch{id: w.ID, basis: b, epoch: s.epoch, stored: s.step})
	case prohibited == nil:
		check(fmt.Errorf("the watch is %+v: %v", w, err))
	}
}

func (s *simulation) cancelWatch(step) {
	w := recent(s.rand, filter(s.watches, func(w *watch) bool { return !w.basis.doubtful }))
	must(s.system(requester).CancelWatch(s.ctx, w.id))
	w.cancelled = true
}

// checkWatches compares what each watch has reported with the changes during its life.
func (s *simulation) checkWatches() {
	for _, w := range filter(s.watches, func(w *watch) bool { return !w.basis.doubtful }) {
		got := must(s.system(requester).Watch(s.ctx, w.id))
		if got.Changes > w.changes {
			s.violate(revoked, "a watch has reported a change after its end", got)
		}
		if w.lost {
			wait.Until(s.t, "a watch that its holder has lost is no longer shown as running", func() bool {
				state := must(s.system(requester).Watch(s.ctx, w.id)).State
				return state != exchange.WatchActive && state != exchange.WatchBlocked
			})
		}
		if got.Changes > 0 {
			s.accesses[access{w.basis.record, w.basis.number, got.LastEntry}] = true
		}
	}
}

// issue issues a licence or keeps a deposit. Every other new licence is a row that an import refuses.
func (s *simulation) issue(st step) {
	st.item = oneOf(s.rand, itemsOf(licenceItem, depositItem)...)
	if st.item.kind == licenceItem && len(s.valuesOf(st.record(), "valid", "suspended")) == 0 && s.turn(st)%2 == 0 {
		s.refuseRow(st)
		return
	}
	s.issueOf(st, st.record())
}

func (s *simulation) issueOf(st step, r record) *value {
	if held := len(s.valuesOf(r, "valid", "suspended")); held > 2 || held > 0 && r.item.kind == licenceItem {
		panic(nothingToDo{})
	}
	v := s.newValue(r, "replaced") // until the node has it
	s.store(v, st.attempts())
	v.state = "valid"
	return v
}

func (v *value) licenceForm() exchange.LicenceForm {
	return exchange.LicenceForm{Item: exchange.Item(v.item.name), Subject: v.person.subject(),
		Type: v.item.catalogueEntry().Provider + "001", Serial: v.text[3:],
		Fields: []exchange.LicenceField{{Field: "value", Value: v.text}}}
}

func (s *simulation) store(v *value, attempts int) {
	system := s.system(v.item.holder)
	name := exchange.Item(v.item.name)
	if v.item.kind == licenceItem {
		for range attempts {
			v.id = s.issueLicence(v.item.holder, v.licenceForm())
		}
	} else {
		file := s.sendScan(v)
		if v.keepUntil.IsZero() {
			v.keepUntil = s.Now().AddDate(1, 0, 0)
		}
		form := exchange.DepositForm{Item: name, Subject: v.person.subject(), Provenance: exchange.Submitted,
			Fields:    []exchange.LicenceField{{Field: "value", Value: v.text}, {Field: "scan", Value: file}},
			KeepUntil: v.keepUntil,
			Consent: exchange.KeepConsent{Channel: "window", Evidence: []string{hashOf(v.text)},
				Officers: witnesses()}}
		key := "deposit-" + v.text // the same after a restore, as the manual asks
		for range attempts {
			v.id = must(system.Deposit(s.ctx, key, form)).ID
		}
	}
	v.stored = s.step
	v.lost = false
}

// nextWay takes n front ends to an act in turn, whichever action needs it.
func (s *simulation) nextWay(act string, n int) int {
	return s.turn(step{action: action{name: act}}) % n
}

// issueLicence returns the ID of a licence that a system, a command or an import has issued.
func (s *simulation) issueLicence(holder string, form exchange.LicenceForm) string {
	switch s.nextWay("issue a licence", 3) {
	case 0:
		return must(s.system(holder).IssueLicence(s.ctx, form)).ID
	case 1:
		return must(call(s.town, holder, admin.License, admin.LicenceAct{Issue: &form})).ID
	}
	damaged := form
	damaged.Serial += "9"
	damaged.Fields = nil
	list := admin.LicenceRows{Forms: []exchange.LicenceForm{damaged, form}, Check: true}
	if rows := must(call(s.town, holder, admin.ImportLicences, list)); rows[1].Licence != nil {
		s.violate(truthful, "the check of an import has issued a licence", rows)
	}
	list.Check = false
	rows := must(call(s.town, holder, admin.ImportLicences, list))
	if rows[0].Licence != nil {
		s.violate(truthful, "an import has issued a licence without its fields", rows)
	}
	if rows[1].Licence == nil {
		check(fmt.Errorf("the import refuses a licence: %+v", rows[1].Refused))
	}
	var refused []string
	for _, w := range must(call(s.town, holder, admin.ListWithheld, admin.None{})) {
		if w.Kind == exchange.WithheldRow {
			refused = append(refused, w.ID)
		}
	}
	if refused == nil {
		s.violate(truthful, "the node has forgotten a refused row", rows)
	}
	must(call(s.town, holder, admin.DismissRows, refused))
	return rows[1].Licence.ID
}

// sendScan has a system or a command store the file of a deposit, and returns the value that names it.
func (s *simulation) sendScan(v *value) string {
	text := "%PDF-1.4\n%" + v.text + "\n%%EOF\n"
	scan := strings.NewReader(text)
	form := exchange.PartForm{Subject: v.person.subject(), Item: exchange.Item(v.item.name)}
	if s.nextWay("send a scan", 2) == 0 {
		return must(s.system(v.item.holder).SendFile(s.ctx, form.Subject, form.Item, scan, scan.Size()))
	}
	form.Part = must(attachment.Describe(gm.Emmansun(), strings.NewReader(text)))
	must(call(s.town, v.item.holder, admin.Attach, admin.Attachment{Form: form, Content: scan}))
	return form.Part.String()
}

// revoke withdraws a deposit, or revokes, suspends or resumes a licence.
func (s *simulation) revoke(st step) {
	v := recent(s.rand, filter(s.values, func(v *value) bool { return v.id != "" && !v.lost && v.state != "revoked" }))
	state := "revoked"
	if v.item.kind == licenceItem {
		state = oneOf(s.rand, state, map[string]string{"valid": "suspended", "suspended": "valid"}[v.state])
	}
	s.epoch++
	for range st.attempts() {
		change := exchange.LicenceChange{ID: v.id, State: exchange.LicenceState(state), Reason: "annual-review"}
		switch {
		case v.item.kind == depositItem:
			must(s.system(v.item.holder).WithdrawDeposit(s.ctx, v.id))
		case s.nextWay("change a licence", 2) == 0:
			must(s.system(v.item.holder).ChangeLicence(s.ctx, change))
		default:
			must(call(s.town, v.item.holder, admin.License, admin.LicenceAct{Change: &change}))
		}
		v.state = state
	}
}

// writeTable exports one row of the requester's area, and one of another.
func (s *simulation) writeTable(it item, resident, outsider person, remark string) {
	s.writeExport(it, fmt.Sprintf("division,citizen_no,value,remark\n990102,%s,%s,%s\n990200,%s,%s,\n",
		resident.id, s.replaceValue(record{it, resident}).text, remark,
		outsider.id, s.replaceValue(record{it, outsider}).text))
}

// spellings returns ways in which exports write a citizen number.
func spellings(id string) []string {
	fullWidth := strings.Map(func(r rune) rune { return r - '0' + '０' }, id)
	return []string{id, strings.ToLower(id), fullWidth, id[:6] + id[8:17], id[:6] + " " + id[6:14] + " " + id[14:]}
}

func (s *simulation) deliverTable(st step) {
	st.item = oneOf(s.rand, itemsOf(tableItem)...)
	remark := ""
	if st.slip == "extra column" {
		remark = oneOf(s.rand, "", "配偶：") + oneOf(s.rand, spellings(st.other.id)...)
	}
	s.writeTable(st.item, st.person, st.other, remark)
	must(call(s.town, st.item.holder, admin.ProbeSources, admin.None{}))
	b := s.register(st, "duty", shortLife)
	a, err := s.send(client.NewKey(), s.question(b, b.record, st.clerk))
	if p := s.checkRequest(st.clerk, b, b.record); p != nil {
		if a.Outcome == exchange.Allowed {
			s.violate(p.invariant, p.reason, a)
		}
		return
	}
	if a.Outcome != exchange.Allowed {
		check(fmt.Errorf("the table is refused: %+v, %v", a.Reasons, err))
	}
	var archive bytes.Buffer
	must(s.system(requester).File(s.ctx, a.ID, exchange.TableField, 0, &archive))
	table := original(archive.String())
	s.checkTrue(b.record, table)
	s.checkLoad(st.item, a)
	if a.Manifest.Rows != 1 {
		s.violate(truthful, "the signed row count is wrong", *a.Manifest)
	}
	for _, p := range people() {
		if slices.ContainsFunc(spellings(p.id), func(id string) bool { return strings.Contains(table, id) }) {
			s.accesses[access{record{st.item, p}, b.number, a.Receipt.Index}] = true
		}
	}
}
