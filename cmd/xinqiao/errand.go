package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
)

// errand is one operation of the exchange API as a command of its own: what an officer at a counter
// does every day, in flags in place of JSON.
type errand struct {
	use, short, long, example string
	method, path              string // {id} in the path is the command's argument
	form                      []blank
	// finish completes the request, where that takes the node.
	finish func(ctx context.Context, c *client.Client, form map[string]any) error
	text   string // the member that people read alone; "" is all of them
	// print replaces the default table.
	print func(cmd *cobra.Command, response []byte) error

	finishWithin time.Duration // bounds finish, if it may take longer than a request
}

// blank is one member of a request, or of the address of a GET, and the flag that says it.
type blank struct {
	flag, about string
	name        string // in the request; "notice.hash" is the hash in its notice
	read        reading
	otherwise   string // what it is when nobody says it; "" leaves it out
}

// newField returns a field without a default value.
func newField(flag, usage, name string, read reading) blank {
	return blank{flag, usage, name, read, ""}
}

// withDefault returns the field with a default value.
func (f blank) withDefault(value string) blank {
	f.otherwise = value
	return f
}

// apiCommands returns a command for each operation.
func apiCommands(operations []errand) (commands []*cobra.Command) {
	for _, e := range operations {
		commands = append(commands, e.command())
	}
	return commands
}

// command makes the command.
func (e errand) command() *cobra.Command {
	var file, get string
	given := make([][]string, len(e.form))
	cmd := &cobra.Command{Use: e.use, Short: e.short, Long: e.long, Example: e.example,
		Args: cobra.ExactArgs(strings.Count(e.path, "{id}"))}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		path := e.path
		for _, id := range args {
			path = strings.Replace(path, "{id}", url.PathEscape(id), 1)
		}
		form, err := e.fill(cmd, file, given)
		if err != nil {
			return err
		}
		c, err := apiClient(cmd)
		if err != nil {
			return err
		}
		if e.finish != nil {
			ctx, cancel := context.WithTimeout(cmd.Context(), max(answerWithin, e.finishWithin))
			defer cancel()
			if err := e.finish(ctx, c, form); err != nil {
				return e.explain(err)
			}
		}
		var body []byte
		if e.method == http.MethodGet {
			path += "?" + inAddress(form)
		} else if e.method != http.MethodDelete {
			if body, err = json.Marshal(form); err != nil {
				return err
			}
		}
		answer, _, err := sendRequest(cmd, c, e.method, path, client.NewKey(), body)
		if err != nil {
			return e.explain(err)
		}
		if e.text != "" && get == "" && !forScript(cmd) {
			if answer, err = member(answer, e.text); err == nil {
				_, err = fmt.Fprintln(cmd.OutOrStdout(), strings.Join(lines(string(answer)), "\n"))
			}
			return err
		}
		if get != "" {
			if answer, err = member(answer, get); err == nil {
				_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s\n", answer)
			}
			return err
		}
		if e.print != nil {
			return e.print(cmd, answer)
		}
		if !json.Valid(answer) { // a receipt to print
			return show(cmd, map[string]string{"text": string(answer)}, func(w io.Writer) { _, _ = w.Write(bytes.Map(quiet, answer)) })
		}
		return show(cmd, json.RawMessage(answer), func(w io.Writer) { printAnswer(w, "", answer) })
	}
	apiFlags(cmd)
	cmd.Flags().StringVar(&get, "get", "", "print only this `field` of the response, such as id")
	for i, m := range e.form {
		cmd.Flags().StringArrayVar(&given[i], m.flag, nil, m.about)
		if m.otherwise != "" {
			cmd.Flag(m.flag).DefValue = m.otherwise
		}
		if m.flag == subjectFlag {
			cmd.Flags().Bool(organisationFlag, false,
				"the subject is an organisation, identified by its unified social credit code")
		}
	}
	if e.method != http.MethodGet && len(e.form) > 0 {
		cmd.Flags().StringVar(&file, "form", "",
			"JSON `file` with additional request fields (GET /api/v1/openapi.yaml)")
	}
	return cmd
}

// fill makes the request of a file, where there is one, and of the flags.
func (e errand) fill(cmd *cobra.Command, file string, given [][]string) (map[string]any, error) {
	form := map[string]any{}
	if file != "" {
		b, err := readText(cmd, file, maxCall)
		if err != nil {
			return nil, err
		}
		d := json.NewDecoder(bytes.NewReader(b))
		d.UseNumber()
		if err := d.Decode(&form); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
	}
	for i, m := range e.form {
		said := given[i]
		if _, there := form[m.name]; len(said) == 0 && m.otherwise != "" && !there {
			said = []string{m.otherwise}
		}
		if len(said) == 0 {
			continue
		}
		value, err := m.read(cmd, said)
		if err != nil {
			return nil, usageError(cmd, fmt.Errorf("--%s: %w", m.flag, err))
		}
		place, names := form, strings.Split(m.name, ".")
		for _, name := range names[:len(names)-1] {
			under, ok := place[name].(map[string]any)
			if !ok {
				under = map[string]any{}
				place[name] = under
			}
			place = under
		}
		place[names[len(names)-1]] = value
	}
	return form, nil
}

// explain names the flag of a member that the node does not take.
func (e errand) explain(err error) error {
	refused := exchange.AsError(err)
	for _, m := range e.form {
		if at := "/" + strings.ReplaceAll(m.name, ".", "/"); refused.Pointer != "" && strings.HasPrefix(refused.Pointer+"/", at+"/") {
			return &hintError{err, "check the value of --" + m.flag}
		}
	}
	return err
}

func inAddress(form map[string]any) string {
	q := url.Values{}
	for name, value := range form {
		q.Set(name, fmt.Sprint(value))
	}
	return q.Encode()
}

// lines are those of a text for people, in which nothing speaks to their terminal.
func lines(text string) []string {
	list := strings.Split(text, "\n")
	for i := range list {
		list[i] = visible(list[i])
	}
	return list
}

// printAnswer prints what a node has answered, a member a line, in its order.
func printAnswer(w io.Writer, name string, value json.RawMessage) {
	d := json.NewDecoder(bytes.NewReader(value))
	d.UseNumber()
	first, err := d.Token()
	if err != nil {
		return // it was valid before
	}
	if _, list := first.(json.Delim); !list {
		text := fmt.Sprint(first)
		if t, err := time.Parse(time.RFC3339, text); err == nil {
			text = t.Local().Format(time.RFC3339Nano)
		}
		fmt.Fprintf(w, "%s\t%s\n", visible(name), strings.Join(lines(text), "\n\t"))
		return
	}
	for d.More() {
		under := name
		if first == json.Delim('{') {
			key, err := d.Token()
			if err != nil {
				return
			}
			under = strings.TrimPrefix(name+"."+fmt.Sprint(key), ".")
		}
		var v json.RawMessage
		if err := d.Decode(&v); err != nil {
			return
		}
		printAnswer(w, under, v)
	}
}
