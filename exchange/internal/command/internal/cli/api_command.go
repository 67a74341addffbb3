package cli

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
	"xinqiao/exchange/internal/command/internal/fileio"
)

// MaxBody limits a request body that is read from a file, in bytes.
const MaxBody = 1 << 20

// APICommand describes a command that sends one API request, built from its flags.
type APICommand struct {
	Use, Short, Long, Example string
	Method, Path              string // {id} in the path is the command's argument
	Fields                    []Field
	// Finish, if set, completes the request before it is sent. It may call the node.
	Finish       func(ctx context.Context, c *client.Client, form map[string]any) error
	FinishWithin time.Duration // bounds Finish, if it may take longer than a request
	Text         string        // the only field of the response to print for people; "" prints all
	// Keyed gives the command --idempotency-key, for a request that may have to be sent again long after.
	Keyed bool
	// Once turns off the retries, for a request whose error may last until a person acts.
	Once bool
	// Print, if set, replaces the default table.
	Print func(cmd *cobra.Command, response []byte) error
}

// Field binds a flag to a field of the request body, or to a query parameter of a GET.
type Field struct {
	flag      string
	Usage     string
	name      string // in the request; "notice.hash" is the hash in its notice
	read      Parser
	otherwise string // the default; "" omits the field
}

// NewField returns a field without a default value.
func NewField(flag, usage, name string, read Parser) Field {
	return Field{flag, usage, name, read, ""}
}

// Default returns the field with a default value.
func (f Field) Default(value string) Field {
	f.otherwise = value
	return f
}

// APICommands returns a command for each operation.
func APICommands(operations []APICommand) (commands []*cobra.Command) {
	for _, e := range operations {
		commands = append(commands, e.Command())
	}
	return commands
}

// Command returns the cobra command.
func (e APICommand) Command() *cobra.Command {
	var file, get, key string
	given := make([][]string, len(e.Fields))
	cmd := &cobra.Command{Use: e.Use, Short: e.Short, Long: e.Long, Example: e.Example,
		Args: ExactArgs(strings.Count(e.Path, "{id}"))}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		path := e.Path
		for _, id := range args {
			path = strings.Replace(path, "{id}", url.PathEscape(id), 1)
		}
		form, err := e.fill(cmd, file, given)
		if err != nil {
			return err
		}
		c, err := Client(cmd)
		if err != nil {
			return err
		}
		if e.Finish != nil {
			ctx, cancel := context.WithTimeout(cmd.Context(), max(ResponseTimeout, e.FinishWithin))
			defer cancel()
			if err := e.Finish(ctx, noticeClient(cmd, c), form); err != nil {
				return e.explain(cmd, err)
			}
		}
		var body []byte
		if e.Method == http.MethodGet {
			path += "?" + inAddress(form)
		} else if e.Method != http.MethodDelete {
			if body, err = json.Marshal(form); err != nil {
				return err
			}
		}
		answer, err := e.send(cmd, c, path, key, body)
		if err != nil {
			return e.explain(cmd, err)
		}
		if e.Text != "" && get == "" && !WantsJSON(cmd) {
			if answer, err = JSONField(answer, e.Text); err == nil {
				_, err = fmt.Fprintln(cmd.OutOrStdout(), strings.Join(lines(string(answer)), "\n"))
			}
			return err
		}
		if get != "" {
			if answer, err = JSONField(answer, get); err == nil {
				_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s\n", answer)
			}
			return err
		}
		if e.Print != nil {
			return e.Print(cmd, answer)
		}
		if !json.Valid(answer) { // a receipt to print
			return Show(cmd, map[string]string{"text": string(answer)},
				func(w io.Writer) { _, _ = w.Write(bytes.Map(SafeRune, answer)) })
		}
		return Show(cmd, json.RawMessage(answer), func(w io.Writer) { PrintFields(w, "", answer) })
	}
	APIFlags(cmd)
	cmd.Flags().StringVar(&get, "get", "", "print only this `field` of the response, such as id")
	if e.Keyed {
		cmd.Flags().StringVar(&key, "idempotency-key", "",
			"idempotency key of an earlier run, to send the same request again (default: generated)")
	}
	for i, m := range e.Fields {
		cmd.Flags().StringArrayVar(&given[i], m.flag, nil, m.Usage)
		if m.otherwise != "" {
			cmd.Flag(m.flag).DefValue = m.otherwise
		}
		if m.flag == SubjectFlag {
			cmd.Flags().Bool(OrganisationFlag, false,
				"the subject is an organisation, identified by its unified social credit code")
		}
	}
	if e.Method != http.MethodGet && len(e.Fields) > 0 {
		cmd.Flags().StringVar(&file, "form", "",
			"JSON `file` with additional request fields (GET /api/v1/openapi.yaml)")
	}
	return cmd
}

// send generates a key unless it is given one.
func (e APICommand) send(cmd *cobra.Command, c *client.Client, path, key string, body []byte) ([]byte, error) {
	if key == "" {
		key = client.NewKey()
		if e.Keyed {
			Notef(cmd, "to send it again, as after a restore: --idempotency-key %s\n", key)
		}
	}
	if e.Once {
		c = c.Once()
	}
	answer, _, err := Send(cmd, c, e.Method, path, key, body)
	return answer, err
}

// fill makes the request of a file, where there is one, and of the flags.
func (e APICommand) fill(cmd *cobra.Command, file string, given [][]string) (map[string]any, error) {
	form := map[string]any{}
	if file != "" {
		b, err := fileio.ReadText(cmd, file, MaxBody)
		if err != nil {
			return nil, err
		}
		d := json.NewDecoder(bytes.NewReader(b))
		d.UseNumber()
		if err := d.Decode(&form); err != nil {
			return nil, exchange.Errorf("%s: %w", file, err)
		}
	}
	for i, m := range e.Fields {
		said := given[i]
		if len(said) == 0 && m.otherwise != "" && form[m.name] == nil {
			said = []string{m.otherwise}
		}
		if len(said) == 0 {
			continue
		}
		value, err := m.read(cmd, said)
		if err != nil {
			return nil, Usagef(cmd, "--%s: %w", m.flag, err)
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
func (e APICommand) explain(cmd *cobra.Command, err error) error {
	refused := exchange.AsError(err)
	for _, m := range e.Fields {
		if at := "/" + strings.ReplaceAll(m.name, ".", "/"); refused.Pointer != "" && strings.HasPrefix(refused.Pointer+"/", at+"/") {
			if cmd.Flags().Changed("form") && !cmd.Flags().Changed(m.flag) {
				return Hintf(err, "check %s in the file of --form", refused.Pointer)
			}
			return Hintf(err, "check the value of --%s", m.flag)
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

// Parser converts the values given for a flag to the value of a request field.
type Parser func(cmd *cobra.Command, said []string) (any, error)

// Flags that identify the subject of a request.
const (
	SubjectFlag      = "subject-file"
	OrganisationFlag = "organisation"
)
