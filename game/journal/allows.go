package journal

import "github.com/overtime-server/overtime/game"

// firstFormats has, for each kind of event, the first format whose every reader can apply it. A new kind gets a format
// that is not released.
var firstFormats = [256]Format{
	game.EventJoin: Format1, game.EventLeave: Format1, game.EventDrop: Format1, game.EventReturn: Format1,
	game.EventCommand: Format1, game.EventAdmin: Format1,
	EventSpend: Format1, EventKick: Format1, EventStop: Format1, EventPause: Format1, EventFinish: Format1,
	EventSay: Format1,

	EventExclude: Format2,

	EventAdvance: Format4, EventStored: Format4,

	EventExpect: Format5, EventOwner: Format5, EventAnswer: Format5, EventSpooled: Format5, EventInvoke: Format5,
	EventRetry: Format5, EventOffer: Format5, EventSettle: Format5, EventSync: Format5, EventRevived: Format5,

	EventSkip: Format6, EventForget: Format6, EventClock: Format6,

	EventDecline: Format8, EventRedeliver: Format8, EventCaughtUp: Format8, EventRestored: Format8,
	EventMinClient: Format8,

	EventReserve: Format10, EventTurnedAway: Format10, game.EventRename: Format10,

	EventYield: Format11, game.EventSave: Format11, EventOversized: Format11,

	EventDelivery: Format12, EventThrottle: Format12, EventPardon: Format12,

	EventOptions: Format13,
}

// Allows reports whether an event of a kind may be written to a journal of this format. Readers must not check it:
// releases up to v0.5.0 wrote EventAdvance, EventSkip and EventForget in earlier formats too.
func (f Format) Allows(kind EventKind) bool {
	first := firstFormats[kind]
	return first != 0 && max(f, Format1) >= first
}
