package client_test

import (
	"context"
	"fmt"
	"log"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
)

// A single request needs a legal basis. A denial is a response, not an error.
func ExampleClient_Ask() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	c := client.New(housingNode())

	view := exchange.View{Field: "marital_status", Mode: exchange.Value}
	q := exchange.Question{Holder: "minzheng", Item: "civil/marriage-record", Views: []exchange.View{view},
		Subject: exchange.Subject{Kind: exchange.Person, ID: "990102199208250017"},
		Purpose: "housing-eligibility", Matter: "000725001000", Case: "ZJ-2026-0002", Operator: "op-0417"}
	covered := exchange.Covered{Provider: q.Holder, Subject: q.Subject, Matter: q.Matter, Case: q.Case,
		Purposes: []exchange.Purpose{q.Purpose}, Views: []exchange.ItemView{{Item: q.Item, View: view}},
		NotAfter: time.Now().Add(24 * time.Hour), MaxReads: 3}
	notice, _, err := c.Notice(ctx, covered, "consent") // the person signs the text that this returns
	if err != nil {
		log.Panic(err)
	}
	scanHash := strings.Repeat("a5", 32) // SM3 of the signed paper's scan
	consent, err := c.Register(ctx, client.NewKey(), exchange.ConsentForm{Covered: covered, Notice: notice,
		Channel: "window", Officers: []exchange.Operator{"op-0417", "op-0502"}, Evidence: []string{scanHash}})
	if err != nil {
		log.Panic(err)
	}

	q.Authority = consent.ID
	answer, err := c.Ask(ctx, client.NewKey(), q) // store the key, to resume after a crash
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(answer.Outcome, answer.Fields[0].Value)

	if _, err := c.Withdraw(ctx, consent.ID, q.Operator, "subject-request"); err != nil {
		log.Panic(err)
	}
	answer, err = c.Ask(ctx, client.NewKey(), q)
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(answer.Outcome, answer.Reasons[0].Code)
	// Output:
	// allowed 已婚
	// denied XQ-DENY-WITHDRAWN
}

// The search takes everyday words.
func ExampleClient_Catalogue() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	c := client.New(housingNode())

	items, err := c.Catalogue(ctx, "民政局 低保")
	if err != nil {
		log.Panic(err)
	}
	for _, item := range items {
		fmt.Println(item.Holder, item.Item, item.Title)
	}
	// Output: minzheng civil/assistance-certificate 最低生活保障证
}

// An error has a kind and a stable code.
func ExampleClient_Answer() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	c := client.New(housingNode())

	_, err := c.Answer(ctx, "01a2ad1258c17d80b862012880daeb22")
	if exchange.Is(err, exchange.NotFound) {
		fmt.Println(exchange.AsError(err).Code)
	}
	// Output: XQ-REQ-NOT-FOUND
}

// A receipt proves that the ledger records an access. Checking it takes no trust in the node.
func ExampleClient_Verify() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	c := client.New(housingNode())
	members := memberKeys() // from the sharing authority, never from a node

	result, err := c.CallEndpoint(ctx, client.NewKey(), "housing", "marriage",
		exchange.EndpointCall{Subject: "990102199208250017", Operator: "op-0417", Case: "ZJ-2026-0003"})
	if err != nil {
		log.Panic(err)
	}
	if err := c.Verify(ctx, result.Receipt, members); err != nil {
		log.Panic(err)
	}
	fmt.Println("recorded by", result.Receipt.Author)
	// Output: recorded by minzheng
}
