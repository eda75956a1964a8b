// Package replay plays recorded matches again, as fast as the machine can, and compares the state after every tick with the recorded hash. It
// names the first tick that differs, continues from the next checkpoint, and says where a file is torn or damaged.
package replay

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// Report says what came of a replay, see cluster.ReplayReport.
type Report struct {
	Match         string
	Epoch         uint32
	Game          string
	Version       uint32
	Started       time.Time
	Players       int
	TickHz        int
	Ticks         int
	LastTick      uint32
	Seconds       float64
	ReplaySeconds float64
	Speed         float64
	VoidTicks     int
	Checkpoints   int
	Differences   int
	First         uint32
	What          string
	Fields        string
	End           string
	Torn          string
	Corrupt       string
	OK            bool
}

// Hooks are called while a match is replayed; each may be nil.
type Hooks struct {
	After  func(c *loop.Core)             // after every tick that went well; c must not be changed or kept
	Differ func(tick uint32, what string) // at the first tick of each stretch that leads to other states than the recorded ones, and where fields that differ are known
}

// Run plays a recorded match again, see cluster.Replay.
func Run(ctx context.Context, r io.Reader, games []game.Def) (*Report, error) {
	return Watch(ctx, r, games, Hooks{})
}

// Watch does what Run does, and tells what happens on the way.
func Watch(ctx context.Context, r io.Reader, games []game.Def, hooks Hooks) (*Report, error) {
	jr, err := journal.NewReader(r)
	if err != nil {
		var bad *journal.CorruptError
		if errors.As(err, &bad) {
			return &Report{Corrupt: bad.Error()}, nil
		}
		return nil, err
	}
	h := jr.Header()
	p := &run{Hooks: hooks, players: players{ids: map[string]bool{}, numbers: map[uint32]bool{}}}
	p.report = Report{Match: h.Match, Epoch: h.Epoch, Game: h.Game, Version: h.Version, TickHz: h.Hz}
	if h.Started > 0 {
		p.report.Started = time.UnixMilli(h.Started).UTC()
	}
	core, noCore := p.coreOf(games, h)
	if noCore == nil {
		p.core = core
	}
	began := time.Now()
	for err == nil {
		if err = ctx.Err(); err != nil {
			return nil, err
		}
		err = p.next(jr)
	}
	if err = p.ended(err); err != nil {
		return nil, err
	}
	p.report.Players = p.players.count()
	p.report.Seconds = float64(p.report.Ticks) / float64(max(1, h.Hz))
	if noCore != nil {
		return &p.report, noCore
	}
	p.report.measure(time.Since(began))
	return &p.report, nil
}

// coreOf builds the match with the rules that it was played by. Its error says what is missing.
func (p *run) coreOf(games []game.Def, h journal.Header) (*loop.Core, error) {
	have := "does not have this game"
	for _, g := range games {
		if g.Name == h.Game && g.Version == h.Version {
			p.kinds = loop.Kinds(g)
			begin := g.New
			g.New = func(s game.Setup) (m game.Match, err error) {
				m, err = begin(s)
				p.world = m
				return m, err
			}
			return newCore(g, h)
		}
		if g.Name == h.Game {
			have = fmt.Sprintf("has version %d", g.Version)
		}
	}
	return nil, fmt.Errorf("the recording requires version %d of game %s; this program %s", h.Version, h.Game, have)
}

// newCore builds the match; rules that panic on a header that they do not like give an error.
func newCore(def game.Def, h journal.Header) (c *loop.Core, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("game %s: panic: %v", def.Name, p)
		}
	}()
	return loop.NewCore(def, h)
}

// run is a replay on its way.
type run struct {
	Hooks
	report  Report
	players players
	core    *loop.Core // nil: the journal is only read
	kinds   []game.Kind
	world   game.Match // the core's
	lost    bool       // the core's state is of no use until the next checkpoint
	differ  bool       // the last record differed
}

// next takes one block.
func (p *run) next(jr *journal.Reader) error {
	e, err := jr.Next()
	if err != nil {
		return err
	}
	p.report.LastTick = e.Tick
	switch e.Kind {
	case journal.KindRecord:
		p.players.see(e.Record)
		p.record(e.Record)
	case journal.KindCheckpoint:
		if p.core != nil {
			p.checkpoint(e.Tick, e.State)
		}
	case journal.KindEnd:
		p.report.End = e.Reason
	}
	return nil
}

func (p *run) record(rec *journal.Record) {
	if p.lost {
		return
	}
	p.report.Ticks++
	if loop.Withholds(rec) {
		p.report.VoidTicks++
	}
	if p.core == nil {
		return
	}
	err := p.try(func() error { return p.core.Replay([]journal.Record{*rec}) })
	var other *loop.DivergedError
	before := p.differ
	p.differ = err != nil
	p.lost = err != nil && !errors.As(err, &other)
	if err != nil {
		p.difference(rec.Tick, err)
		if !before && p.Differ != nil {
			p.Differ(rec.Tick, err.Error())
		}
	}
	if p.After != nil && !p.lost {
		p.After(p.core)
	}
}

// checkpoint compares the state with the recorded one, and takes that over if they differ or if the journal begins here.
func (p *run) checkpoint(tick uint32, state []byte) {
	begins := p.report.Ticks == 0
	same := !p.lost && p.core.Tick() == tick && p.core.HasState(state)
	if !begins {
		p.report.Checkpoints++
	}
	if same {
		return
	}
	if !begins && !p.lost && !p.differ {
		p.difference(tick, fmt.Errorf("tick %d: the checkpoint does not match the replayed state", tick))
	}
	var is *picture
	if !begins && !p.lost {
		_ = p.try(func() error { is = take(p.kinds, p.core, p.world); return nil })
	}
	err := p.try(func() error { return p.core.Load(state) })
	p.lost, p.differ = err != nil, false
	switch {
	case err != nil:
		p.difference(tick, fmt.Errorf("tick %d: cannot load the checkpoint: %w", tick, err))
	case is != nil:
		_ = p.try(func() error { p.name(tick, is.differences(take(p.kinds, p.core, p.world))); return nil })
	}
}

// name says which fields differ at a checkpoint: before it, only hashes tell that something does.
func (p *run) name(tick uint32, fields string) {
	if p.report.Fields == "" {
		p.report.Fields = fmt.Sprintf("by tick %d: %s", tick, fields)
	}
	if p.Differ != nil {
		p.Differ(tick, fields)
	}
}

// try turns a panic of the rules into an error.
func (p *run) try(f func() error) (err error) {
	defer func() {
		if x := recover(); x != nil {
			err = fmt.Errorf("tick %d: the game panicked: %v", p.core.Tick(), x)
		}
	}()
	return f()
}

func (p *run) difference(tick uint32, err error) {
	if p.report.Differences == 0 {
		p.report.First, p.report.What = tick, err.Error()
	}
	p.report.Differences++
}

// ended sorts out why there is no next block; what is returned is an error of the network.
func (p *run) ended(err error) error {
	var torn *journal.TornError
	var bad *journal.CorruptError
	switch {
	case errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF):
	case errors.As(err, &torn):
		p.report.Torn, p.report.LastTick = torn.Error(), torn.Tick
	case errors.As(err, &bad):
		p.report.Corrupt, p.report.LastTick = bad.Error(), bad.After
	default:
		return err
	}
	return nil
}

func (r *Report) measure(took time.Duration) {
	r.ReplaySeconds = took.Seconds()
	if took > 0 {
		r.Speed = r.Seconds / took.Seconds()
	}
	r.OK = r.Differences == 0 && r.Corrupt == ""
}
