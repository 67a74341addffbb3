package citizen

import (
	"context"
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/command/internal/apiform"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
)

func confirmNameField() cli.Field {
	return cli.NewField("confirm-name",
		"a name that two officers saw on the document, as `PARTY=REASON:OFFICER,OFFICER`; repeatable",
		"names", apiform.Each(parseNameConfirmation))
}

func numberField() cli.Field {
	return cli.NewField("number-file",
		"the number that the second officer typed from the document, as `PARTY=FILE` or PARTY=-; repeatable",
		"numbers", readNumbers)
}

func parseNameConfirmation(text string) (cases.NameConfirmation, error) {
	party, rest, _ := strings.Cut(text, "=")
	reason, officers, _ := strings.Cut(rest, ":")
	first, second, ok := strings.Cut(officers, ",")
	if !ok {
		return cases.NameConfirmation{}, errors.New(
			"want PARTY=REASON:OFFICER,OFFICER; the reason is not-compared, rare-character, changed-name or quota")
	}
	return cases.NameConfirmation{Party: party, Reason: cases.NameReason(reason),
		Officers: []exchange.Operator{exchange.Operator(first), exchange.Operator(second)}}, nil
}

// readNumbers returns the numbers of --number-file by party.
func readNumbers(cmd *cobra.Command, values []string) (any, error) {
	numbers := map[string]string{}
	for _, text := range values {
		party, file, ok := strings.Cut(text, "=")
		if !ok {
			return nil, errors.New("want a party, an equals sign and a file, such as applicant=number.txt")
		}
		number, err := fileio.ReadSubject(cmd, file)
		if err != nil {
			return nil, err
		}
		numbers[party] = number
	}
	return numbers, nil
}

// addNumbers gives each confirmation of --confirm-name its number.
func addNumbers(_ context.Context, _ *client.Client, form map[string]any) error {
	names, _ := form["names"].([]cases.NameConfirmation)
	numbers, _ := form["numbers"].(map[string]string)
	delete(form, "numbers")
	unpaired := exchange.Errorf("give --confirm-name and --number-file together, for the same parties")
	if len(names) != len(numbers) {
		return unpaired
	}
	for i := range names {
		number, given := numbers[names[i].Party]
		if !given {
			return unpaired
		}
		names[i].Number = number
	}
	return nil
}
