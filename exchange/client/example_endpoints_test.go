package client_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
)

// An endpoint is a request that your node has prepared. A call adds the person, the officer and the case number.
func ExampleClient_CallEndpoint() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	c := client.New(housingNode()) // its address, the roots of its certificate, and the system's token

	key := client.NewKey() // store it with the case: a retry with the same key is not another access
	result, err := c.CallEndpoint(ctx, key, "housing", "marriage",
		exchange.EndpointCall{Subject: "990102199208250017", Operator: "op-0417", Case: "ZJ-2026-0101"})
	if err != nil {
		log.Panic(err) // never treat an error as "no record"
	}
	switch result.Outcome {
	case exchange.Allowed:
		fmt.Println(result.Record["marital_status"])
	case exchange.NoRecord:
		fmt.Println("no record")
	case exchange.Refused:
		fmt.Println("denied:", result.Reasons[0].Code)
	}
	// Output: 已婚
}
