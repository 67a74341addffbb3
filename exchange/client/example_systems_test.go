package client_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/httpsig"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
)

// A system with an SM2 key signs each request, and needs no token.
func ExampleNewSigned() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	address, roots, _ := housingNode()
	private, err := gm.ParsePrivatePEM(systemKeyPEM())
	if err != nil {
		log.Panic(err)
	}
	c := client.NewSigned(address, roots, "housing", httpsig.NewKey(gm.Emmansun(), private))

	result, err := c.CallEndpoint(ctx, client.NewKey(), "housing", "marriage",
		exchange.EndpointCall{Subject: "990102199208250017", Operator: "op-0417", Case: "ZJ-2026-0801"})
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(result.Outcome)
	// Output: allowed
}

// With the addresses of both hosts, in either order, a call goes to the one that is active.
func ExampleClient_WithStandby() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	active, roots, token := housingNode()
	c := client.New(housingStandby(), roots, token).WithStandby(active)

	result, err := c.CallEndpoint(ctx, client.NewKey(), "housing", "marriage",
		exchange.EndpointCall{Subject: "990102199208250017", Operator: "op-0417", Case: "ZJ-2026-0802"})
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(result.Outcome)
	// Output: allowed
}
