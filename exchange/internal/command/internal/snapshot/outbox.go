package snapshot

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/core/governance"
)

// ReadOutbox reads a file with one or more signed changes.
func ReadOutbox(path string) (governance.Outbox, error) {
	box, err := fileio.ParseFile(path, readOutboxFile, governance.ReadOutbox)
	if errors.Is(err, governance.ErrOrder) {
		err = exchange.Errorf("%s is not a change signed by the sharing authority: "+
			"the file is of another kind, or damaged", path)
	}
	return box, err
}

func readOutboxFile(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, governance.MaxOutbox)) // a longer one fails to parse
}

// Unsubmitted returns what the file at path holds that has not taken effect by the snapshot. Only if that is nothing
// may the file be replaced.
func Unsubmitted(path string, s governance.Snapshot) (governance.Outbox, error) {
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) || err == nil && (info.Size() == 0 || !info.Mode().IsRegular()) {
		return governance.Outbox{}, nil
	}
	box, err := fileio.ParseFile(path, readOutboxFile, governance.ReadOutbox)
	if err == nil {
		box, err = s.Unsubmitted(box)
	}
	if errors.Is(err, governance.ErrOrder) || errors.Is(err, governance.ErrOtherLedger) {
		err = cli.Hint(exchange.Errorf("%s exists, and is not a signed change of this ledger", path),
			"choose another file name")
	}
	return box, err
}

// CheckReplaceable refuses to replace a signed change that has not been submitted.
func CheckReplaceable(path string, s governance.Snapshot) error {
	box, err := Unsubmitted(path, s)
	if err != nil || len(box.Orders)+len(box.Replies) == 0 {
		return err
	}
	return cli.Hint(exchange.Errorf("%s has a signed change that this snapshot does not show as submitted", path),
		"add to that file with --append; or submit it and fetch a new snapshot; or delete it if it was a mistake")
}

// After returns the snapshot as it will be once the file at path has been submitted.
func After(path string, s governance.Snapshot) (governance.Snapshot, error) {
	box, err := Unsubmitted(path, s)
	if err != nil {
		return s, err
	}
	for _, order := range box.Orders {
		s, err = s.After(gm.Emmansun(), order)
		if err != nil {
			return s, cli.Hint(exchange.Errorf("%s: %w", path, err),
				"submit that file and fetch a new snapshot; or delete the file if the node refuses it")
		}
	}
	return s, nil
}

// ForOutput prepares a snapshot for a command that writes the authority's change to --out. With --append, the change
// follows those in that file. For any other command, it returns the snapshot as it is.
func ForOutput(cmd *cobra.Command, s governance.Snapshot) (governance.Snapshot, error) {
	out := cli.Flag(cmd, "out")
	switch {
	case cmd.Flag("append") == nil || out == "":
		return s, nil
	case cli.Flag(cmd, "append") == "true":
		return After(out, s)
	}
	return s, CheckReplaceable(out, s)
}

// WriteOutbox writes the changes that are ahead of the snapshot, the replies that the file still has to deliver, and
// further replies.
func WriteOutbox(cmd *cobra.Command, path string, s governance.Snapshot, replies ...governance.RenewalReply) error {
	box, err := Unsubmitted(path, s)
	if err != nil {
		return err
	}
	box.Orders = s.Ahead()
	box.Replies = append(box.Replies, replies...)
	file, err := box.Encode()
	if err != nil {
		return err
	}
	// A file such as order.xq holds a single change as it is signed, which xinqiao join and older programs read too.
	if len(box.Orders) == 1 && len(box.Replies) == 0 && !strings.EqualFold(filepath.Ext(path), ".json") {
		file = box.Orders[0]
	}
	return fileio.WriteOutput(cmd, path, 0o600, func(w io.Writer) error {
		_, err := w.Write(file)
		return err
	})
}

// NoteNext says how to submit a file.
func NoteNext(cmd *cobra.Command, path string) {
	cli.Notef(cmd, "Wrote %s. Submit it at any node before the authority signs another file: "+
		"xinqiao authority submit %s\n", path, path)
}
