package client_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
)

// A system that polls reads pages of events until there are no more.
func ExampleClient_Events() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	c := client.New(housingNode())
	consent := withdrawConsent("ZJ-2026-0501")

	cursor := "" // the beginning of the journal
	for {
		page, err := c.Events(ctx, exchange.Page{Cursor: cursor})
		if err != nil {
			log.Panic(err)
		}
		for _, e := range page.Events {
			if e.Ref == consent {
				fmt.Println(e.Type)
			}
		}
		cursor = page.Next // store it, and begin there the next time
		if !page.More {
			break
		}
	}
	// Output: authority.withdrawn
}

// A stream delivers each event as it happens, and reconnects by itself.
func ExampleClient_Stream() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	c := client.New(housingNode())
	consent := withdrawConsent("ZJ-2026-0502")

	errDone := errors.New("done")
	_, err := c.Stream(ctx, "", func(e exchange.Event) error {
		if e.Ref != consent {
			return nil
		}
		fmt.Println(e.Type)
		return errDone // a real system stores e.Cursor, and returns nil to get the next event
	})
	if !errors.Is(err, errDone) {
		log.Panic(err)
	}
	// Output: authority.withdrawn
}

// The receiver of a webhook verifies each request before it uses the event.
func ExampleVerifyWebhook() {
	secret := webhookSecret() // a line of the webhook's secret_file
	queue := make(chan exchange.Event, 100)
	stop := serveWebhook(func(w http.ResponseWriter, r *http.Request) {
		e, err := client.VerifyWebhook(secret, r)
		if err != nil {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		queue <- e // an event can arrive twice, with the same e.ID
		w.WriteHeader(http.StatusNoContent)
	})
	defer stop()

	consent := withdrawConsent("ZJ-2026-0503")
	for {
		select {
		case e := <-queue:
			if e.Ref == consent {
				fmt.Println(e.Type)
				return
			}
		case <-time.After(2 * time.Minute):
			log.Panic("no event has arrived")
		}
	}
	// Output: authority.withdrawn
}
