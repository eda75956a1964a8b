package local

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash/crc64"
	"maps"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
	"github.com/overtime-server/overtime/netcode/token"
)

const (
	tokenLife = 365 * 24 * time.Hour // its key ends with the Match
	arrival   = 5 * time.Second      // for which bots wait for a player who has a token
)

// A Player is a person on this device.
type Player struct {
	ID   string `json:"id"`
	Name string `json:"name"`
	Team uint32 `json:"team"`
}

// Players returns the people who have a seat.
func (m *Match) Players() []Player { return people(m.match.Info()) }

func people(i *loop.Info) []Player {
	list := []Player{}
	for _, p := range i.Roster {
		if !p.Bot {
			list = append(list, Player{p.ID, p.Name, p.Team})
		}
	}
	return list
}

// Enter returns a player token. Without an id, the name says who the player is, and without that the order of calls.
// options is their JSON for game.Def.Options, or nil. The door is asked when they connect.
func (m *Match) Enter(p Player, options []byte) (string, error) {
	i := m.match.Info()
	checked, err := loop.CheckOptions(&m.cfg.Game, options)
	if err != nil {
		return "", err
	}
	if i.Outcome != 0 {
		return "", errors.New("the local match is over: call local again for the next one")
	}
	if p.ID != "" && (!token.ValidID(p.ID) || loop.IsStandIn(p.ID)) {
		return "", fmt.Errorf("id %q must have 1 to %d printable ASCII characters without spaces, and not be a bot's",
			p.ID, token.MaxID)
	}
	p.Name = token.CleanName(p.Name)
	m.mu.Lock()
	if p.ID == "" && p.Name == "" {
		m.unnamed++
		p.ID = fmt.Sprint("guest-", m.unnamed)
	} else if p.ID == "" {
		p.ID = fmt.Sprintf("name-%.10x", sha256.Sum256([]byte(p.Name)))
	}
	m.coming[p.ID], m.options[p.ID] = time.Now().Add(arrival), checked
	m.mu.Unlock()
	if p.Name != "" && i.Seated(p.ID) {
		_, _ = m.match.Rename(p.ID, p.Name) // the roster shows whether the game allows that
	}
	return m.keys.SignPlayer(token.Player{
		Match: i.ID, ID: p.ID, Name: cmp.Or(p.Name, "Guest"), Team: p.Team, Renames: true,
		Expiry: time.Now().Add(tokenLife),
	})
}

// awaitsPlayer reports whether somebody is on their way. A game may lock the match as soon as bots have filled it.
func (m *Match) awaitsPlayer(i *loop.Info) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.DeleteFunc(m.coming, func(id string, until time.Time) bool { return i.Seated(id) || time.Now().After(until) })
	return len(m.coming) > 0
}

// identify is netcode.Config.Identify. A connection brings the options of its player's last Enter.
func (m *Match) identify(_ context.Context, _ *netcode.Match, a *loop.Attach) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	a.Who.Options = m.options[a.Who.ID]
	return nil
}

// admit is netcode.Config.Admit. No other match has the saves, so a player always has the same lease.
func (m *Match) admit(_ context.Context, in *netcode.Match, a *loop.Attach) (err error) {
	i := in.Info()
	if !m.cfg.Game.Saves || a.Resume || a.Who.Bot {
		return nil
	}
	a.Who.Lease = crc64.Checksum([]byte(a.Who.ID), crc64.MakeTable(crc64.ISO)) | 1<<63
	if slices.Contains(i.Parting, a.Who.Lease) {
		return fmt.Errorf("%w: it is paused", netcode.ErrBusy) // and the game has yet to save what they have left with
	}
	head := in.Header()
	a.Who.Save, err = m.archive.save(a.Who.ID, head.SaveLimitFor(game.MaxLargeSave))
	return err
}
