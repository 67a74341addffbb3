//go:build e2e && linux

package command

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/command/internal/trial"
	"xinqiao/exchange/matches"
)

// BenchmarkMatch compares matches with ask --table, through the commands and the three node processes of a trial. Under
// pg_virtualenv it also matches against PostgreSQL. One row in a thousand is damaged, and one person in fifty is found.
func BenchmarkMatch(b *testing.B) {
	const rows, asked = 1_000_000, 500
	t := startMatchTrial(b)
	t.writeFiles(rows / 10)
	t.writeFiles(rows)
	t.share("bench/lookup", "--file register-100000.csv --field name=name --basis statutory_duty --statute '试用 第一条'")
	origins := map[string]string{"file": "--file register-%d.csv"}
	if os.Getenv("PGHOST") != "" {
		t.run(`umask 77; echo "postgres://$PGUSER:$PGPASSWORD@127.0.0.1:$PGPORT/postgres?sslmode=disable" >db.url
			for n in 100000 1000000; do
				psql -c "CREATE TABLE r$n (id text, name text)" -c "\\copy r$n FROM register-$n.csv CSV HEADER"
			done`)
		origins["postgres"] = "--url-file db.url --query 'SELECT * FROM r%d'"
	}
	for name, origin := range origins {
		t.share("bench/small-"+name, "--match "+fmt.Sprintf(origin, rows/10))
		t.share("bench/large-"+name, "--match "+fmt.Sprintf(origin, rows))
	}
	t.run(fmt.Sprintf("head -%d roll-100000.csv >asked.csv", 1+asked))
	table := t.measure("xinqiao ask each.json --duty duty.json --table asked.csv " + t.flags + " || test $? = 4")
	b.ReportMetric(table.cpu.Seconds()*1e6/asked, "ask-cpu-µs/person")
	for name := range origins {
		small := t.match("bench/small-"+name, rows/10)
		large := t.match("bench/large-"+name, rows)
		b.ReportMetric(large.elapsed.Seconds(), name+"-s")
		b.ReportMetric(large.elapsed.Seconds()/small.elapsed.Seconds(), name+"-over-tenth")
		b.ReportMetric((table.cpu.Seconds()/asked)/(large.cpu.Seconds()/(rows/2)), name+"-ask-over-match-cpu")
		b.ReportMetric(large.moreMB, name+"-more-MB")
		b.ReportMetric(float64(large.entries), name+"-entries")
		quiet := t.latencyDuring("sleep 5")
		busy := t.latencyDuring(fmt.Sprintf("xinqiao trial match bench/large-%s roll-%d.csv", name, rows))
		b.ReportMetric(busy/quiet, name+"-latency-over-quiet")
	}
}

type matchTrial struct {
	*testing.B
	dir, path, flags string
	api              *client.Client
	nodes            []string // their directories under /proc
}

func (t *matchTrial) check(err error) {
	t.Helper()
	if err != nil {
		stderr, _ := os.ReadFile(filepath.Join(t.dir, "stderr"))
		t.Fatalf("%v\n%s", err, stderr)
	}
}

func startMatchTrial(b *testing.B) *matchTrial {
	t := &matchTrial{B: b}
	programs, err := binaries()
	t.check(err)
	t.path = "PATH=" + programs + ":" + os.Getenv("PATH")
	t.dir, err = os.MkdirTemp("", "xq")
	t.check(err)
	b.Cleanup(func() { t.check(errors.Join(t.command("xinqiao trial stop").Run(), os.RemoveAll(t.dir))) })
	t.run("xinqiao trial start --synthetic=false")
	own := trial.Trial{Dir: filepath.Join(t.dir, "xinqiao-trial")}
	flags, err := own.ClientFlags()
	t.check(err)
	t.flags = strings.Join(flags, " ")
	t.api, err = own.Client()
	t.check(err)
	processes, _ := filepath.Glob("/proc/[0-9]*")
	for _, p := range processes {
		if dir, _ := os.Readlink(p + "/cwd"); strings.HasPrefix(dir, t.dir) {
			t.nodes = append(t.nodes, p)
		}
	}
	if len(t.nodes) != 3 {
		b.Fatalf("found the nodes %v", t.nodes)
	}
	t.run(fmt.Sprintf(`echo '{"statutes": [{"act": "试用", "article": "第一条", "duty": "核验"}], "notAfter": %q}' >duty.json
		echo '{"holder": "holder", "item": "bench/lookup", "purpose": "trial", "matter": "000000000001", "case": "B-1",
			"operator": "op-1", "subject": {"kind": "person", "id": "{id}"},
			"fields": [{"field": "name", "mode": "value"}]}' >each.json`,
		time.Now().AddDate(0, 0, 1).Format(time.RFC3339)))
	return t
}

func (t *matchTrial) command(script string) *exec.Cmd {
	cmd := exec.Command("bash", "-ec", "exec 2>stderr; "+script)
	cmd.Dir = t.dir
	cmd.Env = append(os.Environ(), t.path)
	return cmd
}

func (t *matchTrial) run(script string) []byte {
	t.Helper()
	out, err := t.command(script).Output()
	t.check(err)
	return out
}

func (t *matchTrial) share(item, flags string) {
	t.run(fmt.Sprintf("xinqiao item add %s --config xinqiao-trial/holder/node.yaml %s; xinqiao trial share %[1]s",
		item, flags))
}

// benchPerson returns a different adult for each n, in districts that do not exist.
func benchPerson(n int) (id, name string) {
	born := time.Date(1935, 1, 1+n%20011, 0, 0, 0, 0, time.UTC).Format("20060102")
	digits := fmt.Sprintf("9901%02d%s%d%02d", 1+n%13, born, n%7, 1+n%97)
	return digits + string(exchange.CitizenCheck(digits)),
		"测" + string(rune(0x4e00+n%3001)) + string(rune(0x6000+n%499))
}

// writeFiles writes a register, and a roll of half its size, both in random order.
func (t *matchTrial) writeFiles(rows int) {
	write := func(name string, count int, row func(n int) (id, name string)) {
		file, err := os.Create(filepath.Join(t.dir, fmt.Sprintf(name, rows)))
		t.check(err)
		w := bufio.NewWriter(file)
		fmt.Fprintln(w, "id,name")
		for _, n := range rand.New(rand.NewPCG(1, 2)).Perm(count) {
			id, name := row(n)
			fmt.Fprintf(w, "%s,%s\n", id, name)
		}
		t.check(errors.Join(w.Flush(), file.Close()))
	}
	write("register-%d.csv", rows+1, func(n int) (string, string) {
		if n == rows { // somebody who is not on the roll: a file with a round number of rows is held as truncated
			return benchPerson(2 * rows)
		}
		id, name := benchPerson(n)
		if n%1000 == 0 {
			id = []string{id[:16], id[:10] + "****" + id[14:], id[:15] + "000", id[:16] + id[15:]}[n/1000%4]
		}
		return id, name
	})
	write("roll-%d.csv", rows/2, func(n int) (string, string) { return benchPerson(rows - rows/100 + n) })
}

// cost is that of the nodes together. cpu includes the command's own.
type cost struct {
	elapsed, cpu time.Duration
	moreMB       float64 // peak anonymous memory, over that before
	entries      int
}

func (t *matchTrial) usage() (cpu time.Duration, megabytes float64) {
	for _, p := range t.nodes {
		stat, errStat := os.ReadFile(p + "/stat")
		status, err := os.ReadFile(p + "/status")
		t.check(errors.Join(errStat, err))
		for _, field := range strings.Fields(string(stat))[13:15] { // user and system time
			ticks, _ := strconv.Atoi(field)
			cpu += time.Duration(ticks) * 10 * time.Millisecond
		}
		_, rest, _ := strings.Cut(string(status), "RssAnon:")
		kib, _ := strconv.ParseFloat(strings.Fields(rest)[0], 64)
		megabytes += kib * 1024 / 1e6
	}
	return cpu, megabytes
}

// during repeats work while a script runs.
func (t *matchTrial) during(script string, work func()) *os.ProcessState {
	cmd := t.command(script)
	done := make(chan error, 1)
	go func() { done <- cmd.Run() }()
	for len(done) == 0 {
		work()
	}
	t.check(<-done)
	return cmd.ProcessState
}

func (t *matchTrial) measure(script string) (c cost) {
	cpuBefore, before := t.usage()
	tick := time.Tick(10 * time.Millisecond)
	start := time.Now()
	state := t.during(script, func() {
		<-tick
		_, now := t.usage()
		c.moreMB = max(c.moreMB, now-before)
	})
	c.elapsed = time.Since(start)
	cpuAfter, _ := t.usage()
	c.cpu = cpuAfter - cpuBefore + state.UserTime() + state.SystemTime()
	return c
}

func (t *matchTrial) match(item string, rows int) cost {
	first := t.ask().Index
	c := t.measure(fmt.Sprintf("xinqiao trial match %s roll-%d.csv -o json >match.json", item, rows))
	t.run("sleep 3") // the count includes what follows a match, such as its acknowledgements
	// This counts from one ordinary access to the next, less the second's case, duty and access.
	c.entries = int(t.ask().Index-first) - 3
	var m matches.Match
	t.check(json.Unmarshal(t.run("cat match.json"), &m))
	if want := rows / 100; m.People != rows/2 || m.Counts.Found > want || m.Counts.Found < want*9/10 ||
		m.Counts.Found+m.Counts.Unsure < want {
		t.Fatalf("%d people: %+v", m.People, m.Counts)
	}
	return c
}

// ask makes an ordinary exchange with its duty.
func (t *matchTrial) ask() exchange.Receipt {
	id, _ := benchPerson(1)
	f := trial.MatchForm("bench/lookup", "试用 第一条", matches.Layout{})
	q := exchange.Question{Holder: f.Holder, Item: f.Item, Subject: exchange.PersonOf(id), Purpose: f.Purpose,
		Matter: f.Matter, Case: exchange.Case(client.NewKey()), Operator: "op-1",
		Views: []exchange.View{{Field: "name", Mode: exchange.Value}}}
	duty, err := t.api.RegisterDuty(t.Context(), client.NewKey(), exchange.DutyForm{Statutes: f.Statutes,
		Covered: exchange.Covered{Provider: q.Holder, Subject: q.Subject, Matter: q.Matter, Case: q.Case,
			Purposes: []exchange.Purpose{q.Purpose}, Views: []exchange.ItemView{{Item: q.Item, View: q.Views[0]}},
			NotAfter: f.NotAfter, MaxReads: 1}})
	t.check(err)
	q.Authority = duty.ID
	a, err := t.api.Ask(t.Context(), client.NewKey(), q)
	if a.Outcome != exchange.Allowed {
		t.Fatal(a.Reasons, err)
	}
	return a.Receipt
}

// latencyDuring returns the mean time of one client's exchanges, in seconds.
func (t *matchTrial) latencyDuring(script string) float64 {
	exchanges := 0.0
	start := time.Now()
	t.during(script, func() {
		t.ask()
		exchanges++
	})
	return time.Since(start).Seconds() / exchanges
}
