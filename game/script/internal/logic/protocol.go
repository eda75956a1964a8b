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
	itemUsedRun       = 9
	itemNewID         = 10
	itemSend          = 11
	itemSendPredicted = 12
	itemEnd           = 13
	itemSetTeam       = 14
	itemKick          = 15
	itemLock          = 16
	itemSetAbsent     = 17
	itemFinalScore    = 18
	itemPoints        = 19
	itemEmit          = 20
	itemLog           = 21
	itemCall          = 22
	itemBotInput      = 23
	itemBotSend       = 24
	itemTransfer      = 25
	itemGrant         = 26
	itemAskID         = 27
	itemAskRun        = 28
	itemAskAfter      = 29
	itemAskAt         = 30
	itemAskCancel     = 31
	itemAskShuffle    = 32
	itemAskLineup     = 33
	itemAskLag        = 34
	itemAskPlayer     = 35
	itemAskSaw        = 36
	itemSpent         = 37
	itemMisfit        = 38
	itemAskPublish    = 39
	itemTimerEvent    = 40
	itemSaveRemoved   = 41
	itemSaveAdded     = 42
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
