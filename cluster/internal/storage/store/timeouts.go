package store

import "strings"

// Settings of PostgreSQL that hosted databases use to bound ordinary queries.
const (
	workTimeouts = `'statement_timeout', 'lock_timeout', 'transaction_timeout'`
	idleTimeout  = `'idle_in_transaction_session_timeout'`
)

// liftTimeouts turns timeouts off for a transaction whose duration grows with the data. They return when it ends, so
// other clients of a pooler keep theirs. Unlike SET, it skips unknown settings: transaction_timeout needs version 17.
func (c *conn) liftTimeouts(names ...string) {
	if c.postgres {
		c.exec(`SELECT set_config(name, '0', true) FROM pg_settings WHERE name IN (` + strings.Join(names, ", ") + `)`)
	}
}

// limitBatch returns the statement that keeps one operation of a batch from holding the others up. After either
// timeout, all queries of the batch are repeated alone. The one for locks is far below the second after which
// PostgreSQL looks for a deadlock, so it is the batch that gives way.
//
// A batch spans many packets, and a session that waits for the rest does not count as idle. So keepalives have to free
// the locks of a node that has lost its network just then or, behind a pooler, the transaction_timeout of version 17.
func limitBatch(kind sharing) string {
	const limits = `SELECT set_config('lock_timeout', '50ms', true), set_config('statement_timeout', '500ms', true)`
	if kind == reads {
		return limits
	}
	return limits + `, set_config('tcp_keepalives_idle', '1', true), set_config('tcp_keepalives_interval', '1', true),
		CASE WHEN current_setting('transaction_timeout', true) = '0'
			THEN set_config('transaction_timeout', '10s', true) END`
}
