// An integrator's program, which is compiled with the client that oapi-codegen generates for the sandbox's endpoints.
// Usage: caller URL SANDBOX < CALL
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"os"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(must(os.ReadFile(os.Args[2] + "/web-ca.pem")))
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}
	authorise := func(_ context.Context, r *http.Request) error {
		r.Header.Set("Authorization", "Bearer "+string(must(os.ReadFile(os.Args[2]+"/zhujian/token"))))
		return nil
	}
	client := must(NewClientWithResponses(os.Args[1], WithHTTPClient(&http.Client{Transport: transport}),
		WithRequestEditorFn(authorise)))

	var call MarriageCall
	must(call, json.NewDecoder(os.Stdin).Decode(&call))
	response := must(client.CallMarriageWithResponse(context.Background(), nil, call))
	result := response.JSON200
	switch {
	case result == nil:
		fmt.Printf("status %d: %s\n", response.StatusCode(), response.ApplicationproblemJSONDefault.Code)
	case result.Record == nil:
		fmt.Println(result.Outcome)
	case result.Record.SpouseName == nil:
		fmt.Printf("%s: no spouse\n", result.Outcome)
	default:
		fmt.Printf("%s: registered in %d, spouse %s\n", result.Outcome, result.Record.RegisteredOn.Year(),
			*result.Record.SpouseName)
	}
}
