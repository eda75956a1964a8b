package store

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
)

// An export is a sequence of JSON values, one on each line. It is part of the backup format; see
// docs/contributing/failover.md.
//
//	{"schema":2}                                        the version of the schema
//	{"table":"overtime_bans","columns":["player",...]}  begins a table
//	{"row":["eve","cheating",0]}                        bytes are {"base64":"..."}
//	{"end":true}
type exportLine struct {
	Schema  int      `json:"schema,omitempty"`
	Table   string   `json:"table,omitempty"`
	Columns []string `json:"columns,omitempty"`
	Row     []any    `json:"row,omitempty"`
	End     bool     `json:"end,omitempty"`
}

type blob struct {
	Data []byte `json:"base64"`
}

// beginSnapshot begins a transaction that sees one instant, and does not block writers.
var beginSnapshot = map[string]string{sqlite: `BEGIN`, postgres: `BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY`}

// Connect opens the connection that Export will use. It does not migrate.
func (s *Store) Connect(ctx context.Context) error {
	return s.run(ctx, s.read, func(c *conn) { c.row(`SELECT 1`, nil, new(int)) })
}

// Export writes all data as of one instant before its first write, and returns the number of rows. Nodes may be using
// the store. It does not migrate, so it also reads the store of an earlier release.
func (s *Store) Export(ctx context.Context, w io.Writer) (rows int, err error) {
	out := json.NewEncoder(w)
	err = s.run(ctx, s.read, func(c *conn) {
		c.transact(beginSnapshot[s.driver], func(c *conn) {
			c.liftTimeouts(workTimeouts, idleTimeout) // the reader may be slow
			s.readSchema(c)
			if c.schema == 0 {
				c.fail(errors.New("the database has no Overtime tables"))
			}
			c.fail(out.Encode(exportLine{Schema: c.schema}))
			for _, t := range tablesOf(c.schema) {
				rows += c.exportTable(t.name, t.columns, out)
			}
		})
	})
	if err != nil {
		return 0, err
	}
	return rows, out.Encode(exportLine{End: true})
}

func checkVersion(version int) error {
	if version > len(migrations) {
		return fmt.Errorf("the data has schema %d, and this program knows %d: use the version that wrote it",
			version, len(migrations))
	}
	return nil
}

// exportTable writes those of the columns that the table has in this version of the schema.
func (c *conn) exportTable(table, known string, out *json.Encoder) (count int) {
	columns := slices.DeleteFunc(c.columnsOf(table), func(name string) bool { return !hasColumn(known, name) })
	c.fail(out.Encode(exportLine{Table: table, Columns: columns}))
	row, dest := make([]any, len(columns)), make([]any, len(columns))
	for i := range row {
		dest[i] = &row[i]
	}
	c.each(`SELECT `+strings.Join(columns, ", ")+` FROM `+table, nil, dest, func() {
		for i, value := range row {
			if data, ok := value.([]byte); ok {
				row[i] = blob{append([]byte{}, data...)}
			}
		}
		c.fail(out.Encode(exportLine{Row: row}))
		count++
	})
	return count
}

func hasColumn(list, name string) bool {
	return slices.Contains(strings.Fields(strings.ReplaceAll(list, ",", " ")), name)
}

func (c *conn) columnsOf(table string) (columns []string) {
	if c.flush(); c.err != nil {
		return nil
	}
	rows, err := c.db.QueryContext(c.ctx, `SELECT * FROM `+table+` LIMIT 0`)
	if c.fail(err); err == nil {
		defer rows.Close()
		columns, c.err = rows.Columns()
	}
	return columns
}

// errNotEmpty is returned by Import for a store that has data.
var errNotEmpty = errors.New("the target is not empty: use a new database, before any node does")

// Import reads an export into an empty store, all or nothing, and returns the number of rows. The database gets the
// export's schema, or at least PreviousSchema, so that a restore or a copy confirms no upgrade. No other call may run
// meanwhile.
func (s *Store) Import(ctx context.Context, r io.Reader) (rows int, err error) {
	in, schema, err := openExport(r)
	if err != nil {
		return 0, err
	}
	write := func(c *conn) {
		c.liftTimeouts(workTimeouts, idleTimeout) // the source may be slow
		s.readSchema(c)
		for _, t := range tablesOf(c.schema) {
			if c.row(`SELECT 1 FROM `+t.name+` LIMIT 1`, nil, new(int)) {
				c.fail(errNotEmpty)
			}
		}
		if c.err == nil && max(schema, PreviousSchema) > c.schema {
			s.migrate(c, MatchFormat(schema))
		}
		if c.err != nil {
			return
		}
		convert := schema < 6
		rows, err = readExport(in, func(table string, columns []string, batch [][]any) error {
			if convert {
				columns = renameSchema5(table, columns)
			}
			c.insert(`INSERT INTO `+table+` (`+strings.Join(columns, ", ")+`)`, batch, "")
			c.flush() // a batch can be large
			return c.err
		})
		c.fail(err)
		if convert {
			c.convertSchema5()
		}
	}
	err = s.run(ctx, s.write, func(c *conn) {
		c.transact(beginWrite[s.driver], write)
		s.adoptSchema(c)
	})
	return rows, err
}

// CheckExport reads an export as Import does, and returns the number of rows.
func CheckExport(r io.Reader) (rows int, err error) {
	in, _, err := openExport(r)
	if err != nil {
		return 0, err
	}
	return readExport(in, func(string, []string, [][]any) error { return nil })
}

var errEndsEarly = errors.New("the store's data ends early")

// openExport reads the first line of an export.
func openExport(r io.Reader) (in *json.Decoder, schema int, err error) {
	in = json.NewDecoder(r)
	in.UseNumber()
	var l exportLine
	switch err := in.Decode(&l); {
	case err == io.EOF:
		return nil, 0, errEndsEarly
	case err != nil:
		return nil, 0, err
	case l.Schema <= 0:
		return nil, 0, errors.New("line 1 of the store's data is invalid")
	}
	return in, l.Schema, checkVersion(l.Schema)
}

// maxBatchBytes keeps a statement with the states or histories of worlds well below PostgreSQL's limit of 1 GB.
const maxBatchBytes = 32 << 20

// readExport passes the rows of an export to insert, in batches. Tables and columns are among the known ones.
func readExport(in *json.Decoder,
	insert func(table string, columns []string, batch [][]any) error) (rows int, err error) {
	var table exportLine
	var batch [][]any
	var start int64 // of the batch in the input
	for number := 2; ; number++ {
		var l exportLine
		if err := in.Decode(&l); err == io.EOF {
			return 0, errEndsEarly
		} else if err != nil {
			return 0, err
		}
		if len(batch) == insertBatch || len(batch) > 0 && (l.Row == nil || in.InputOffset()-start > maxBatchBytes) {
			if err := insert(table.Table, table.Columns, batch); err != nil {
				return 0, err
			}
			rows, batch, start = rows+len(batch), nil, in.InputOffset()
		}
		switch {
		case l.End:
			return rows, nil
		case knownColumns(l.Table, l.Columns):
			table = l
		case len(l.Row) > 0 && len(l.Row) == len(table.Columns) && decodeRow(l.Row):
			batch = append(batch, l.Row)
		default:
			return 0, fmt.Errorf("line %d of the store's data is invalid", number)
		}
	}
}

func knownColumns(table string, columns []string) bool {
	for _, t := range tables {
		if t.name == table {
			return !slices.ContainsFunc(columns, func(name string) bool { return !hasColumn(t.columns, name) })
		}
	}
	return false
}

// decodeRow turns JSON values into arguments of a statement.
func decodeRow(row []any) bool {
	for i, value := range row {
		var err error
		switch v := value.(type) {
		case nil, string:
		case json.Number:
			if row[i], err = v.Int64(); err != nil {
				row[i], err = v.Float64()
			}
		case map[string]any:
			text, ok := v["base64"].(string)
			if row[i], err = base64.StdEncoding.DecodeString(text); !ok {
				return false
			}
		default:
			return false
		}
		if err != nil {
			return false
		}
	}
	return true
}

// Copy copies everything into an empty store, all or nothing, and returns the number of rows. No node may use the
// target meanwhile.
func Copy(ctx context.Context, from, to *Store) (rows int, err error) {
	r, w := io.Pipe()
	var export sync.WaitGroup
	export.Go(func() {
		_, err := from.Export(ctx, w)
		if err != nil {
			err = fmt.Errorf("source: %w", err)
		}
		_ = w.CloseWithError(err) // Import returns it
	})
	defer export.Wait()
	defer r.Close()
	return to.Import(ctx, r)
}
