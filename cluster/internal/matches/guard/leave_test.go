package guard

import "testing"

// The owner drops members that are healthy, and keeps the match.
func TestShrink(t *testing.T) {
	for seed := range uint64(20) {
		s := newSim(t, seed, 3, Config{})
		n := s.protected(300)
		s.run(200)
		before := n.g.list
		n.g.Shrink(s.now)
		n.act()
		s.run(1000)
		// One epoch alone, and at least one in which it takes members again.
		if m := s.protected(1500); m != n || n.g.list.Epoch < before.Epoch+2 {
			s.fatalf("owner %s, list %+v after %+v", m.id, n.g.list, before)
		}
	}
}

func TestAbstain(t *testing.T) {
	s := newSim(t, 1, 3, Config{})
	owner := s.protected(300)
	s.run(200)
	standby := s.nodes[s.node(owner.g.list.Standby)].g
	standby.Abstain(s.now, true)
	standby.Down(s.now, owner.id, EOF)
	if standby.Pending() {
		t.Fatal("a standby that abstains asks for the match")
	}
	standby.Abstain(s.now, false)
	if !standby.Pending() {
		t.Fatal("the standby does not ask for the match")
	}
}

// A standby proposes nothing that a silent witness could still vote for when the standby has long exited.
func TestNoProposalWaitsForASilentWitness(t *testing.T) {
	for name, ownerLoss := range map[string]Loss{"owner silent": Silence, "owner hung up": EOF} {
		s := newSim(t, 1, 3, Config{})
		list := s.protected(300).g.list
		s.run(200)
		standby := s.nodes[s.node(list.Standby)].g
		if ownerLoss == EOF { // else it has not noticed yet
			standby.Down(s.now, list.Witness, Silence)
		}
		standby.Down(s.now, list.Owner, ownerLoss)
		standby.Tick(s.now + standby.cfg.Suspect)
		standby.Abstain(s.now, true)
		standby.Receive(s.now, list.Witness, &Message{Kind: KindPromise, Epoch: list.Epoch, Ballot: 1})
		if standby.prop.phase != prepared || standby.voted != 0 {
			t.Errorf("%s: phase %d, voted in ballot %d", name, standby.prop.phase, standby.voted)
		}
	}
}
