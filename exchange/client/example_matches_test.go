package client_test

import (
	"context"
	"fmt"
	"log"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/matches"
)

// The housing department checks its tenants against the register of deaths, and then confirms each hit.
func ExampleClient_PrepareMatch() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	c := client.New(housingNode())
	shareRegisterOfDeaths()

	roll := strings.NewReader("身份证号,姓名\n990105194309300016,欧阳德顺\n990102199208250017,李浩然\n")
	form := matches.Form{Holder: "minzheng", Item: "civil/deaths-match", Purpose: "housing-eligibility",
		Matter: "000725001000", Case: "ZJ-2026-0701", Operator: "op-0417", Supervisor: "op-0601",
		Statutes: []exchange.Statute{{Act: "政务数据共享条例", Article: "第二十条", Duty: "核验保障资格"}},
		NotAfter: time.Now().AddDate(0, 0, 10)}
	m, err := c.PrepareMatch(ctx, client.NewKey(), form, roll)
	if err != nil {
		log.Panic(err)
	}

	// The match starts when both officers have signed.
	for _, officer := range []exchange.Operator{form.Operator, form.Supervisor} {
		signature, err := client.MatchSignature(m, officer, officerKey(officer), time.Now())
		if err != nil {
			log.Panic(err)
		}
		if _, err := c.SignMatch(ctx, m.ID, signature); err != nil {
			log.Panic(err)
		}
	}
	m, err = c.WaitMatch(ctx, m.ID, nil)
	if err != nil || m.State != matches.Done {
		log.Panic(err, m.Problem)
	}
	err = c.MatchReport(ctx, m.ID, matches.Hits, func(row []string) error {
		fmt.Println(row)
		return nil
	})
	if err != nil {
		log.Panic(err)
	}

	// Verify each hit before you stop anyone's benefit. The node sends one ordinary request for each.
	_, err = c.ConfirmMatch(ctx, m.ID, matches.ConfirmForm{Item: "civil/death-entry",
		Fields: []exchange.View{{Field: "name", Mode: exchange.Value}}})
	if err != nil {
		log.Panic(err)
	}
	m, err = c.WaitMatch(ctx, m.ID, nil)
	if err != nil {
		log.Panic(err)
	}
	fmt.Println("confirmed:", m.Confirmation.Allowed)
	// Output:
	// [id name result line]
	// [990105194309300016 欧阳德顺 found 2]
	// confirmed: 1
}
