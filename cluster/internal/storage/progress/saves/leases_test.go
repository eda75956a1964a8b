package saves

import (
	"context"
	"log/slog"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

// sleepingRows is a store in which the player has a seat in every match.
type sleepingRows struct {
	host.Disk
	matches []vocab.Match
}

func (d sleepingRows) Seated(context.Context, host.Scope, []string) ([]vocab.Match, error) {
	return d.matches, nil
}

// flushM1 flushes a lease of the match "m1". owner answers for the only node.
func flushM1(t *testing.T, disk sleepingRows, known bool, owner func(*routing.Router) presence) (presence, error) {
	p := peers.New(peers.Config{ID: "n"})
	defer p.Close()
	s := &Service{cfg: Config{Peers: p}, host: host.New(host.Config{Peers: p})}
	s.router = routing.New(routing.Config{Peers: p, Log: slog.New(slog.DiscardHandler)})
	s.host.UseDisk(disk)
	if known {
		s.router.Announce(directory.Record{Match: "m1", Epoch: 1})
	}
	answer := func(context.Context, string, flushRequest) (flushResponse, error) {
		return flushResponse{Node: "n", Presence: owner(s.router)}, nil
	}
	p.Serve(peers.Handle(flushMethod, answer))
	found, err := s.flush(t.Context(), flushRequest{Lease: store.Lease{Match: "m1", Lease: 1}, Player: "ann"})
	return found.Presence, err
}

// The record of a match that has fallen asleep stays live until the owner's next batch.
func TestSeatIsFoundInAMatchThatHasJustFallenAsleep(t *testing.T) {
	disk := sleepingRows{matches: []vocab.Match{{ID: "m1"}}}
	if found, err := flushM1(t, disk, true, func(*routing.Router) presence { return absent }); found != offline {
		t.Errorf("presence %d, want %d: %v", found, offline, err)
	}
}

func TestRecordArrivesDuringAFlush(t *testing.T) {
	for since, moved := range map[uint32]bool{1: false, 2: true} {
		_, err := flushM1(t, sleepingRows{}, false, func(r *routing.Router) presence {
			r.Announce(directory.Record{Match: "m1", Epoch: 2, Since: since})
			return online
		})
		if (err != nil) != moved {
			t.Errorf("owner since epoch %d: %v", since, err)
		}
	}
}
