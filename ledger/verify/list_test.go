package verify

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/canon/golden"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// threeAccesses returns the statements and entries of three linked accesses in the first month of the period.
func threeAccesses() (ListScope, []ListStatement, map[uint64]ledger.Recorded) {
	scope := ListScope{Subject: "990101199001010011", Size: 10,
		At: time.Date(2026, 12, 31, 23, 0, 0, 0, time.UTC).UnixMilli()}
	statements := []ListStatement{{Scope: scope, Dept: "holder"}, {Scope: scope, Dept: "requester"}}
	entries := map[uint64]ledger.Recorded{}
	for i := range statements {
		for j := range 2 * len(scope.Epochs()) {
			statements[i].Tags = append(statements[i].Tags, ledger.Tag{1, byte(j)})
		}
		statements[i].Accesses = []StatedAccess{{Index: 1}, {Index: 2}, {Index: 3}}
	}
	for index, back := range map[uint64]uint64{1: 0, 2: 2, 3: 3} {
		entries[index] = ledger.Recorded{Index: index, Leaf: ledger.Leaf{Result: ledger.Committed, Back: back},
			Entry: ledger.Entry{Access: &ledger.Access{Holder: "holder", Requester: "requester", Epoch: "2023-12",
				HolderTag: ledger.Tag{1, 0}}}}
	}
	return scope, statements, entries
}

func TestListCoversThreeYears(t *testing.T) {
	scope, statements, entries := threeAccesses()
	if epochs := scope.Epochs(); epochs[0] != "2023-12" || epochs[len(epochs)-1] != "2027-01" {
		t.Errorf("months: %v", epochs)
	}
	stale := entries[2]
	stale.Leaf.Result = ledger.Stale // it links the others, and released nothing
	entries[2] = stale
	list, err := Reconcile(scope, []exchange.Dept{"requester", "holder"}, statements, entries)
	if err != nil || len(list.Accesses) != 2 || list.Accesses[0].Index != 3 ||
		len(list.Omissions)+len(list.Silent) > 0 {
		t.Errorf("%+v, %v", list, err)
	}
}

func TestListRefusesWhatTheExporterLeftOut(t *testing.T) {
	for want, change := range map[string]func([]ListStatement, map[uint64]ledger.Recorded){
		"entry 3, listed in the statement of holder": func(_ []ListStatement, e map[uint64]ledger.Recorded) {
			delete(e,
				3)
		},
		"to which entry 3 links back": func(s []ListStatement, e map[uint64]ledger.Recorded) {
			delete(e, 2) // with the help of both parties
			s[0].Accesses, s[1].Accesses = slices.Delete(s[0].Accesses, 1, 2), slices.Delete(s[1].Accesses, 1, 2)
		},
		"another list": func(s []ListStatement, _ map[uint64]ledger.Recorded) { s[1].Scope.Size-- },
		"twice":        func(s []ListStatement, _ map[uint64]ledger.Recorded) { s[1] = s[0] },
		"lacks tags":   func(s []ListStatement, _ map[uint64]ledger.Recorded) { s[0].Tags = s[0].Tags[2:] },
	} {
		scope, statements, entries := threeAccesses()
		change(statements, entries)
		if _, err := Reconcile(scope, nil, statements, entries); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}

func TestOnlyAPartyWithoutTheFileMayOmitAMatch(t *testing.T) {
	const holder, requester = 0, 1
	for name, c := range map[string]struct {
		by        int
		stated    StatedAccess
		omissions int
	}{
		"a roll that never arrived":  {requester, StatedAccess{Detail: &StatedDetail{Roll: 9}, Unsent: true}, 0},
		"a roll that arrived":        {requester, StatedAccess{Detail: &StatedDetail{Roll: 9}}, 1},
		"the requester's own roll":   {holder, StatedAccess{Detail: &StatedDetail{Roll: 9}, Unsent: true}, 1},
		"a result that was not read": {holder, StatedAccess{Detail: &StatedDetail{Roll: 9, Hit: true}}, 0},
		"the holder's own result":    {requester, StatedAccess{Detail: &StatedDetail{Roll: 9, Hit: true}}, 1},
		"an access that is no match": {requester, StatedAccess{Detail: &StatedDetail{}, Unsent: true}, 1},
	} {
		scope, statements, entries := threeAccesses()
		entries[3].Entry.Access.HolderTag = ledger.Tag{2}
		c.stated.Index = 3
		statements[c.by].Accesses[2] = c.stated
		statements[1-c.by].Accesses = statements[1-c.by].Accesses[:2]
		list, err := Reconcile(scope, nil, statements, entries)
		if err != nil || len(list.Accesses) != 3 || len(list.Omissions) != c.omissions {
			t.Errorf("%s: %+v, %v", name, list, err)
		}
	}
}

func TestFormatOfLists(t *testing.T) {
	scope := ListScope{Origin: "city.gov.example/ledger", Subject: "990101199001010011", Size: 10, At: 1795426200123,
		Nonce: gm.Digest{1}}
	names := ListNames{"department minzheng": {"民政局", "Civil Affairs"}}
	golden.Value(t, "list-head", listHead{scope, []exchange.Dept{"minzheng"}, nil})
	golden.Whole(t, "list-head-names", listHead{scope, []exchange.Dept{"minzheng"}, names})
	statement := ListStatement{Scope: scope, Dept: "minzheng", Certificate: gm.Digest{2},
		Tags: []ledger.Tag{{3}}, Inquiries: []StatedInquiry{{Login: "0123456789abcdef", At: 1, Method: "key"}},
		Accesses: []StatedAccess{{Index: 4, Detail: &StatedDetail{Item: "civil/marriage-record", Purpose: "housing",
			Matter: "1", Case: "2", Basis: "consent",
			Views: []exchange.View{{Field: "age", Mode: exchange.Predicate, Predicate: "age>=18"}}}}}}
	golden.Value(t, "list-statement", statement)
	statement.Accesses[0].Detail.Area = "990100"
	golden.Value(t, "list-statement-table", statement)
	statement.Names, statement.Accesses[0].Misuse, statement.Accesses[0].Detail.Laws = names, true, []string{"某法 第七条"}
	golden.Value(t, "list-statement-names", statement)
	statement.Former = []StatedFormer{{Dept: "shuiwu", Successors: []exchange.Dept{"minzheng"},
		Tags: []ledger.Tag{{5}}}}
	golden.Value(t, "list-statement-former", statement)
	statement.Accesses[0].Unsent = true
	statement.Accesses[0].Detail.Roll = 500_000
	statement.Accesses[0].Detail.Hit = true
	golden.Value(t, "list-statement-match", statement)
	matched := AccessList{Names: names, Accesses: []ListedAccess{{Detail: &StatedDetail{Roll: 500_000}},
		{Detail: statement.Accesses[0].Detail}}}
	golden.Value(t, "list-match-digest", gm.Emmansun().Sum(Evidence{List: &matched}.html()))
	list := AccessList{Names: names, Former: []FormerMember{{Dept: "shuiwu", TagsBy: "minzheng"}, {Dept: "weijian"}}}
	golden.Value(t, "list-former-digest", gm.Emmansun().Sum(Evidence{List: &list}.html()))
	statement.Accesses[0].Detail.Actor = "****0023"
	statement.Accesses[0].Detail.Check = true
	statement.Acts = []StatedAct{{At: 1, Department: "renshe", Kind: "portal", Login: "01", By: "****0023", For: "****0024"}}
	golden.Whole(t, "list-statement-acts", statement)
	golden.Value(t, "list-act-texts-digest", gm.Emmansun().Sum(fmt.Append(nil, actTexts())))
	acted := AccessList{Names: names, Acts: statement.Acts, Accesses: []ListedAccess{
		{Outcome: exchange.Allowed, Detail: &StatedDetail{Basis: "subject_request", Actor: "****0023", Check: true}},
		{Detail: &StatedDetail{Basis: "legal_claim", Laws: []string{"执1号"}}}}}
	golden.Value(t, "list-acts-digest", gm.Emmansun().Sum(Evidence{List: &acted}.html()))
}

func TestOnlyASuccessorStatesFormerTags(t *testing.T) {
	scope, statements, entries := threeAccesses()
	for i := range statements {
		statements[i].Former = []StatedFormer{{Dept: "shuiwu", Successors: []exchange.Dept{statements[0].Dept}}}
	}
	statements[0].Former[0].Tags = statements[0].Tags
	if list, err := Reconcile(scope, nil, statements, entries); err != nil ||
		list.Former[0].TagsBy != statements[0].Dept {
		t.Errorf("got %v, %v", list.Former, err)
	}
	statements[1].Former[0].Successors = nil
	if _, err := Reconcile(scope, nil, statements, entries); err == nil {
		t.Error("a member has made itself the successor")
	}
}

func FuzzListStatement(f *testing.F) {
	scope, statements, entries := threeAccesses()
	statements[0].Accesses[0].Detail = &StatedDetail{Item: "civil/marriage-record", Case: "a\nb"}
	f.Add(canon.MustMarshal(signedStatement{Body: canon.MustMarshal(statements[0])}))
	f.Fuzz(func(t *testing.T, raw []byte) {
		_, statement, err := decodeStatement(raw)
		if err != nil {
			return
		}
		list, err := Reconcile(scope, nil, []ListStatement{statement}, entries)
		if err != nil {
			return
		}
		for _, s := range append(list.sections(labelsOf("en")), list.named("en").sections()...) {
			if slices.ContainsFunc(s.lines, func(l line) bool {
				return strings.ContainsAny(s.title+l.label+l.value, "\n\x1b")
			}) {
				t.Errorf("a statement writes lines of the report: %q", s.lines)
			}
		}
	})
}
