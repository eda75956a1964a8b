package controller

import (
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

// The methods that only the leader serves; see ask.
var (
	addMethod      = peers.Declare[Add, *matchmaker.BusyError]("lobby_add")
	cancelMethod   = peers.Declare[cancelRequest, peers.Nothing]("lobby_cancel")
	getMethod      = peers.Declare[string, Ticket]("lobby_get")
	waitingMethod  = peers.Declare[[]string, Ticket]("lobby_waiting")
	proveMethod    = peers.Declare[lobby.Proof, int64]("lobby_prove")
	explainMethod  = peers.Declare[string, matchmaker.Explanation]("lobby_explain")
	listMethod     = peers.Declare[List, Listed]("lobby_list")
	seatMethod     = peers.Declare[SeatRequest, string]("lobby_seat")
	createMethod   = peers.Declare[createRequest, vocab.Created]("lobby_create")
	rulesMethod    = peers.Declare[*lobby.Rules, peers.Nothing]("lobby_rules")
	fillsMethod    = peers.Declare[[]lobby.Fill, peers.Nothing]("lobby_fills")
	finalsMethod   = peers.Declare[finalsRequest, finalsResponse]("lobby_finals")
	withdrawMethod = peers.Declare[[]string, peers.Nothing]("lobby_withdraw")
	nameMethod     = peers.Declare[nameRequest, vocab.Created]("lobby_name")
	answerMethod   = peers.Declare[Answer, peers.Nothing]("lobby_answer")
	turnoutMethod  = peers.Declare[[]lobby.Report, peers.Nothing]("lobby_turnout")
	statusMethod   = peers.Declare[[]statusRequest, []statusResponse]("lobby_status")
	deleteMethod   = peers.Declare[lobby.Deletion, peers.Nothing]("lobby_delete")
	pardonMethod   = peers.Declare[lobby.Pardon, peers.Nothing]("lobby_pardon")
)

// The methods that every node serves.
var (
	lineMethod    = peers.Declare[lineNews, peers.Nothing]("lobby_line")
	turnMethod    = peers.Declare[turnRequest, lobby.Outcome]("lobby_turn")
	openMethod    = peers.Declare[openRequest, []lobby.OpenMatch]("lobby_open")
	holdMethod    = peers.Declare[holdRequest, peers.Nothing]("lobby_hold")
	unusedMethod  = peers.Declare[peers.Nothing, map[string]string]("lobby_unused")
	expectMethod  = peers.Declare[expectRequest, peers.Nothing]("ticket_expect")
	dropMethod    = peers.Declare[dropRequest, peers.Nothing]("ticket_drop")
	playingMethod = peers.Declare[playingRequest, playingResponse]("ticket_playing")
	awaitedMethod = peers.Declare[awaitedRequest, []string]("ticket_awaited")
)

// PolledMethod returns those of some pollers who have polled the called node lately. The player API serves it.
var PolledMethod = peers.Declare[[]Poller, []Poller]("polled")
