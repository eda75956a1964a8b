package inquiry

import (
	"cmp"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
)

func TestJudgeAFileThatHasFollowedItsMatch(t *testing.T) {
	self := claim{Node: "o2"}
	other, fresh := claim{Node: "s2", Folder: "fs"}, claim{Node: "x", Folder: "fx"}
	for name, c := range map[string]struct {
		heirs  []string
		claims []claim
		want   Verdict
	}{
		"its heir is back":      {[]string{"fs"}, []claim{self, other}, Resume},
		"its heir is away":      {[]string{"fs"}, []claim{self}, Wait},
		"its heir was replaced": {[]string{"fs"}, []claim{self, fresh}, Wait},
		"its heir has a copy":   {[]string{"fs"}, []claim{self, {Node: "s", Folder: "fs", Maybe: true}}, Wait},
		"its heir had it":       {[]string{"fs"}, []claim{self, {Node: "s2", Folder: "fs", Has: true}}, Drop},
		"it has no heir":        {nil, []claim{self}, Resume},
	} {
		e := evidence{claims: c.claims, complete: true, waited: time.Minute, patience: absencePatience}
		e.file = &matchfile.Description{
			Status: matchfile.GivenUp, Anchor: "a", Nodes: 2, Heirs: c.heirs, Match: vocab.Match{Epoch: 3},
		}
		if got := judge(e); got != c.want {
			t.Errorf("%s: verdict %d, want %d", name, got, c.want)
		}
	}
}

func TestJudge(t *testing.T) {
	const marker, givenUp, parked = matchfile.Marker, matchfile.GivenUp, matchfile.Parked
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
		status matchfile.Status
		e      evidence
		want   Verdict
	}{
		"both are back":     {givenUp, evidence{claims: all}, Resume},
		"it runs elsewhere": {givenUp, evidence{claims: back(func(c *claim) { c.Has = true })}, Drop},
		"the standby has a copy": {givenUp, evidence{claims: back(func(c *claim) { c.Maybe = true }),
			waited: long}, Wait},
		"there was a later owner": {
			givenUp, evidence{claims: back(func(c *claim) { c.Term = 4 }), waited: lossDelay}, Lose,
		},
		"the later owner is away": {
			givenUp, evidence{claims: back(func(c *claim) { c.Term, c.Owner = 4, "z" }),
				waited: time.Minute}, Wait,
		},
		"the later owner was replaced": {
			marker, evidence{claims: back(func(c *claim) { c.Term, c.Owner = 4, "z" }),
				waited: time.Minute, restored: time.Minute}, Wait,
		},
		"the later owner has exited": {
			marker, evidence{claims: append(fresh[:2:2], claim{Node: "y", Term: 4}), exited: true, major: true,
				waited: time.Minute}, Wait,
		},
		"the later owner stays away": {
			marker, evidence{claims: back(func(c *claim) { c.Term, c.Owner = 4, "z" }), waited: long}, Lose,
		},
		"the later owner has restarted": {
			marker, evidence{claims: back(func(c *claim) { c.Term, c.Owner = 4, "s" }), waited: lossDelay}, Lose,
		},
		"strict after a restart": {marker, evidence{claims: fresh, strict: true, waited: long}, Wait},
		"a folder is awaited":    {givenUp, evidence{claims: back(func(c *claim) { c.Awaiting = true })}, Wait},
		"results were dropped": {
			givenUp, evidence{claims: back(func(c *claim) { c.Forgot = true }), waited: lossDelay}, Unknown,
		},
		"but the standby has run all along": {
			givenUp, evidence{claims: back(func(c *claim) { c.Forgot, c.Node, c.Term = true, "s", 3 })}, Resume,
		},
		"the witness is away": {givenUp, evidence{claims: all[:2], waited: time.Minute}, Wait},
		"and stays away":      {givenUp, evidence{claims: all[:2], waited: long}, Lose},
		"back after an hour":  {givenUp, evidence{claims: all[:2], waited: time.Hour, missed: time.Minute}, Wait},
		"cut off for an hour": {givenUp, evidence{claims: all[:1], silent: true, waited: time.Hour}, Wait},
		"both were replaced": {givenUp, evidence{claims: aware, waited: time.Minute, restored: lossDelay},
			Lose},
		"while the owner was cut off": {givenUp, evidence{claims: aware, blind: true, waited: time.Minute,
			restored: lossDelay}, Wait},
		"or down": {marker, evidence{claims: fresh, waited: time.Minute, restored: lossDelay}, Wait},
		"but the witness has run all along": {givenUp, evidence{
			claims: append(aware[:2:2], claim{Node: "w", Folder: "fw", Term: 3}), blind: true, waited: time.Minute,
			restored: lossDelay}, Lose},
		"but may still run": {givenUp, evidence{claims: fresh, silent: true, waited: long / 2,
			restored: long / 2}, Wait},
		"both have exited": {givenUp, evidence{claims: aware[:2], exited: true, major: true,
			waited: lossDelay}, Lose},
		"silent for long": {givenUp, evidence{claims: fresh, silent: true, waited: long}, Lose},
		"silent, and strict": {givenUp, evidence{claims: fresh, silent: true, strict: true, waited: long},
			Wait},
		"restarted in a minority": {marker, evidence{claims: all[:1], waited: time.Hour}, Wait},
		"awaited in a full cluster": {
			givenUp, evidence{claims: back(func(c *claim) { c.Awaiting, c.Parked = true, true }),
				waited: time.Minute, restored: time.Minute}, Wait,
		},
		"a marker at first":      {marker, evidence{claims: all}, Wait},
		"a marker later":         {marker, evidence{claims: all, waited: lossDelay}, Lose},
		"parked, all are back":   {parked, evidence{claims: all}, Resume},
		"parked, alone":          {parked, evidence{claims: all[:1]}, Wait},
		"parked, alone for long": {parked, evidence{claims: all[:1], waited: parkedPatience}, Resume},
		"parked in a backup":     {parked, evidence{claims: back(func(c *claim) { c.Has = true })}, Drop},
	} {
		c.e.complete, c.e.patience, c.e.missed = true, absencePatience, cmp.Or(c.e.missed, c.e.waited)
		c.e.file = &matchfile.Description{
			Status: c.status, Nodes: 3, Members: []string{"fs", "fw"}, Match: vocab.Match{Epoch: 3, Standby: "s",
				Witness: "w"},
		}
		if got := judge(c.e); got != c.want {
			t.Errorf("%s: verdict %d, want %d", name, got, c.want)
		}
		if c.e.complete = false; c.status != parked && c.want != Drop && judge(c.e) != Wait {
			t.Errorf("%s: decided although a node has not answered", name)
		}
	}
}
