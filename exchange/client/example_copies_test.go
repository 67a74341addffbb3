package client_test

import (
	"archive/zip"
	"bytes"
	"context"
	"fmt"
	"log"
	"time"

	"xinqiao/exchange/client"
)

// A readable copy is a ZIP archive. Beside the original, it has the document with a visible annotation.
func ExampleClient_ReadableFile() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	c := client.New(housingNode())
	answer := responseWithScan("ZJ-2026-0401") // its field "scan" is a PDF file

	var download bytes.Buffer
	size, err := c.ReadableFile(ctx, answer.ID, "scan", &download)
	if err != nil {
		log.Panic(err)
	}
	archive, err := zip.NewReader(bytes.NewReader(download.Bytes()), size)
	if err != nil {
		log.Panic(err)
	}
	document, err := archive.Open("readable.pdf")
	if err != nil {
		log.Panic(err)
	}
	defer document.Close()
	info, err := document.Stat()
	if err != nil {
		log.Panic(err)
	}
	fmt.Println("show the officer", info.Name())
	// Output: show the officer readable.pdf
}
