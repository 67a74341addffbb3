package loads

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"unicode"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

func TestWhichContractIsHeld(t *testing.T) {
	// In a script, a digit starts the host with that contract. An upgrade brings records without a known contract.
	for script, want := range map[string]bool{
		"1 2 1":             true,
		"1 2 3":             false,
		"1 2 3 1":           true,
		"1 2 1 2":           false,
		"1 2 1 confirm 1":   false,
		"1 2 3 1 confirm 2": true,
		"1 2 1 confirm 1 2": true,
		"1 2 1 confirm backup 1 2 confirm 2 restore 1": true,
		"1 backup 2 restore 1":                         true,
		"1 backup 2 restore 1 1":                       true,
		"1 backup 2 restore 3":                         true,
		"1 backup 2 restore 2":                         false,
		"1 backup 2 restore 1 2":                       false,
		"1 backup 2 restore 2 1":                       true,
		"1 backup 2 restore backup restore 1":          true,
		"1 backup 2 rollback 1":                        true,
		"1 backup restore 1":                           false,
		"1 backup restore 2":                           false,
		"1 backup 2 1 confirm 1 restore 1":             false,
		"1 2 backup restore 1":                         true,
		"backup 2 restore 1":                           true,
		"1 upgrade 2":                                  false,
		"1 2 upgrade 1":                                true,
	} {
		for _, source := range []string{"database", "export", "new export"} {
			t.Run(script+"/"+source, func(t *testing.T) {
				m := newDepartment(t).newMachine()
				if source != "database" {
					m.deliver("rows")
				}
				err := m.follow(script, source == "new export")
				entries := len(m.leaves)
				held, unread := m.recorder.IsHeld(t.Context(), item, m.contract)
				if held != want || unread != nil || (err != nil) != want || (m.recorder.Hold(item) != nil) != want {
					t.Fatalf("held: %t, %v, %v", held, unread, err)
				}
				if !want {
					return
				}
				_, confirmErr := m.recorder.Confirm(t.Context(), item, 0, "", "owner")
				acceptErr := m.recorder.Accept(t.Context(), item, 0, "owner")
				if acceptErr == nil || confirmErr == nil || len(m.leaves) != entries {
					t.Error("accepting the data has ended the hold")
				}
				check(t, m.recorder.ConfirmContract(t.Context(), item, m.contract))
				check(t, m.follow(script[len(script)-1:], false))
			})
		}
	}
}

// Provisions reads the contract's digest as letters, each a setting. The capitals are limits.
func (m *machine) Provisions(_ exchange.Item, contract gm.Digest) (p Provisions, configured bool) {
	for _, letter := range contract {
		if unicode.IsLetter(rune(letter)) {
			p.All = append(p.All, string(letter))
		}
		if unicode.IsUpper(rune(letter)) {
			p.Limits = append(p.Limits, string(letter))
		}
	}
	return p, true
}

func TestOlderContractThatIsEditedAgain(t *testing.T) {
	for script, want := range map[string]string{
		"ab a abc": "b", "ab a ac abd": "b", "ab a ac": "", "a ab ac": "", "ab a abc confirm abc abcd": "",
		"a aL ab": "L", "a aL aLb ac": "L", "aL ab": "", "a aL aLb": "", "ab aL abc": "L b", "ab a abc a": "",
	} {
		m := newDepartment(t).newMachine()
		err := m.follow(script, false)
		settings, unread := m.recorder.BringsBack(item, m.contract)
		check(t, unread)
		if got := strings.Join(settings, " "); got != want || (err != nil) != (want != "") {
			t.Errorf("%s: it brings back %q, and recording gives %v", script, got, err)
		}
		if want != "" && !strings.Contains(fmt.Sprint(err), "undoes a change of "+strings.Join(settings, ", ")) {
			t.Errorf("%s: %v", script, err)
		}
	}
}

// follow returns the result of recording the last contract of a script.
func (m *machine) follow(script string, deliver bool) (err error) {
	var backup map[string][]byte
	for step := range strings.FieldsSeq(script) {
		switch step {
		case "backup":
			backup = maps.Clone(m.stored)
		case "restore":
			m.restoredAt++
			m.stored = maps.Clone(backup)
		case "rollback": // that the node does not notice otherwise
			m.stored = maps.Clone(backup)
		case "confirm":
			check(m.t, m.recorder.ConfirmContract(m.t.Context(), item, m.contract))
		case "upgrade":
			clear(m.stored)
		default:
			m.contract = gm.Digest{}
			copy(m.contract[:], step)
			m.activate()
			if deliver {
				m.deliver(m.tick().String())
			}
			err = m.recorder.Record(m.t.Context(), item)
		}
	}
	return err
}
