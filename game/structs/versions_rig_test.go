package structs_test

import (
	"cmp"
	"encoding/json"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

// depot is a match whose game stores one value, and changes its version. Values are given as package json has them.
type depot struct {
	*testing.T
	sim    *gametest.Sim
	kind   string
	task   string   // the value that the next Step stores
	seen   []string // by handlers, or in the last Step
	parcel []byte   // a grant, transfer or save outside the match
	writer uint32   // the highest version that has written it
	player uint32
}

// depotGame returns a version of the game, with its own type of value.
type depotGame func(d *depot, version uint32) game.Def

type depotState[T any] struct {
	Ticks int32 `show:"all"`
	Held  map[uint32]*T
}

func depotOf[T any](d *depot, version uint32) game.Def {
	def := game.Def{Name: "depot", Version: version, Hz: 10, Saves: true}
	see := func(v T) {
		text, _ := json.Marshal(v)
		d.seen = append(d.seen, string(text))
	}
	task := func() (v T, ok bool) {
		text := d.task
		d.task = ""
		return v, json.Unmarshal([]byte(text), &v) == nil
	}
	if d.isHeld() {
		return holdingDepot(d, def, see, task)
	}
	type S = depotState[bool]
	grant, transfer := structs.Grant[T]{Name: "x"}, structs.Transfer[T]{Name: "x"}
	service := structs.Service[T, bool]{Name: "x"}
	return structs.Rules[S]{
		Def: def,
		Step: func(_ *S, t *structs.Tick) {
			switch v, ok := task(); {
			case !ok:
			case d.kind == "timer":
				t.After(0.2, v)
			case d.kind == "answer":
				service.Call(t, v)
			case d.kind == "grant" || d.kind == "outcome of a grant":
				grant.Send(t, "ada", v)
			default:
				transfer.Send(t, game.Destination{Name: "there"}, v)
			}
		},
		Handlers: []structs.Handler[S]{
			structs.Timer(func(_ *S, _ *structs.Tick, v T) { see(v) }),
			structs.Answer(service, func(_ *S, _ *structs.Tick, v T, _ bool, _ error) error { see(v); return nil }),
			structs.Receive(grant, func(_ *S, _ *structs.Tick, _ uint32, v T) error { see(v); return nil }),
			structs.GrantOutcome(grant, func(_ *S, _ *structs.Tick, _ string, v T, _ error) { see(v) }),
			structs.Arrival(transfer, func(_ *S, _ *structs.Tick, v T, _ game.Arrival) { see(v) }),
			structs.Outcome(transfer, func(_ *S, _ *structs.Tick, v T, _ game.TransferResult) { see(v) }),
		},
	}.Game()
}

// holdingDepot reads and writes its value in every tick.
func holdingDepot[T any](d *depot, def game.Def, see func(T), task func() (T, bool)) game.Def {
	type S = depotState[T]
	r := structs.Rules[S]{
		Def:  def,
		Join: func(s *S, _ *structs.Tick, p game.Player) { s.Held = map[uint32]*T{p.Number: new(T)} },
	}
	r.Step = func(s *S, t *structs.Tick) {
		held, err := s.Held[d.player], error(nil)
		switch d.kind {
		case "save outside the state":
			*held, err = structs.Saved[T](t, d.player)
			defer func() { d.check(structs.SetSaved(t, d.player, *held)) }()
		case "save outside a match":
			var encode func() ([]byte, error)
			held = new(T)
			encode, err = structs.OpenSave(nil, d.parcel, cmp.Compare(d.writer, def.Version), held)
			defer func() { d.parcel, _ = encode() }()
		}
		d.check(err)
		if v, ok := task(); ok {
			*held = v
		}
		d.seen = nil
		see(*held)
	}
	if d.kind == "save of an online player" || d.kind == "save of an absent player" {
		r.Handlers = append(r.Handlers, structs.PlayerSave(func(s *S, n uint32) *T { return s.Held[n] }))
	}
	return r.Game()
}

func (d *depot) isHeld() bool { return d.kind == "state" || d.kind[:4] == "save" }

func (d *depot) check(err error) {
	d.Helper()
	if err != nil {
		d.Fatal(err)
	}
}

// open starts a new match, which a player enters with a save.
func (d *depot) open(def game.Def, save []byte) {
	var err error
	d.sim, err = gametest.New(def, game.Setup{})
	d.check(err)
	d.player = d.sim.Join(game.Player{ID: "ada"})
	d.sim.Saves = map[uint32][]byte{d.player: save}
	d.sim.LaterSaves = map[uint32]bool{d.player: d.writer > def.Version}
	d.sim.EarlierSaves = map[uint32]bool{d.player: d.writer < def.Version}
	d.sim.Step()
}

// newDepot stores a value. Grants and arrivals go to a match that has never had the sender's version.
func newDepot(t *testing.T, kind string, g depotGame, version uint32, value string) *depot {
	d := &depot{T: t, kind: kind, task: value, writer: version}
	d.open(g(d, version), nil)
	switch kind {
	case "grant":
		sent, _ := d.sim.Calls[0].Grant()
		d.parcel, d.sim = sent.Data, nil
	case "arrival":
		d.parcel, d.sim = d.sim.Transfers[0].Data, nil
	}
	return d
}

// deploy changes the version without running a tick, unless it needs a new match.
func (d *depot) deploy(g depotGame, version uint32) {
	def := g(d, version).WithDefaults()
	if d.isHeld() {
		d.writer = max(d.writer, version)
	}
	switch {
	case d.sim == nil:
		d.open(def, nil)
	case d.kind == "save of an absent player":
		d.open(def, d.sim.Saves[d.player])
	default:
		d.sim.LaterSaves[d.player] = d.writer > version
		d.check(migrateSim(d.sim, def))
	}
}

func migrateSim(s *gametest.Sim, def game.Def) error {
	m, err := def.New(s.Setup)
	if err == nil {
		err = m.Load(s.Match.Save(nil))
	}
	if err != nil {
		return err
	}
	change := game.Migration{From: s.Def.Version, To: def.Version, Hz: s.Setup.Hz}
	s.Def, s.Match = def.WithDefaults(), m
	m.(game.Migrator).Migrate(&game.Tick{N: s.Tick, Rand: game.NewRand(1), Players: s.Players, Host: s}, change)
	return nil
}

// want delivers what is pending. The game must then see a value once, or nothing for "".
func (d *depot) want(value string) {
	d.Helper()
	s, marked := d.sim, []byte(journal.MarkSave(string(d.parcel), d.writer))
	switch d.seen = nil; {
	case len(s.Calls) > 0:
		s.Answer(0, []byte("true"), nil)
	case len(s.Transfers) > 0:
		s.Settle(0, game.ErrCallRefused)
	case d.parcel != nil && d.kind == "arrival":
		s.Arrive(game.Arrival{Kind: "x", Data: marked})
		d.parcel = nil
	case d.parcel != nil && d.kind == "grant":
		head, g := [12]byte{byte(d.player)}, game.Grant{Kind: "x", To: "ada", Data: marked}
		if _, err := s.Invoke(game.GrantService, append(head[:], g.Call().Request...)); err == nil {
			d.parcel = nil
		}
	}
	s.Run(5)
	if len(d.seen) != min(len(value), 1) || value != "" && d.seen[0] != value {
		d.Fatalf("version %d sees %v, want %s; log: %q", s.Def.Version, d.seen, value, s.Logged)
	}
}
