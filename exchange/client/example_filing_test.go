package client_test

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"time"

	"xinqiao/exchange/client"
)

// A certificate proves a response to somebody who has no node. File it unchanged.
func ExampleClient_ResponseCertificate() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	c := client.New(housingNode())
	answer, err := c.Ask(ctx, client.NewKey(), marriageRequest("ZJ-2026-0601"))
	if err != nil {
		log.Panic(err)
	}

	certificate, err := c.ResponseCertificate(ctx, answer.ID, "zh")
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(http.DetectContentType(certificate))
	// Output: text/html; charset=utf-8
}

// One certificate proves all materials of a case. Download it before you close the case.
func ExampleClient_CaseCertificate() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	c := client.New(housingNode())
	id := openCase("ZJ-2026-0602")

	certificate, err := c.CaseCertificate(ctx, id, "zh")
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(http.DetectContentType(certificate))
	// Output: text/html; charset=utf-8
}
