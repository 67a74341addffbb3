package database

import (
	"context"
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/database/internal/dialect"
	"xinqiao/exchange/internal/supply/source/internal/realtime"
)

// readReplicaLag asks for the status of replication, which needs a privilege. Without it, the lag is unknown.
func (tx transaction) readReplicaLag(ctx context.Context, server serverRole) (dialect.Age, error) {
	var refusals error
	// MariaDB, new MySQL and old MySQL each have their own statement.
	for _, statement := range []string{"SHOW ALL SLAVES STATUS", "SHOW REPLICA STATUS", "SHOW SLAVE STATUS"} {
		status, err := tx.readReplicaStatus(ctx, statement)
		switch {
		case isRefusal(err):
			refusals = errors.Join(refusals, err)
		case err != nil:
			return dialect.Age{}, err
		case len(status.channels) > 0:
			return tx.channelLag(ctx, server, status)
		case server.readOnly: // a member of a group, a reader of shared storage, or a replica that has been detached
			return dialect.ReadOnly(), nil
		default:
			return dialect.Primary(), nil
		}
	}
	privilege := "REPLICATION CLIENT"
	if strings.Contains(refusals.Error(), "SLAVE MONITOR") { // since MariaDB 10.5.9
		privilege = "SLAVE MONITOR"
	}
	return tx.hiddenLag(ctx, privilege)
}

// replicaStatus is one reading of a replica's status, with a row for each replication channel.
type replicaStatus struct {
	statement string
	asked     realtime.Stopwatch
	names     []string
	channels  [][]string
}

func (tx transaction) readReplicaStatus(ctx context.Context, statement string) (s replicaStatus, err error) {
	s = replicaStatus{statement: statement, asked: realtime.Start()}
	s.names, s.channels, err = tx.selectRows(ctx, statement, math.MaxInt)
	return s, err
}

func (s replicaStatus) cell(channel []string, name string) string {
	renamed := strings.Replace(strings.Replace(name, "Master", "Source", 1), "Slave", "Replica", 1) // in MySQL 8
	if at := max(slices.Index(s.names, name), slices.Index(s.names, renamed)); at >= 0 {
		return channel[at]
	}
	return ""
}

// idlePosition returns where the channels stand in their primaries' logs. It returns "" unless each is connected
// and has applied all that it has received, which also rules out a transaction that has arrived only in part.
func (s replicaStatus) idlePosition() (position string) {
	for _, c := range s.channels {
		read := s.cell(c, "Master_Log_File") + ":" + s.cell(c, "Read_Master_Log_Pos")
		executed := s.cell(c, "Relay_Master_Log_File") + ":" + s.cell(c, "Exec_Master_Log_Pos")
		current := s.cell(c, "Slave_IO_Running") == "Yes" && s.cell(c, "Seconds_Behind_Master") == "0"
		if !current || read != executed || strings.HasPrefix(read, ":") {
			return ""
		}
		position += read + " "
	}
	return position
}

// channelLag returns the lag of the replication channel that is furthest behind.
func (tx transaction) channelLag(ctx context.Context, server serverRole, status replicaStatus) (dialect.Age, error) {
	var lag float64
	for _, channel := range status.channels {
		seconds, err := strconv.ParseFloat(status.cell(channel, "Seconds_Behind_Master"), 64)
		if err != nil {
			return dialect.NotReplicating(), nil
		}
		lag = max(lag, seconds)
	}
	var silence float64 // for so long a replica does not notice that its primary is gone
	if err := tx.QueryRowContext(ctx, "SELECT @@slave_net_timeout").Scan(&silence); err != nil {
		return dialect.Age{}, err
	}

	// A replica reports no lag whenever it has applied what it received, even if a slow link holds back the rest.
	// MySQL can say when the last transaction or heartbeat that it received was sent. Otherwise, only a rest shows
	// that nothing was held back.
	const heartbeats = "performance_schema.replication_connection_status"
	var refusal error
	if !slices.Contains(status.names, "Connection_name") { // which only MariaDB has
		var received string
		received, refusal = tx.firstCell(ctx, `SELECT UNIX_TIMESTAMP() - NULLIF(MIN(GREATEST(
			UNIX_TIMESTAMP(LAST_HEARTBEAT_TIMESTAMP),
			UNIX_TIMESTAMP(LAST_QUEUED_TRANSACTION_ORIGINAL_COMMIT_TIMESTAMP))), 0) FROM `+heartbeats)
		if refusal != nil && !isRefusal(refusal) {
			return dialect.Age{}, refusal
		}
		if seconds, err := strconv.ParseFloat(received, 64); err == nil {
			return dialect.Behind(max(lag, seconds) + silence), nil
		}
	}
	age := dialect.HiddenDelay(lag + silence)
	if tx.checker.dated.Load() { // a rest long ago must not override the state query
		return age, nil
	}
	rest, err := tx.lastRest(ctx, server, status)
	if err != nil {
		return dialect.Age{}, err
	}
	if rest.seen {
		return dialect.Behind(max(lag, rest.rested.Elapsed().Seconds()) + silence), nil
	}
	if errorNumber(refusal) == tableAccessDenied {
		var account string
		account, err = tx.firstCell(ctx, "SELECT CURRENT_USER()")
		age.Grant = "GRANT SELECT ON " + heartbeats + " TO " + quoteAccount(account) + ";"
	}
	return age, err
}

// lastRest returns when the replica was last seen at rest. Now and then, it waits for a second reading.
func (tx transaction) lastRest(ctx context.Context, server serverRole, status replicaStatus) (replicaRest, error) {
	watch := &tx.checker.mariadb.rests
	rest := watch.observe(server.id, status)
	pause := watch.pause(rest)
	if pause <= 0 {
		return rest, nil
	}
	select {
	case <-time.After(pause):
	case <-ctx.Done():
		return rest, ctx.Err()
	}
	status, err := tx.readReplicaStatus(ctx, status.statement)
	if err != nil {
		return rest, err
	}
	return watch.observe(server.id, status), nil
}

const tableAccessDenied = 1142

// applying selects a number only while the server applies a primary's log. Any account may run it, but it has to guess
// the name of that log.
const applying = `SELECT COALESCE(MASTER_POS_WAIT('binlog.000001', 4, 1), MASTER_POS_WAIT('mysql-bin.000001', 4, 1),
	MASTER_POS_WAIT('mysqld-bin.000001', 4, 1), MASTER_POS_WAIT('mariadb-bin.000001', 4, 1),
	MASTER_POS_WAIT(CONCAT(SUBSTRING_INDEX(@@log_bin_basename, '/', -1), '.000001'), 4, 1))`

// hiddenLag is the age of a server whose status the account may not read. Nothing shows that it is a primary: a replica
// accepts writes by default, and one that has stopped and restarted has no sign of replication left.
func (tx transaction) hiddenLag(ctx context.Context, privilege string) (dialect.Age, error) {
	account, err := tx.firstCell(ctx, "SELECT CURRENT_USER()")
	if err != nil && !isRefusal(err) {
		return dialect.Age{}, err
	}
	position, err := tx.firstCell(ctx, applying)
	if err != nil && !isRefusal(err) {
		return dialect.Age{}, err
	}
	age := dialect.HiddenLag("GRANT " + privilege + " ON *.* TO " + quoteAccount(account) + ";")
	if position == "" {
		age.Certain = false
		age.Cause = exchange.Messagef("the node's account cannot read the status of replication, " +
			"so the database may be a replica that has stopped")
	}
	return age, nil
}

// firstCell returns the first value that a statement selects, or "".
func (tx transaction) firstCell(ctx context.Context, statement string) (string, error) {
	_, rows, err := tx.selectRows(ctx, statement, math.MaxInt)
	if err != nil || len(rows) == 0 {
		return "", err
	}
	return rows[0][0], nil
}

// quoteAccount writes the result of CURRENT_USER() as GRANT takes it.
func quoteAccount(account string) string {
	account = strings.NewReplacer(`'`, `''`, `\`, `\\`).Replace(account)
	if user, host, found := strings.CutLast(account, "@"); found {
		account = user + "'@'" + host
	}
	return "'" + account + "'"
}
