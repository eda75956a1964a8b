package store

import (
	"cmp"
	"context"
	"database/sql/driver"
	"io"
	"reflect"
)

// This file has what database/sql does not offer of pgx. It uses reflection, because importing pgx would link it into
// every game. The names of methods must be literals, by which the linker knows to keep them.

// pgConn is a *pgconn.PgConn.
type pgConn interface {
	PID() uint32
	TxStatus() byte
	IsClosed() bool
	CheckConn() error
}

// pgxConn is a connection of pgx.
type pgxConn struct {
	pgConn
	sendBatch reflect.Value // the method of a *pgx.Conn
}

// unwrap returns nil for a connection of another driver.
func unwrap(c driver.Conn) *pgxConn {
	get := func(method reflect.Value) reflect.Value {
		if !method.IsValid() || method.Type().NumIn() != 0 || method.Type().NumOut() != 1 {
			return reflect.ValueOf(struct{}{})
		}
		return method.Call(nil)[0]
	}
	inner := get(reflect.ValueOf(c).MethodByName("Conn"))
	pg, ok := get(inner.MethodByName("PgConn")).Interface().(pgConn)
	if send := inner.MethodByName("SendBatch"); ok && send.IsValid() {
		return &pgxConn{pg, send}
	}
	return nil
}

// pgxRows is a pgx.Rows.
type pgxRows interface {
	rowReader
	Close()
}

// pipeline runs requests in order, in one round trip. The server skips those after the first that fails.
func (c *pgxConn) pipeline(ctx context.Context, list []request) (err error) {
	batch := reflect.New(c.sendBatch.Type().In(1).Elem())
	queue := batch.MethodByName("Queue")
	for _, r := range list {
		args := make([]any, len(r.args))
		for i, arg := range r.args { // as package sql does
			if args[i], err = driver.DefaultParameterConverter.ConvertValue(arg); err != nil {
				return err
			}
		}
		queue.CallSlice([]reflect.Value{reflect.ValueOf(r.query), reflect.ValueOf(args)})
	}
	results := c.sendBatch.Call([]reflect.Value{reflect.ValueOf(ctx), batch})[0]
	next := results.MethodByName("Query")
	for i := 0; i < len(list) && err == nil; i++ {
		result := next.Call(nil)[0] // its Err repeats the error of Query
		rows := result.Interface().(pgxRows)
		err = list[i].read(rows)
		if rows.Close(); err == nil {
			err = rows.Err()
		}
		if changed := list[i].changed; changed != nil {
			tag := result.MethodByName("CommandTag").Call(nil)[0]
			*changed = tag.Interface().(interface{ RowsAffected() int64 }).RowsAffected()
		}
	}
	return cmp.Or(err, results.Interface().(io.Closer).Close())
}
