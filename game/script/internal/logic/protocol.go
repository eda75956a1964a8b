package logic

// The numbers of this file are also in js/runtime/protocol.ts, which says what follows each.

// The parts of a request.
const (
	opOpen uint8 = iota + 1
	opTick
	opRand
	opCall
	opInput
	opSees
	opCopy
)

// The parts of a response, or of a question, which is the last.
const (
	itemInput uint8 = iota + 1
	itemRand
	itemState
	itemBots
	itemResult
	itemRefusal
	itemThrown

	effectSend
	effectSendPredicted
	effectEnd
	effectSetTeam
	effectKick
	effectLock
	effectSetAbsent
	effectFinalScore
	effectPoints
	effectEmit
	effectLog
	effectCall
	effectBotInput
	effectBotSend

	askID
	askAfter
	askAt
	askCancel
	askShuffle
	askLineup
	askLag

	itemSpent
)

// copyingState is the culprit of a runaway while the engine copies a state.
const copyingState = -1

// The ways in which effectEnd ends a round.
const (
	endRound uint8 = iota
	endMatch
	callOffRound
	callOffMatch
)
