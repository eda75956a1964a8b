package store

import (
	"strings"
	"testing"
)

func TestAudit(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		ctx, at := t.Context(), now()
		check(t, s.Ping(ctx))
		write := func(id, who, player string, created int64, status int) AuditEntry {
			e := AuditEntry{id, created, who, "admin", "[::1]:1", "banPlayer", "/" + player, "m" + id, player,
				"'; -- %s $1", "{}", status}
			check(t, s.WriteAudit(ctx, []AuditEntry{e}))
			return e
		}
		want := func(ids string, q AuditQuery) []AuditEntry {
			t.Helper()
			q.Limit = 10
			list, err := s.Audit(ctx, q)
			var got strings.Builder
			for _, e := range list {
				got.WriteString(e.ID)
			}
			if err != nil || got.String() != ids {
				t.Fatalf("%+v: got %s, %v, want %s", q, &got, err, ids)
			}
			return list
		}
		write("a", "one", "eve", at-2, 0)
		first := write("a", "one", "eve", at-2, 204)
		write("b", "two", "", at-1, 0)
		second := write("b", "two", "ada", at-1, 200) // the operation has found its player
		write("c", "one", "eve2", at-1, 0)
		write("x", "one", "eve", at-auditLife.Milliseconds()-1, 204)
		if list := want("cba", AuditQuery{}); list[1] != second || list[2] != first {
			t.Errorf("got %+v", list)
		}
		want("ba", AuditQuery{AfterTime: at - 1, AfterID: "c"})
		want("ca", AuditQuery{Players: []string{"eve", "eve2", "eve3"}})
		want("ca", AuditQuery{Who: "one"})
		want("b", AuditQuery{Match: "mb", Players: []string{"ada"}})

		check(t, s.Delete(ctx, "eve2"))
		write("c", "one", "eve2", at-1, 204) // its outcome comes after the deletion
		write("d", "one", "eve2", at, 204)   // and this one has waited for the store
		later := write("e", "one", "eve2", now()+1, 204)
		list := want("edc", AuditQuery{Players: []string{"eve2"}})
		for _, e := range list[1:] {
			if e.Path+e.Player+e.Reason+e.Body != "" || e.Who != "one" || e.Status != 204 {
				t.Errorf("after the deletion: %+v", e)
			}
		}
		if list[0] != later {
			t.Errorf("a later change: %+v", list[0])
		}

		check(t, s.Prune(ctx))
		var rows int
		check(t, s.view(ctx, func(c *conn) { c.row(`SELECT COUNT(*) FROM overtime_audit`, nil, &rows) }))
		if rows != 5 {
			t.Errorf("%d rows after pruning, want 5", rows)
		}
	})
}
