//go:build long && !race

package simulation

import (
	"crypto/rand"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/policy/rule"
)

// This file sets up what people's own requests need, and keeps their keys and sessions.

const (
	ownPurpose = "own-record"
	street     = "STREET-" // begins each address
)

var started = nodetest.Now().In(exchange.Zone())

// children are two minors, and somebody who has just turned 18.
func children() (list []person) {
	for i, age := range []int{6, 12, 18} {
		born := started.AddDate(-age, 0, -1).Format("20060102")
		list = append(list, person{syntheticNumber(fmt.Sprint("990102", born, 101+i)), "童" + people()[i].name})
	}
	return list
}

func residents() []person { return append(people(), children()...) }

// relatives are those who claim to be parents. They are too few to use up a register's quota of guesses.
func relatives() []person { return people()[:4] }

// parentRegisters are at both holders, so that takeovers as well as restores meet one.
func parentRegisters() []item {
	return []item{{"family/births", police, parentItem}, {"family/adoptions", civil, parentItem}}
}

// ownItems are those that people may fetch.
func ownItems() []item { return itemsOf(registerItem, licenceItem) }

func (it item) ownFields() []exchange.Field {
	if it == items()[0] {
		return []exchange.Field{"value", "address"}
	}
	return it.fields()
}

func (s *simulation) writeOwnRule(it item) {
	terms := "representatives: [value]"
	others := ""
	if it.kind == parentItem {
		terms = ""
		others = ", {dept: " + requester + ", matters: [000799001000]}"
	}
	name := "own-" + it.fileName()
	fill := strings.NewReplacer("RULE", name, "ITEM", it.name, "HOLDER", it.holder, "TERMS", terms, "OTHERS", others,
		"VIEWS", strings.Join(it.views(it.ownFields(), ": "), ", "))
	text := fill.Replace(string(must(os.ReadFile("testdata/own-rule.yaml"))))
	writeFile(filepath.Join(s.config(it.holder).Rules, name+".yaml"), []byte(text))
}

func (s *simulation) parentsText(register item) string {
	text := "citizen_no,parent_no\n"
	for _, child := range children() {
		if f := s.families[child]; f.register == register {
			text += child.id + "," + f.parent.id + "\n"
		}
	}
	return text
}

type personalKey struct {
	private *gm.PrivateKey
	chain   []byte
}

// certifyPeople gives every second adult a key, and returns their CA's root. The others use the demo's login.
func (s *simulation) certifyPeople() []byte {
	const life = 365 * 24 * time.Hour
	signer := gm.NewSigner(gm.Emmansun(), must(gm.GenerateKey(rand.Reader)))
	ca, root, err := cert.NewCA("People", signer, s.Now(), 2*life)
	check(err)
	for two := range slices.Chunk(people(), 2) {
		key := must(gm.GenerateKey(rand.Reader))
		chain := must(ca.IssuePerson(cert.Person{ID: two[0].id, Key: key.Public()}, s.Now(), life))
		s.personalKeys[two[0]] = personalKey{key, chain}
	}
	revocations := must(ca.IssueRevocations(nil, 1, s.Now(), s.Now().Add(life)))
	writeFile(s.config(centre).PersonCRL, cert.EncodeRevocations(revocations))
	return root
}

func (s *simulation) hasKey(p person) bool { return s.personalKeys[p].private != nil }

// extendBaseline names the people's CA, their issuer and the registers of parents, and makes the requester a court.
func (s *simulation) extendBaseline(root []byte) {
	registers := "relationships:\n"
	for _, it := range parentRegisters() {
		registers += fmt.Sprintf("  - {kind: parent, holder: %s, item: %s, fields: [parent_no]}\n", it.holder, it.name)
	}
	s.startIssuer()
	issuers := fmt.Sprintf("issuers: [{code: city, zh: 市民通, en: City ID, issuer: %q, client_id: portal, claim: 'no'}]",
		s.issuer.url)
	text := must(rule.DecodeBundle(s.standing(centre).Rules.Baseline))[rule.BaselineFile]
	for pattern, replacement := range map[string]string{
		`relationships:\n( .*\n)+`: registers,
		`root: \w+`:                "root: " + hashOf(string(root)),
		`bases: \[`:                "courts: [" + requester + "]\nbases: [legal_claim, deceased, ",
		`demo_login: true`:         "demo_login: true, " + issuers,
	} {
		text = regexp.MustCompile(pattern).ReplaceAll(text, []byte(replacement))
	}
	s.setBaseline(text)
}

// answerChallenge gets a challenge from the routes under a path, and signs it with a person's key.
func (s *simulation) answerChallenge(portal *browser, path string, form map[string]any, signer person) *proof {
	var got struct {
		Data struct {
			Challenge string
			Expires   time.Time
		}
	}
	portal.postJSON(path+"/challenge", form).decode(&got)
	statement := portal.postJSON(path+"/statement", map[string]any{"challenge": got.Data.Challenge}).ok().body
	key := s.personalKeys[signer]
	return &proof{expires: got.Data.Expires.Unix(), credentials: map[string]any{"method": "key",
		"challenge": got.Data.Challenge, "certificates": string(cert.EncodePEM(key.chain)),
		"signature": must(gm.Emmansun().Sign(key.private, []byte(statement))).ASN1()}}
}

// A session stays open across steps.
type session struct {
	*browser
	opened time.Time
	acting bool
}

// sessionOf returns the session that a person keeps for a child or, without one, for themselves.
func (s *simulation) sessionOf(p pair) *session {
	maps.DeleteFunc(s.sessions, func(_ pair, open *session) bool { return s.Now().Sub(open.opened) > 25*time.Minute })
	if s.sessions[p] == nil {
		credentials := map[string]any{"method": "demo", "subject": p.actor.id}
		if s.hasKey(p.actor) {
			credentials = s.answerChallenge(s.browse(s.Portal), "/api/v1/login", map[string]any{}, p.actor).credentials
		}
		s.sessions[p] = &session{browser: s.citizen(credentials), opened: s.Now()}
	}
	return s.sessions[p]
}

func (s *simulation) portalOf(p person) *browser { return s.sessionOf(pair{actor: p}).browser }
