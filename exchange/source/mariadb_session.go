package source

import (
	"context"
	"database/sql"
	"errors"
	"math"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/go-sql-driver/mysql"
)

// startMariaDB makes the server print TIMESTAMP columns in a known zone, and asks a server that may be a replica for
// its lag. A session whose own zone has the rules of the item's keeps it. Any other gets the item's present offset.
func (tx *transaction) startMariaDB(ctx context.Context, passed *serverChecks) error {
	tx.prepared = map[string]*sql.Stmt{}
	var server, zone string
	var current int
	var winter, summer int64 // of a year in which China had summer time
	err := tx.QueryRowContext(ctx, "SELECT @@server_id, @@time_zone, TIMESTAMPDIFF(SECOND, UTC_TIMESTAMP(), NOW()), "+
		"UNIX_TIMESTAMP(19880101), UNIX_TIMESTAMP(19880701)").Scan(&server, &zone, &current, &winter, &summer)
	if err != nil {
		return err
	}
	now := tx.began.In(tx.zone)
	start := func(m time.Month) int64 { return time.Date(1988, m, 1, 0, 0, 0, 0, tx.zone).Unix() }
	if _, offset := now.Zone(); current != offset || winter != start(time.January) || summer != start(time.July) {
		tx.session = time.FixedZone("", offset)
		if fixed := now.Format("-07:00"); zone != fixed {
			_, err = tx.ExecContext(ctx, "SET time_zone = '"+fixed+"'")
		}
	}
	if err != nil || passed.primary.Load() == server {
		return err
	}
	err = tx.readReplicaLag(ctx)
	if err == nil && tx.replayed.IsZero() && tx.unknownLag == nil {
		passed.primary.Store(server)
	}
	return err
}

func (tx *transaction) readReplicaLag(ctx context.Context) error {
	// MariaDB, new MySQL and old MySQL each have their own statement.
	for _, statement := range []string{"SHOW ALL SLAVES STATUS", "SHOW REPLICA STATUS", "SHOW SLAVE STATUS"} {
		names, channels, err := tx.selectRows(ctx, statement, math.MaxInt)
		if _, refused := errors.AsType[*mysql.MySQLError](err); refused {
			continue
		}
		column := max(slices.Index(names, "Seconds_Behind_Master"), slices.Index(names, "Seconds_Behind_Source"))
		if err != nil || len(channels) == 0 || column < 0 {
			return err
		}
		var silence float64 // for so long a replica does not notice that its primary is gone
		err = tx.QueryRowContext(ctx, "SELECT @@slave_net_timeout").Scan(&silence)
		for _, channel := range channels {
			if seconds, err := strconv.ParseFloat(channel[column], 64); err == nil {
				tx.setLag(seconds + silence)
			} else {
				tx.unknownLag = notReplicating()
			}
		}
		return err
	}
	return tx.detectReplica(ctx)
}

// detectReplica needs no privilege. It sees that replication is set up, or has made the last change.
func (tx *transaction) detectReplica(ctx context.Context) error {
	var replica bool
	err := tx.QueryRowContext(ctx, `SELECT 0 /*M! OR @@gtid_slave_pos <> '' AND @@gtid_slave_pos = @@gtid_current_pos
		OR EXISTS (SELECT 1 FROM information_schema.global_status
		WHERE variable_name IN ('SLAVE_HEARTBEAT_PERIOD', 'SLAVES_RUNNING') AND variable_value > 0) */`).Scan(&replica)
	if replica {
		tx.unknownLag = databaseErrorf("the database is a replica, and the node cannot read its lag: " +
			"grant SLAVE MONITOR to the node's account, or add as_of to a state query")
	}
	return err
}

// blankInput matches a warning about an empty text or a zero date, of which nothing is lost.
var blankInput = regexp.MustCompile(`: '[-0: ]*'`)

// checkWarnings fails if MariaDB has cut a value or the result of the last statement short. It only warns of that.
func (tx transaction) checkWarnings(ctx context.Context) error {
	if !tx.mariadb {
		return nil
	}
	_, warnings, err := tx.selectRows(ctx, "SHOW WARNINGS", math.MaxInt)
	for _, w := range warnings {
		level, code, message := w[0], w[1], w[2] // the message may quote a value
		switch code {
		case "1287", "1681", "1365": // deprecated syntax, and a division by zero, which is NULL
		case "1300", "1366", "1977": // a character without a conversion, which makes its cell a bad one
		default:
			if level != "Note" && !blankInput.MatchString(message) {
				return databaseErrorf("the database has truncated or changed a value (warning %s): "+
					"run the query and SHOW WARNINGS, and correct the query or the data", code)
			}
		}
	}
	return err
}
