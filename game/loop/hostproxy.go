package loop

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
)

// HostProxy passes all that game logic asks of its host on to the one that To returns at that moment. A wrapper of a
// host embeds it, because embedding a game.Host would hide its hosting.Extras.
type HostProxy struct {
	To   func() game.Host
	Done func() // optional; ends each call that began with To, even after a panic, so that the two can hold a lock
}

var _ hosting.Host = HostProxy{}

func (h HostProxy) done() {
	if h.Done != nil {
		h.Done()
	}
}

// Inputs implements game.Host.
func (h HostProxy) Inputs(player uint32) []game.Input {
	defer h.done()
	return h.To().Inputs(player)
}

// NewID implements game.Host.
func (h HostProxy) NewID() uint32 { defer h.done(); return h.To().NewID() }

// NextID implements hosting.Extras.
func (h HostProxy) NextID() uint32 { defer h.done(); return hosting.Of(h.To()).NextID() }

// Send implements game.Host.
func (h HostProxy) Send(to game.Channel, msg []byte) { defer h.done(); h.To().Send(to, msg) }

// SetTeam implements game.Host.
func (h HostProxy) SetTeam(player, team uint32) { defer h.done(); h.To().SetTeam(player, team) }

// Kick implements game.Host.
func (h HostProxy) Kick(player uint32, why string) { defer h.done(); h.To().Kick(player, why) }

// End implements game.Host.
func (h HostProxy) End(result []byte) { defer h.done(); h.To().End(result) }

// Finish implements game.Host.
func (h HostProxy) Finish(result []byte) { defer h.done(); h.To().Finish(result) }

// Lineup implements game.Host.
func (h HostProxy) Lineup() game.Lineup { defer h.done(); return h.To().Lineup() }

// CallOff implements game.Host.
func (h HostProxy) CallOff(result []byte, match bool) {
	defer h.done()
	h.To().CallOff(result, match)
}

// Lock implements game.Host.
func (h HostProxy) Lock(on bool) { defer h.done(); h.To().Lock(on) }

// Saved implements game.Host.
func (h HostProxy) Saved(player uint32) []byte { defer h.done(); return h.To().Saved(player) }

// Save implements game.Host.
func (h HostProxy) Save(player uint32, data []byte) { defer h.done(); h.To().Save(player, data) }

// FinalScore implements game.Host.
func (h HostProxy) FinalScore(player uint32, points int32) {
	defer h.done()
	h.To().FinalScore(player, points)
}

// SetAbsent implements game.Host.
func (h HostProxy) SetAbsent(player uint32, absent bool) {
	defer h.done()
	h.To().SetAbsent(player, absent)
}

// Reseed implements game.Reseeder.
func (h HostProxy) Reseed() { defer h.done(); h.To().Reseed() }

// Emit implements game.Host.
func (h HostProxy) Emit(name string, data []byte) { defer h.done(); h.To().Emit(name, data) }

// Call implements game.Host.
func (h HostProxy) Call(c game.Call) error { defer h.done(); return h.To().Call(c) }

// Transfer implements game.Host.
func (h HostProxy) Transfer(x game.Transfer) error { defer h.done(); return h.To().Transfer(x) }

// Log implements game.Host.
func (h HostProxy) Log(message string, args ...any) {
	if h.Done != nil { // the game's String methods may hang, so they must not run under a lock
		args = newLogLine(message, args).Args
	}
	defer h.done()
	h.To().Log(message, args...)
}

// Saw implements game.Host.
func (h HostProxy) Saw(player, row uint32) []int32 {
	defer h.done()
	return h.To().Saw(player, row)
}

// SawAt is for package structs.
func (h HostProxy) SawAt(player, row, tick uint32) []int32 {
	defer h.done()
	return hosting.Of(h.To()).SawAt(player, row, tick)
}

// RevisedInput is for package structs.
func (h HostProxy) RevisedInput() bool { defer h.done(); return hosting.Of(h.To()).RevisedInput() }

// Repeats is for package structs.
func (h HostProxy) Repeats(player uint32) uint32 {
	defer h.done()
	return hosting.Of(h.To()).Repeats(player)
}

// LastInput is for package structs.
func (h HostProxy) LastInput(player uint32) game.Input {
	defer h.done()
	return hosting.Of(h.To()).LastInput(player)
}

// SawByKeyOnly is for package structs.
func (h HostProxy) SawByKeyOnly() bool { defer h.done(); return hosting.Of(h.To()).SawByKeyOnly() }

// SaveIsLater is for package structs.
func (h HostProxy) SaveIsLater(player uint32) bool {
	defer h.done()
	return hosting.Of(h.To()).SaveIsLater(player)
}

// SaveIsEarlier is for package structs.
func (h HostProxy) SaveIsEarlier(player uint32) bool {
	defer h.done()
	return hosting.Of(h.To()).SaveIsEarlier(player)
}

// Leaver is for package structs.
func (h HostProxy) Leaver(player uint32) game.Player {
	defer h.done()
	return hosting.Of(h.To()).Leaver(player)
}

// Options is for game.Tick.Options.
func (h HostProxy) Options(player uint32) string {
	defer h.done()
	return hosting.Of(h.To()).Options(player)
}

// NotePredicted is for package structs.
func (h HostProxy) NotePredicted(to game.Channel, msg []byte) {
	defer h.done()
	hosting.Of(h.To()).NotePredicted(to, msg)
}

// Publish is for package structs.
func (h HostProxy) Publish(p game.Publication, by hosting.Publisher) error {
	defer h.done()
	return hosting.Of(h.To()).Publish(p, by)
}

// DropDelivery is for package structs.
func (h HostProxy) DropDelivery(topic string, why error) {
	defer h.done()
	hosting.Of(h.To()).DropDelivery(topic, why)
}

// Causes is for package structs.
func (h HostProxy) Causes() any { defer h.done(); return hosting.Of(h.To()).Causes() }
