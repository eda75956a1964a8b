// Code generated from js/runtime/protocol.ts by make generate. DO NOT EDIT.

package logic

// The members of Op.
const (
	opOpen  = 1
	opTick  = 2
	opRand  = 3
	opCall  = 4
	opInput = 5
	opSees  = 6
	opCopy  = 7
)

// The members of Item.
const (
	itemInput         = 1
	itemRand          = 2
	itemState         = 3
	itemBots          = 4
	itemResult        = 5
	itemRefusal       = 6
	itemThrown        = 7
	itemSend          = 8
	itemSendPredicted = 9
	itemEnd           = 10
	itemSetTeam       = 11
	itemKick          = 12
	itemLock          = 13
	itemSetAbsent     = 14
	itemFinalScore    = 15
	itemPoints        = 16
	itemEmit          = 17
	itemLog           = 18
	itemCall          = 19
	itemBotInput      = 20
	itemBotSend       = 21
	itemAskID         = 22
	itemAskAfter      = 23
	itemAskAt         = 24
	itemAskCancel     = 25
	itemAskShuffle    = 26
	itemAskLineup     = 27
	itemAskLag        = 28
	itemSpent         = 29
)

// The members of Progress.
const (
	progressCopying = -1
	progressUnknown = -2
)

// The members of Ending.
const (
	endingRound        = 0
	endingMatch        = 1
	endingCallOffRound = 2
	endingCallOffMatch = 3
)
