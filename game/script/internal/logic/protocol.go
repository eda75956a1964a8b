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
	opGame  = 8
)

// The members of Item.
const (
	itemInput         = 1
	itemRand          = 2
	itemState         = 3
	itemBots          = 4
	itemResult        = 5
	itemRefusal       = 6
	itemWorldFull     = 7
	itemThrown        = 8
	itemSend          = 9
	itemSendPredicted = 10
	itemEnd           = 11
	itemSetTeam       = 12
	itemKick          = 13
	itemLock          = 14
	itemSetAbsent     = 15
	itemFinalScore    = 16
	itemPoints        = 17
	itemEmit          = 18
	itemLog           = 19
	itemCall          = 20
	itemBotInput      = 21
	itemBotSend       = 22
	itemTransfer      = 23
	itemGrant         = 24
	itemAskID         = 25
	itemAskAfter      = 26
	itemAskAt         = 27
	itemAskCancel     = 28
	itemAskShuffle    = 29
	itemAskLineup     = 30
	itemAskLag        = 31
	itemAskPlayer     = 32
	itemAskSaw        = 33
	itemSpent         = 34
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
