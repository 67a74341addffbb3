package source

import (
	"context"
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/source/internal/dialect"
)

// readReplicaLag asks for the status of replication, which needs a privilege. Without it, the lag is unknown.
func (tx transaction) readReplicaLag(ctx context.Context, server serverRole) (dialect.Age, error) {
	var refusals error
	// MariaDB, new MySQL and old MySQL each have their own statement.
	for _, statement := range []string{"SHOW ALL SLAVES STATUS", "SHOW REPLICA STATUS", "SHOW SLAVE STATUS"} {
		names, channels, err := tx.selectRows(ctx, statement, math.MaxInt)
		switch {
		case isRefusal(err):
			refusals = errors.Join(refusals, err)
		case err != nil:
			return dialect.Age{}, err
		case len(channels) > 0:
			return tx.channelLag(ctx, names, channels)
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

// channelLag returns the lag of the replication channel that is furthest behind.
func (tx transaction) channelLag(ctx context.Context, names []string, channels [][]string) (dialect.Age, error) {
	var lag float64
	for _, channel := range channels {
		cell := func(name string) string { // MySQL 8 says Source for Master
			at := max(slices.Index(names, name), slices.Index(names, strings.Replace(name, "Master", "Source", 1)))
			if at < 0 {
				return ""
			}
			return channel[at]
		}
		seconds, err := strconv.ParseFloat(cell("Seconds_Behind_Master"), 64)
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
	// MySQL can say when the last transaction or heartbeat that it received was sent. MariaDB cannot.
	age := dialect.HiddenDelay(lag + silence)
	if slices.Contains(names, "Connection_name") {
		return age, nil
	}
	const status = "performance_schema.replication_connection_status"
	received, err := tx.firstCell(ctx, `SELECT UNIX_TIMESTAMP() - NULLIF(MIN(GREATEST(
		UNIX_TIMESTAMP(LAST_HEARTBEAT_TIMESTAMP), UNIX_TIMESTAMP(LAST_QUEUED_TRANSACTION_ORIGINAL_COMMIT_TIMESTAMP))), 0)
		FROM `+status)
	if errorNumber(err) == tableAccessDenied {
		var account string
		account, err = tx.firstCell(ctx, "SELECT CURRENT_USER()")
		age.Grant = "GRANT SELECT ON " + status + " TO " + quoteAccount(account) + ";"
	}
	if err != nil && !isRefusal(err) {
		return dialect.Age{}, err
	}
	if seconds, err := strconv.ParseFloat(received, 64); err == nil {
		return dialect.Behind(max(lag, seconds) + silence), nil
	}
	return age, nil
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
	if at := strings.LastIndex(account, "@"); at >= 0 {
		account = account[:at] + "'@'" + account[at+1:]
	}
	return "'" + account + "'"
}
