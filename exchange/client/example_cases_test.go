package client_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/client"
)

// Two calls get the materials of an application: one returns the consent sheets, and one submits them signed.
func Example() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	c := client.New(housingNode()) // its address, the roots of its certificate, and the system's token

	draft, err := c.PlanCase(ctx, housingPlan("ZJ-2026-0001"))
	if err != nil {
		log.Panic(err)
	}
	for _, p := range draft.Parties {
		fmt.Println("sheet for:", p.Party)
	}
	submitted, err := c.SubmitCase(ctx, signOnPaper(draft))
	if err != nil {
		log.Panic(err)
	}
	fmt.Println("ready:", submitted.Ready)
	// Output:
	// sheet for: applicant
	// sheet for: spouse
	// ready: true
}

// The applicant signs her sheet with her own key, and her spouse signs his on paper.
func ExampleClient_SubmitCase_ownKey() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	c := client.New(housingNode())
	draft, err := c.PlanCase(ctx, housingPlan("ZJ-2026-0301"))
	if err != nil {
		log.Panic(err)
	}

	sheet := draft.Parties[0].Sheet
	if err := sheet.Verify(gm.Emmansun()); err != nil { // the signature will cover the text that she reads
		log.Panic(err)
	}
	agreed := sheet.Numbers() // she ticks every line
	certificate, signature := signOnApplicantsPhone(sheet.ToSign(agreed))

	application := signOnPaper(draft)
	application.Sheets[0] = cases.SignedSheet{Party: "applicant", Root: sheet.Root, Agreed: agreed,
		Channel: "subject_key", Certificate: certificate, Signature: signature}
	submitted, err := c.SubmitCase(ctx, application)
	if err != nil {
		log.Panic(err)
	}
	fmt.Println("ready:", submitted.Ready)
	// Output: ready: true
}

// If a holder's rule demands an officer's signature, one signature covers all requests of the application.
func ExampleSignBatch() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	c := client.New(housingNode())
	draft, err := c.PlanCase(ctx, housingPlan("ZJ-2026-0302"))
	if err != nil {
		log.Panic(err)
	}

	application := signOnPaper(draft)
	if batch, ok := draft.Batch(cases.ForApplication, ""); ok {
		officer := application.Operator // show them batch.Requests first
		signature, err := client.SignBatch(batch, application.Staff, officer, officerKey(officer), time.Now())
		if err != nil {
			log.Panic(err)
		}
		application.Signatures = append(application.Signatures, signature)
		fmt.Println("signed by", signature.By)
	}
	submitted, err := c.SubmitCase(ctx, application)
	if err != nil {
		log.Panic(err)
	}
	fmt.Println("ready:", submitted.Ready)
	// Output:
	// signed by op-0417
	// ready: true
}

// A decision closes the case. Its materials cannot be read afterwards.
func ExampleClient_DecideCase() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	c := client.New(housingNode())
	id := openCase("ZJ-2026-0303")

	decided, err := c.DecideCase(ctx, id, cases.Closing{Operator: "op-0417", Result: cases.Approved})
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(decided.State, decided.Decision.Result)
	// Output: closed approved
}

// housingPlan returns a couple's application for public rental housing.
func housingPlan(number exchange.Case) cases.Plan {
	return cases.Plan{Matter: "000725001000", Case: number,
		Parties: []cases.Person{
			{Role: "applicant", Name: "陈𬱖", Subject: exchange.PersonOf("990102199403120023")},
			{Role: "spouse", Name: "李浩然", Subject: exchange.PersonOf("990102199208250017")},
		},
		Materials: []cases.Material{ // the housing department has these itself
			{Ref: cases.Ref{Party: "applicant", Need: "homes"}},
			{Ref: cases.Ref{Party: "spouse", Need: "homes"}},
		}}
}

// signOnPaper returns the application in which everybody has ticked every line, in front of two officers.
func signOnPaper(draft cases.Case) cases.Application {
	application := cases.Application{Plan: draft.ID, Operator: "op-0417"}
	officers := []exchange.Operator{"op-0417", "op-0502"}
	for _, p := range draft.Parties {
		application.Sheets = append(application.Sheets, cases.SignedSheet{Party: p.Party, Root: p.Sheet.Root,
			Agreed: p.Sheet.Numbers(), Channel: "window", Officers: officers, Evidence: hashesOfScans()})
		if p.NameCheck.State == cases.NameUnchecked { // the officers have compared the name with the identity card
			application.Names = append(application.Names, cases.NameConfirmation{Party: p.Party,
				Reason: cases.NotCompared, Officers: officers, Number: p.Subject.ID})
		}
	}
	return application
}
