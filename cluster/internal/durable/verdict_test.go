package durable

import (
	"cmp"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
)

func TestJudge(t *testing.T) {
	self, standby, witness := claim{Node: "o"}, claim{Node: "s2", Folder: "fs"}, claim{Node: "w2", Folder: "fw"}
	fresh := []claim{self, {Node: "x", Folder: "fx"}, {Node: "y", Folder: "fy"}}
	aware := append([]claim{{Node: "o", Term: 3}}, fresh[1:]...) // the owner has not restarted
	back := func(change func(standby *claim)) []claim {
		s := standby
		change(&s)
		return []claim{self, s, witness}
	}
	all, long := back(func(*claim) {}), absencePatience
	for name, c := range map[string]struct {
		status status
		e      evidence
		want   verdict
	}{
		"both are back":     {statusGivenUp, evidence{claims: all}, resume},
		"it runs elsewhere": {statusGivenUp, evidence{claims: back(func(c *claim) { c.Has = true })}, drop},
		"the standby has a copy": {statusGivenUp, evidence{claims: back(func(c *claim) { c.Maybe = true }),
			waited: long}, wait},
		"there was a later owner": {
			statusGivenUp, evidence{claims: back(func(c *claim) { c.Term = 4 }), waited: lossDelay}, lose,
		},
		"the later owner is away": {
			statusGivenUp, evidence{claims: back(func(c *claim) { c.Term, c.Owner = 4, "z" }),
				waited: time.Minute}, wait,
		},
		"the later owner was replaced": {
			statusMarker, evidence{claims: back(func(c *claim) { c.Term, c.Owner = 4, "z" }),
				waited: time.Minute, restored: time.Minute}, wait,
		},
		"the later owner has exited": {
			statusMarker, evidence{claims: append(fresh[:2:2], claim{Node: "y", Term: 4}), exited: true, major: true,
				waited: time.Minute}, wait,
		},
		"the later owner stays away": {
			statusMarker, evidence{claims: back(func(c *claim) { c.Term, c.Owner = 4, "z" }), waited: long}, lose,
		},
		"the later owner has restarted": {
			statusMarker, evidence{claims: back(func(c *claim) { c.Term, c.Owner = 4, "s" }), waited: lossDelay}, lose,
		},
		"strict after a restart": {statusMarker, evidence{claims: fresh, strict: true, waited: long}, wait},
		"a folder is awaited":    {statusGivenUp, evidence{claims: back(func(c *claim) { c.Awaiting = true })}, wait},
		"results were dropped": {
			statusGivenUp, evidence{claims: back(func(c *claim) { c.Forgot = true }), waited: lossDelay}, unknown,
		},
		"but the standby has run all along": {
			statusGivenUp, evidence{claims: back(func(c *claim) { c.Forgot, c.Node, c.Term = true, "s", 3 })}, resume,
		},
		"the witness is away": {statusGivenUp, evidence{claims: all[:2], waited: time.Minute}, wait},
		"and stays away":      {statusGivenUp, evidence{claims: all[:2], waited: long}, lose},
		"back after an hour":  {statusGivenUp, evidence{claims: all[:2], waited: time.Hour, missed: time.Minute}, wait},
		"cut off for an hour": {statusGivenUp, evidence{claims: all[:1], silent: true, waited: time.Hour}, wait},
		"both were replaced": {statusGivenUp, evidence{claims: aware, waited: time.Minute, restored: lossDelay},
			lose},
		"while the owner was cut off": {statusGivenUp, evidence{claims: aware, blind: true, waited: time.Minute,
			restored: lossDelay}, wait},
		"or down": {statusMarker, evidence{claims: fresh, waited: time.Minute, restored: lossDelay}, wait},
		"but the witness has run all along": {statusGivenUp, evidence{
			claims: append(aware[:2:2], claim{Node: "w", Folder: "fw", Term: 3}), blind: true, waited: time.Minute,
			restored: lossDelay}, lose},
		"but may still run": {statusGivenUp, evidence{claims: fresh, silent: true, waited: long / 2,
			restored: long / 2}, wait},
		"both have exited": {statusGivenUp, evidence{claims: aware[:2], exited: true, major: true,
			waited: lossDelay}, lose},
		"silent for long": {statusGivenUp, evidence{claims: fresh, silent: true, waited: long}, lose},
		"silent, and strict": {statusGivenUp, evidence{claims: fresh, silent: true, strict: true, waited: long},
			wait},
		"restarted in a minority": {statusMarker, evidence{claims: all[:1], waited: time.Hour}, wait},
		"awaited in a full cluster": {
			statusGivenUp, evidence{claims: back(func(c *claim) { c.Awaiting, c.Parked = true, true }),
				waited: time.Minute, restored: time.Minute}, wait,
		},
		"a marker at first":      {statusMarker, evidence{claims: all}, wait},
		"a marker later":         {statusMarker, evidence{claims: all, waited: lossDelay}, lose},
		"parked, all are back":   {statusParked, evidence{claims: all}, resume},
		"parked, alone":          {statusParked, evidence{claims: all[:1]}, wait},
		"parked, alone for long": {statusParked, evidence{claims: all[:1], waited: parkedPatience}, resume},
		"parked in a backup":     {statusParked, evidence{claims: back(func(c *claim) { c.Has = true })}, drop},
	} {
		c.e.complete, c.e.patience, c.e.missed = true, absencePatience, cmp.Or(c.e.missed, c.e.waited)
		c.e.file = &description{
			Status: c.status, Nodes: 3, Members: []string{"fs", "fw"}, Match: admin.Match{Epoch: 3, Standby: "s",
				Witness: "w"},
		}
		if got := judge(c.e); got != c.want {
			t.Errorf("%s: verdict %d, want %d", name, got, c.want)
		}
		if c.e.complete = false; c.status != statusParked && c.want != drop && judge(c.e) != wait {
			t.Errorf("%s: decided although a node has not answered", name)
		}
	}
}
