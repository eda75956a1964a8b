package store

import (
	"reflect"
	"strings"
	"testing"
)

func TestReports(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		ctx, at := t.Context(), now()
		add := func(id, match, player, reporter string, created int64) (Report, bool) {
			r := Report{id, match, "g", created, "cheating", "'; -- %s $1\n",
				ReportParty{player, "P", created}, ReportParty{reporter, "R", created}, []byte{0, 1}, 0}
			added, err := s.AddReport(ctx, r)
			check(t, err)
			return r, added
		}
		get := func(id string) Report {
			list, err := s.Reports(ctx, ReportQuery{ID: id, Limit: 1})
			check(t, err)
			return list[0]
		}
		want := func(ids string, q ReportQuery) {
			t.Helper()
			q.Limit = 10
			list, err := s.Reports(ctx, q)
			var got strings.Builder
			for _, r := range list {
				got.WriteString(r.ID)
			}
			if err != nil || got.String() != ids {
				t.Errorf("%+v: got %s, %v, want %s", q, &got, err, ids)
			}
		}
		first, _ := add("a", "m1", "eve", "ada", at-2)
		add("b", "m1", "ada", "eve", at-1)
		add("c", "m2", "eve2", "bob", at-1)
		add("x", "m0", "eve", "bob", at-ReportLife.Milliseconds()-1)
		if _, added := add("a", "m1", "eve", "ada", at); added || !reflect.DeepEqual(get("a"), first) {
			t.Errorf("after a repeat: %+v", get("a"))
		}
		want("cba", ReportQuery{})
		want("ba", ReportQuery{AfterTime: at - 1, AfterID: "c"})
		want("ca", ReportQuery{Players: []string{"eve", "eve2", "eve3"}})
		want("a", ReportQuery{Players: []string{"eve", "eve2"}, Match: "m1"})

		want("cba", ReportQuery{Game: "g", Reason: "cheating", Open: true})
		want("", ReportQuery{Game: "other"})
		want("", ReportQuery{Reason: "insult"})
		want("", ReportQuery{Closed: true})
		for _, closed := range []int64{at, at + 1} {
			check(t, s.CloseReport(ctx, "b", closed))
		}
		want("ca", ReportQuery{Open: true})
		want("b", ReportQuery{Closed: true})
		if get("b").Closed != at {
			t.Errorf("after closing twice: %+v", get("b"))
		}
		check(t, s.CloseReport(ctx, "b", 0))
		want("cba", ReportQuery{Open: true})

		x, err := s.DeleteAndNote(ctx, []string{"eve"}, false)
		check(t, err)
		add("d", "m1", "eve", "cy", at)
		add("e", "m3", "eve", "cy", now()+1000) // she has come back
		check(t, s.FinishDeletion(ctx, x.ID))
		want("eda", ReportQuery{Players: []string{"eve"}})
		first.Player.ID, first.Player.Name = "", ""
		if b := get("b"); !reflect.DeepEqual(get("a"), first) || b.Reporter.ID+b.Reporter.Name+b.Text != "" ||
			b.Player.ID != "ada" || get("d").Player.ID != "" || get("e").Player.ID != "eve" {
			t.Errorf("after the deletion: %+v, %+v, %+v, %+v", get("a"), b, get("d"), get("e"))
		}

		check(t, s.Prune(ctx))
		var rows int
		check(t, s.update(ctx, func(c *conn) {
			c.row(`SELECT COUNT(*) FROM overtime_reports`, nil, &rows)
			c.pruneReports(2)
		}))
		if want("ed", ReportQuery{}); rows != 5 {
			t.Errorf("%d rows after the expiry", rows)
		}
	})
}
