package client_test

import (
	"bytes"
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
)

// To issue a licence with a file, upload the file first. The licence then has the returned value in the file's field.
func ExampleClient_SendFile() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	c := client.New(civilAffairsNode())
	const item = "civil/assistance-certificate"
	person := exchange.PersonOf("990105194309300016")
	document, err := os.ReadFile("testdata/certificate.pdf")
	if err != nil {
		log.Panic(err)
	}

	scan, err := c.SendFile(ctx, person, item, bytes.NewReader(document), int64(len(document)))
	if err != nil {
		log.Panic(err)
	}
	licence, err := c.IssueLicence(ctx, exchange.LicenceForm{Item: item, Subject: person,
		Type: "11990100MB1A000221001", Serial: "1",
		Fields: []exchange.LicenceField{
			{Field: "name", Value: "欧阳德顺"},
			{Field: "household_size", Value: "2"},
			{Field: "monthly_amount", Value: "1450"},
			{Field: "scan", Value: scan},
		}})
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(licence.State)
	// Output: valid
}
