//go:build long && !race

package simulation

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// An action is something that people do. It is drawn weight times in each round, a third of the time with a slip.
type action struct {
	name   string
	weight int
	run    func(*simulation, step)
	slips  []string
}

func (a action) isOneOf(list []action) bool {
	return slices.ContainsFunc(list, func(other action) bool { return other.name == a.name })
}

func actions() []action {
	type s = simulation
	return slices.Concat([]action{
		{"request", 16, (*s).request, []string{"other person", "twice", "one officer"}},
		{"reuse a basis", 10, (*s).reuseBasis, []string{"other person", "twice"}},
		{"read a response", 6, (*s).readResponse, nil},
		{"download a certificate", 4, (*s).downloadCertificate, nil},
		{"withdraw a basis", 5, (*s).withdrawBasis, []string{"twice"}},
		{"emergency", 3, (*s).emergency, []string{"other person", "one officer"}},
		{"submit a case", 7, (*s).submitCase, []string{"wrong name", "twice", "one officer"}},
		{"counter case", 9, (*s).counterCase, []string{"wrong name", "no witness", "no document", "old scan"}},
		{"apply without a comparison", 3, (*s).applyUncompared,
			[]string{"wrong number", "wrong number", "one officer"}},
		{"view a case", 10, (*s).viewCase, nil},
		{"download a case's certificate", 4, (*s).downloadCaseCertificate, nil},
		{"update a case", 4, (*s).updateCase, []string{"one officer"}},
		{"extend a case", 4, (*s).extendCase, []string{"twice", "one officer", "withdrawn meanwhile"}},
		{"transfer a clerk", 2, (*s).transferClerk, nil},
		{"end a case", 3, (*s).endCase, nil},
		{"inquiry", 2, (*s).inquiry, []string{"no witness"}},
		{"withdraw in the portal", 3, (*s).withdrawInPortal, []string{"other person"}},
		{"fetch one's record", 4, (*s).fetchOwn, nil},
		{"sign a proof", 4, (*s).signProof, nil},
		{"use a proof", 5, (*s).useProof, []string{"twice"}},
		{"certify", 2, (*s).certify, nil},
		{"file a correction", 2, (*s).fileCorrection, []string{"other person", "twice"}},
		{"answer a correction", 2, (*s).answerCorrection, []string{"twice"}},
		{"act in the portal", 4, (*s).actInPortal, []string{"stranger", "of age"}},
		{"consent for a child", 4, (*s).consentForChild, []string{"stranger", "of age"}},
		{"act again", 2, (*s).actAgain, nil},
		{"change a parent", 1, (*s).changeParent, nil},
		{"block", 2, (*s).blockParent, []string{"twice"}},
		{"lift a block", 3, (*s).liftBlock, []string{"twice"}},
		{"register an order", 3, (*s).registerOrder, []string{"one officer"}},
		{"read on an order", 3, (*s).readOnOrder, []string{"other person", "other item"}},
		{"replay an order", 1, (*s).replayOrder, nil},
		{"defer the notices", 2, (*s).deferNotices, []string{"one officer"}},
		{"audit", 7, (*s).audit, nil},
		{"browse", 1, (*s).browsePages, nil},
		{"deliver a table", 4, (*s).deliverTable, []string{"extra column"}},
		{"prepare a match", 5, (*s).prepareMatch, []string{"wrong name", "damaged line", "repeat", "twice"}},
		{"sign a match", 7, (*s).signMatch, []string{"one officer", "one officer", "host stops"}},
		{"cancel a match", 2, (*s).cancelMatch, []string{"twice"}},
		{"read the hits", 4, (*s).readHits, nil},
		{"confirm the hits", 2, (*s).confirmHits, []string{"twice"}},
		{"change who is found", 1, (*s).changeMatched, nil},
		{"end a grant", 1, (*s).endGrant, nil},
		{"change a register", 5, (*s).changeRegister, nil},
		{"deliver a bad export", 2, (*s).deliverBadExport, nil},
		{"upload an export", 2, (*s).uploadExport, nil},
		{"put an export back", 1, (*s).putExportBack, nil},
		{"answer a question", 1, (*s).answerQuestion, nil},
		{"withdraw an item", 1, (*s).withdrawItem, nil},
		{"issue", 10, (*s).issue, []string{"twice"}},
		{"revoke", 4, (*s).revoke, []string{"twice"}},
		{"watch", 3, (*s).watch, nil},
		{"cancel a watch", 1, (*s).cancelWatch, nil},
		{"review", 2, (*s).review, []string{"one officer"}},
		{"confirm a batch", 1, (*s).confirmBatch, nil},
		{"send a notice", 3, (*s).sendNotice, nil},
		{"change a rule", 3, (*s).changeRule, []string{"one officer"}},
		{"change the roster", 3, (*s).changeRoster, []string{"one officer"}},
		{"edit the matter", 2, (*s).editMatter, []string{"one officer"}},
		{"retire a matter", 1, (*s).retireMatter, nil},
		{"reorganise", 1, (*s).reorganise, nil},
		{"return a change", 3, (*s).returnChange, nil},
		{"suspend", 1, (*s).suspend, nil},
		{"replace a token", 3, (*s).replaceToken, nil},
		{"sign the systems", 2, (*s).signSystems, []string{"one officer"}},
		{"revert a record", 3, (*s).revertRecord, nil},
		{"try the tokens", 4, (*s).tryTokens, nil},
		{"back up", 1, (*s).backUp, nil},
		{"restart", 1, (*s).restart, nil},
		{"put older files back", 2, (*s).putOlderFilesBack, nil},
		{"restore the centre", 1, (*s).restoreCentre, nil},
		{"repair", 3, (*s).repairAll, nil},
	}, hostActions(), consentActions(), officerActions(), jointActions(), sharingActions(), endpointActions(),
		scanActions(), outageActions())
}

// outageActions may run while a member is down. Any other action first starts that member.
func outageActions() []action { return append(decisions(), recoveries()...) }

func decisions() []action {
	type s = simulation
	return []action{
		{"erase an access", 2, (*s).eraseAccess, []string{"twice", "one officer"}},
		{"dispose", 2, (*s).disposeOf, []string{"twice"}},
		{"change a contract", 1, (*s).changeContract, nil},
		{"search by person", 1, (*s).searchByPerson, nil},
		{"pass time", 1, (*s).passTime, nil},
	}
}

func recoveries() []action {
	type s = simulation
	return []action{
		{"take over", 1, (*s).takeOver, nil},
		{"restore", 1, (*s).restore, nil},
		{"roll back", 1, (*s).rollBack, nil},
	}
}

// drawOutage returns a night's backups, a fetch that they lack, and then an outage with its actions in any order.
// Among the other actions alone, these would rarely meet.
func drawOutage(r *rand.Rand) []action {
	type s = simulation
	during := append(decisions(), oneOf(r, recoveries()...), recoveries()[1])
	r.Shuffle(len(during), func(a, b int) { during[a], during[b] = during[b], during[a] })
	return append([]action{
		{name: "back up all", run: (*s).backUpAll},
		{name: "fetch one's record", run: (*s).fetchOwn},
		{name: "stop a member", run: (*s).stopMember},
	}, during...)
}

// drawnActions returns the actions that the flags select.
func drawnActions() []action {
	only := regexp.MustCompile(*onlyFlag)
	return filter(actions(), func(a action) bool { return only.MatchString(a.name) })
}

// drawRound returns each action as often as its weight says, and an outage, in any order.
func drawRound(r *rand.Rand) (round []action) {
	for _, a := range drawnActions() {
		round = append(round, slices.Repeat([]action{a}, a.weight)...)
	}
	r.Shuffle(len(round), func(a, b int) { round[a], round[b] = round[b], round[a] })
	if *onlyFlag != "" {
		return round
	}
	return slices.Insert(round, r.IntN(len(round)), drawOutage(r)...)
}

// A step is an action with its arguments. They do not depend on the nodes' state, so a seed always gives the same
// steps, and any sublist of them can run.
type step struct {
	action
	number        int
	slip          string
	person, other person
	clerk         string
	item          item // not a table or a match
	choices       uint64
}

func (st step) String() string {
	return fmt.Sprintf("%4d %-22s %s %s %-16s %s", st.number, st.name, st.person.name, st.clerk, st.item.name, st.slip)
}

func (st step) record() record { return record{st.item, st.person} }

func (st step) caseNumber() string { return fmt.Sprint("SIM-", st.number) }

// attempts is how often the user submits.
func (st step) attempts() int {
	if st.slip == "twice" {
		return 2
	}
	return 1
}

func drawSteps(seed uint64, n int) []step {
	r := rand.New(rand.NewPCG(seed, 0))
	var drawn []action
	steps := make([]step, n)
	for i := range steps {
		if i == len(drawn) {
			drawn = append(drawn, drawRound(r)...)
		}
		steps[i] = drawStep(r, drawn[i], i+1)
	}
	return steps
}

func drawStep(r *rand.Rand, a action, number int) step {
	two := r.Perm(len(people()))
	st := step{action: a, number: number, person: people()[two[0]], other: people()[two[1]],
		clerk: oneOf(r, clerks()...), item: oneOf(r, itemsOf(registerItem, licenceItem, depositItem)...),
		choices: r.Uint64()}
	if len(st.slips) > 0 && r.IntN(3) == 0 {
		st.slip = oneOf(r, st.slips...)
	}
	return st
}

// oneOf ends the step if there is nothing to choose from.
func oneOf[T any](r *rand.Rand, list ...T) T {
	if len(list) == 0 {
		panic(nothingToDo{})
	}
	return list[r.IntN(len(list))]
}

// recent is oneOf with a preference for the end of the list.
func recent[T any](r *rand.Rand, list []T) T {
	return oneOf(r, list[max(0, len(list)-oneOf(r, 2, 8, len(list))):]...)
}

// shorten removes steps while the rest still fails, in at most limit replays. Each replay starts a cluster, which is
// too slow for rapid's shrinker. So it first drops whole groups of actions, and only then runs of steps.
func shorten(steps []step, limit int, fails func([]step) bool) []step {
	last := steps[len(steps)-1]
	tryWithout := func(drop func(step) bool) {
		rest := filter(steps, func(st step) bool { return st.number == last.number || !drop(st) })
		if limit == 0 || len(rest) == len(steps) {
			return
		}
		limit--
		if fails(rest) {
			steps = rest
		}
	}
	tryWithout(func(step) bool { return true })
	tryWithout(func(st step) bool { return st.person != last.person })
	for group := range slices.Chunk(actions(), 7) {
		tryWithout(func(st step) bool { return st.isOneOf(group) })
	}
	for size := len(steps) / 2; size > 0; size /= 2 {
		for run := range slices.Chunk(steps, size) {
			tryWithout(func(st step) bool { return run[0].number <= st.number && st.number <= run[len(run)-1].number })
		}
	}
	return steps
}

func listSteps(steps []step) string {
	var text strings.Builder
	for _, st := range steps {
		fmt.Fprintln(&text, st)
	}
	return text.String()
}

func TestShortenKeepsOnlyTheCause(t *testing.T) {
	steps := drawSteps(1, 200)
	cause := func(st step) bool { return st.number == 17 || st.number == 90 || st.number == 200 }
	got := shorten(steps, 100, func(rest []step) bool { return len(filter(rest, cause)) == 3 })
	if want := filter(drawSteps(1, 300), cause); listSteps(got) != listSteps(want) {
		t.Errorf("got\n%swant\n%s", listSteps(got), listSteps(want))
	}
}
