#nullable enable
using System;
using System.Threading.Tasks;

namespace Overtime
{
    /// <summary>
    /// Resumes the seat of a match that was left with unanswered commands, to deliver them and the leave. If those have
    /// arrived on the match's own connection, the server refuses that. It polls itself, because the game may have
    /// stopped polling. Times are in seconds.
    /// </summary>
    internal sealed class Leaver : IConnectionOwner
    {
        private const double Patience = 60; // as long as a server keeps a seat by default
        private const double HeadStart = 1; // of an open connection, which may be dead without anybody knowing

        private readonly object gate = new();
        private readonly MatchOptions options;
        private readonly Connection connection;
        private readonly Outbox outbox;
        private readonly Writer writer = new();
        private readonly uint lastMessage, clientVersion;
        private readonly double startsAt;
        private Welcome? seat;
        private bool ended;

        public Leaver(
            Connection old, MatchOptions options, Outbox outbox, Welcome? seat, uint lastMessage, uint clientVersion)
        {
            (this.options, this.seat) = (options, seat);
            (this.lastMessage, this.clientVersion) = (lastMessage, clientVersion);
            (connection, this.outbox) = (old.Resumed(this), outbox.CopyCommands());
            startsAt = options.Now() + (old.IsOpen ? HeadStart : 0);
            _ = RunAsync();
        }

        /// <summary>Returns false once it has ended. Any thread may call it.</summary>
        public bool Poll()
        {
            lock (gate)
            {
                if (ended) return false;
                double now = options.Now();
                if (now > startsAt + Patience) End();
                else if (now >= startsAt) connection.Poll(now);
                return !ended;
            }
        }

        ReadOnlySpan<byte> IConnectionOwner.Hello(string token, bool resume) =>
            writer.Hello(token, resume, connection.Epoch, 0, 0, lastMessage, clientVersion);

        void IConnectionOwner.Welcomed(Welcome welcome)
        {
            bool sameSeat = seat?.MatchId == welcome.MatchId && seat.Player == welcome.Player;
            if (!sameSeat && seat != null) outbox.ClearCommands();
            seat = welcome;
            outbox.Restart(welcome, sameSeat);
            outbox.SendLeave(connection, writer);
        }

        void IConnectionOwner.Received(in Table message)
        {
            if (message.Has(Slot.Bye) && message.Child(Slot.Bye).U16(0) == CloseCode.Normal) End();
        }

        void IConnectionOwner.Probe() { } // the leave asks for an answer

        void IConnectionOwner.Troubled(int code, string text) { }

        void IConnectionOwner.Moved(Place place) => End(); // the seat there may be that of the game's next match

        void IConnectionOwner.Ended(int code, string text) => ended = true;

        private void End() => connection.End(CloseCode.Normal, "");

        private async Task RunAsync()
        {
            do await options.NextPoll();
            while (Poll());
        }
    }
}
