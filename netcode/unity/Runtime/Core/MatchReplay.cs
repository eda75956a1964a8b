#nullable enable
using System;
using System.IO;

namespace Overtime
{
    // The part of a match that plays a replay. Its connection is then never polled, and only ends the client.
    public sealed partial class Match : IReplayOwner
    {
        private double? replayedAt;

        /// <summary>The controls of a place from <see cref="Server.Replay"/>; null in a live match.</summary>
        public Replay? Replay { get; }

        bool IReplayOwner.HasState => ReceivedTick > 0;

        /// <summary>One state frame behind the position, so that there is a later state to move towards.</summary>
        private double ReplayedTick => Replay!.HasEnded
            ? ReceivedTick
            : Math.Clamp(Replay.Tick - Welcome!.TicksPerFrame, History!.Around(0).From.Tick, ReceivedTick);

        void IReplayOwner.Begin(Welcome welcome, uint minClient, bool isJump)
        {
            game = welcome.Game;
            if (ClientVersion < minClient)
                throw new ReplayException(CloseCode.Describe(CloseCode.Outdated), CloseCode.Outdated);
            Begin(welcome, isJump ? null : Welcome);
        }

        void IReplayOwner.Play(in Table message, bool isSkipped)
        {
            ((IConnectionOwner)this).Received(message);
            int count = isSkipped ? 0 : message.Count(Slot.Messages, Limits.Messages);
            for (int i = 0; i < count && Status.Phase != Phase.Ended; i++)
            {
                Table entry = message.Element(Slot.Messages, i);
                lastMessage = entry.U32(0) - 1; // a replay neither loses nor repeats any
                Deliver(entry);
            }
        }

        /// <summary>Whether this is a replay that may lack what was added to the game before types were made.</summary>
        internal bool Predates(GameTypes types) =>
            Replay != null && Welcome?.Game == types.Game && Welcome.GameVersion <= types.Version;

        private void PollReplay(Replay replay)
        {
            if (Status.Phase == Phase.Ended) return;
            double passed = Now - (replayedAt ?? Now);
            replayedAt = Now;
            try
            {
                replay.Advance(passed);
                if (replay.Trouble is string text) ((IConnectionOwner)this).Troubled(CloseCode.None, text);
            }
            catch (ReplayException e)
            {
                connection.End(e.Code, e.Message);
            }
            catch (InvalidDataException e)
            {
                connection.End(CloseCode.None, $"the replay is damaged: {e.Message}");
            }
        }

        private (int, string) ReplayMisfit(GameTypes types, string reason) =>
            types.Game != Welcome!.Game ? (CloseCode.None, $"this replay is of another game, {Welcome.Game}")
            : Welcome.GameVersion > types.Version
                ? (CloseCode.Outdated, $"this replay is of a later version of the game: update the game ({reason})")
                : (CloseCode.None, $"the game has changed too much to show this replay ({reason})");
    }
}
