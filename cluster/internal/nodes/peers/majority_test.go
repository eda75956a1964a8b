package peers

import (
	"strings"
	"testing"
	"time"
)

// A node knows whether it sees most of those that there were, however they came and went.
func TestMajority(t *testing.T) {
	now := time.Now()
	ids := func(s string) []string { return strings.Split(s, "") }
	var m majority
	for _, living := range []string{"a", "ab", "abcde", "abcd", "abc", "ab"} { // one after the other: the rest is still most of those before
		now = now.Add(recentDeath + time.Second)
		if m.look(now, ids(living), nil, nil); m.minority(ids(living)) {
			t.Errorf("%s are a minority: %+v", living, m)
		}
	}
	for _, living := range []string{"abcde", "abcd", "abc", "ab"} { // one split, noticed over some seconds
		now = now.Add(time.Second)
		m.look(now, ids(living), nil, nil)
	}
	later := now.Add(time.Minute)
	for _, living := range []string{"ab", "a", "ab", "abxyz"} {
		if m.look(later, ids(living), nil, nil); !m.minority(ids(living)) {
			t.Errorf("%s of 5 are no minority", living)
		}
	}
	if m.look(later, ids("abcx"), nil, nil); m.minority(ids("abcx")) {
		t.Error("3 of 5 are a minority")
	}
	m.look(later, ids("abcde"), nil, nil)
	for _, id := range ids("cde") {
		m.left(id)
	}
	if m.look(later, ids("ab"), nil, nil); m.minority(ids("ab")) {
		t.Error("2 are a minority, though three others said that they leave")
	}
	m.look(later, ids("abcde"), nil, nil)
	if m.look(later.Add(2*MajorityMemory), ids("a"), nil, nil); m.minority(ids("a")) {
		t.Error("isolated for ever")
	}

	m = majority{} // x takes the place of a, whose death membership has not noticed yet, before c and d are lost
	m.look(now, ids("abcd"), nil, nil)
	m.look(now.Add(time.Second), ids("abcdx"), map[string]bool{"a": true}, nil)
	m.look(now.Add(5*time.Second), ids("bx"), nil, nil)
	if !m.small(ids("bx")) || m.small(ids("bxyz")) {
		t.Errorf("two of four are no small part, or four are: %+v", m)
	}

	m = majority{} // the same where the host of a was lost in silence
	m.look(now, ids("abcd"), nil, nil)
	m.look(now.Add(time.Second), ids("abcdx"), nil, map[string]bool{"a": true})
	m.look(now.Add(time.Minute), ids("abcdx"), nil, map[string]bool{"a": true, "c": true, "d": true})
	if !m.small(ids("bx")) || m.small(ids("bxyz")) {
		t.Errorf("with silent nodes: %+v", m)
	}

	m = majority{}
	m.look(now, ids("abcde"), nil, nil)
	settled := func(who string) func(string) bool { return func(id string) bool { return strings.Contains(who, id) } }
	for _, c := range []struct {
		after   time.Duration
		settled string
		small   bool
	}{
		{trustAfter - time.Second, "bxy", true}, // they may not have noticed the split yet
		{trustAfter, "xy", true},                // new ones on a small island are sure, too
		{trustAfter, "bxy", false},
	} {
		later := now.Add(c.after)
		if m.look(later, ids("abxy"), nil, nil); !m.small(ids("abxy")) {
			t.Fatal("2 of 5 are most of them")
		}
		if m.follow(later, ids("abxy"), settled(c.settled)); m.small(ids("abxy")) != c.small {
			t.Errorf("%v after the split %q see most of the cluster: in doubt is %v", c.after, c.settled, !c.small)
		}
	}
}
