// The op codes of both languages: `make generate` writes logic/protocol.go from these enums, with opOpen for Op.Open.
// A value is the index of its type, and then its copy.

/** The version of all that a bundle and the server say to each other; see declaration.Protocol. */
export const protocol = 4;

/** The parts of a request. */
export const enum Op {
  Open = 1, // the state, which is always followed by runs of its collections; see readRuns
  Tick, // see readTick
  Rand, // its 128 bits
  Call, // the handler, a number, and the arguments of its role
  Input, // the player, and their input
  Sees, // the players, and the state
  Copy, // asks for the state
  Game, // its index; it begins the sessions of all games but the first
}

/** The parts of a response. A question is the last, and its answer begins with whether it has succeeded. */
export const enum Item {
  Input = 1, // the player whose input has the following effects, or 0
  Rand,
  State,
  Bots, // their number
  Result, // of the last call
  Refusal, // its text
  WorldFull, // a refusal
  Thrown, // the index of the call or -1, the text, and the positions

  UsedRun, // its index among those that have come with the state
  NewID, // it has taken the next one
  Send,
  SendPredicted,
  End,
  SetTeam,
  Kick,
  Lock,
  SetAbsent,
  FinalScore,
  Points,
  Emit,
  Log,
  Call,
  BotInput,
  BotSend,
  Transfer, // the kind, the destination, the players, and the value
  Grant, // the kind, its refund, whether a sender is named, their id, the recipient's, and the value

  AskID, // if the tick has not told the next one
  AskRun, // a handle, a number of leaves, and an optional key
  AskAfter,
  AskAt,
  AskCancel,
  AskShuffle,
  AskLineup,
  AskLag,
  AskPlayer,
  AskSaw, // the player, whether the state has just been sent, the index of a type, and a list of it

  Spent, // the index of a call that has taken long, and its µs
  Misfit, // the text about a value that was not kept as the handler had it

  AskPublish, // the topic, the key, and the value; the answer is the text of a refusal, or none
  TimerEvent, // the id of a timer that the handler has started, and its event once more

  SaveRemoved, // the player, and their save as it was last
  SaveAdded, // the player
}

/** What an engine does while it is in no call of the request; see Host.progress. */
export const enum Progress {
  Copying = -1,
  Unknown = -2,
}

/** The ways in which Item.End ends a round. */
export const enum Ending {
  Round,
  Match,
  CallOffRound,
  CallOffMatch,
}
