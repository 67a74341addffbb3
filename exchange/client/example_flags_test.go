package client_test

import (
	"context"
	"fmt"
	"log"
	"strings"
	"time"

	"xinqiao/exchange/client"
)

// A supervisor approves a request beforehand by signing it. The ledger records who has signed.
func ExampleSignQuestion() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	c := client.New(housingNode())
	checkpoint, err := c.Checkpoint(ctx)
	if err != nil {
		log.Panic(err)
	}
	origin, _, _ := strings.Cut(checkpoint, "\n") // the name of the ledger

	q := marriageRequest("ZJ-2026-0201")
	q.Supervisor = "op-0601"
	// Sign last: the signature covers the whole request.
	q, err = client.SignQuestion(q, origin, "zhujian", q.Supervisor, officerKey(q.Supervisor), time.Now())
	if err != nil {
		log.Panic(err)
	}
	answer, err := c.Ask(ctx, client.NewKey(), q)
	if err != nil {
		log.Panic(err)
	}
	entry, err := c.Row(ctx, answer.Receipt.Index)
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(answer.Outcome, "and signed by", entry.Signed)
	// Output: allowed and signed by [op-0601]
}
