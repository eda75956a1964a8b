package guard

import "testing"

func TestRenew(t *testing.T) {
	for nodes := 1; nodes <= 3; nodes++ {
		s := newSim(t, 1, nodes, Config{})
		s.run(1000)
		n := s.nodes[0]
		want := n.g.list
		n.g.Renew(s.now)
		n.act()
		s.run(1000)
		got := n.g.list
		if got.Epoch != want.Epoch+1 || got.Since != want.Since || got.members() != want.members() {
			t.Errorf("%d nodes: list %+v after %+v", nodes, got, want)
		}
	}
}

// A member without a majority gives up after LostAfter, or after Await more if the others may only be silent.
func TestAwait(t *testing.T) {
	const lostAfter, await = 15_000, 60_000
	for _, c := range []struct {
		seat     int
		volatile bool
		loss     Loss
		want     int64
	}{
		{0, false, Silence, lostAfter}, {1, false, Silence, lostAfter}, {2, false, Silence, lostAfter + await},
		{0, true, Silence, lostAfter + await}, {1, true, EOF, lostAfter + await},
		{0, true, Gone, lostAfter}, {2, true, Gone, lostAfter},
	} {
		s := newSim(t, 1, 3, Config{Await: await, Volatile: c.volatile})
		members := s.protected(300).g.list.members()
		s.run(200)
		g, now := s.nodes[s.node(members[c.seat])].g, s.now
		for _, id := range members {
			g.Down(now, id, c.loss)
		}
		for !g.over && now < s.now+2*await {
			now = g.Deadline()
			g.Tick(now)
			g.Actions()
		}
		if now-s.now != c.want {
			t.Errorf("%+v: gave up after %d ms", c, now-s.now)
		}
	}
}
