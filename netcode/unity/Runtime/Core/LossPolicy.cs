#nullable enable
using System;

namespace Overtime
{
    /// <summary>
    /// Decides when redundant connections are wanted. A stall is a state frame that comes late together with the next
    /// ones; a late server leaves frames out instead. Times are in seconds. See docs/reference/clients.md.
    /// </summary>
    internal sealed class LossPolicy
    {
        private const double Stall = 0.06;               // by how much a retransmission delays a message at least
        private const double StallsWithin = 30;          // two stalls within this time open the connections
        private const double Calm = 60;                  // this time without a stall closes them
        private const double FirstRest = 20, LongestRest = 1800; // the pause after a failure
        private const double Excused = 0.2;              // stalls do not count after something else has held frames up
        private const double LargeExcused = 2;           // frames queue behind a large message
        private const int LargeMessage = 400;            // bytes, if also four times the usual size

        private double usualSize, frameAt, excusedUntil, wantedUntil, rest;
        private double lastStall = double.NegativeInfinity, restUntil = double.NegativeInfinity;
        private double failedAt, lapsed; // what a failure has ended, until the main connection has outlived it
        private double? aheadSince;
        private uint frameTick;
        private bool frameEndedPause;

        /// <summary>Goes on from the policy of the previous connection, which a long drop may have ended.</summary>
        public void Inherit(LossPolicy before, double now)
        {
            wantedUntil = before.IsWanted(now) ? before.wantedUntil : before.lapsed;
        }

        /// <summary>Notes the size of a message of the main connection.</summary>
        public void NoteMessage(double now, int size)
        {
            if (size >= Math.Max(LargeMessage, 4 * usualSize)) Excuse(now, LargeExcused);
            usualSize += (size - usualSize) / 16;
        }

        /// <summary>Notes a state frame. There is one every so many ticks, which take the interval.</summary>
        public void NoteFrame(double now, uint tick, int every, double interval)
        {
            if (now - failedAt > Excused) lapsed = 0;
            bool follows = tick == (long)frameTick + every;
            double since = now - frameAt;
            if (frameEndedPause && follows && since < interval / 4) NoteStall(now);
            (frameTick, frameAt, frameEndedPause) = (tick, now, follows && since >= interval + Stall);
        }

        /// <summary>Notes whether copies are ahead of the main connection, which shows the stalls they hide.</summary>
        public void Compared(double now, bool ahead)
        {
            if (!ahead && now - (aheadSince ?? now) >= Stall) NoteStall(now);
            aheadSince = ahead ? aheadSince ?? now : null;
        }

        /// <summary>Notes that something other than packet loss holds frames up now.</summary>
        public void Excuse(double now, double duration = Excused) =>
            excusedUntil = Math.Max(excusedUntil, now + duration);

        /// <summary>Notes that a redundant connection was refused or has ended.</summary>
        public void BackOff(double now)
        {
            if (now - restUntil > 4 * Calm) rest = 0; // they had worked for long
            rest = Math.Min(Math.Max(FirstRest, 4 * rest), LongestRest);
            (failedAt, lapsed) = (now, wantedUntil);
            (restUntil, wantedUntil, lastStall) = (now + rest, 0, double.NegativeInfinity);
            Excuse(now, 2 * LargeExcused); // the queue that they have left drains
        }

        public bool IsWanted(double now) => now < wantedUntil && now >= restUntil;

        private void NoteStall(double now)
        {
            if (now < excusedUntil) return;
            if (now < wantedUntil || now - lastStall <= StallsWithin) wantedUntil = now + Calm;
            lastStall = now;
        }
    }
}
