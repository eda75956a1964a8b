#nullable enable
using System;

namespace Overtime
{
    /// <summary>
    /// While a match is quiet, the server leaves out the state frames in which nothing changes. This counts them by
    /// the local clock, and decides when the server can repeat the input. It serves one connection. Times are in
    /// seconds.
    /// </summary>
    internal sealed class Quiet
    {
        private const double MinMargin = 0.025; // by which a local frame is later than the server's would be
        private const int RepeatAfter = 3;      // equal samples in a row

        // A frame that is further behind the local ones says that the match went back.
        private const double QuietOverlap = 1, ActiveOverlap = 0.25;

        private readonly uint ticksPerFrame;
        private readonly double interval;
        private double heartbeat, arrivedAt;
        private uint received;
        private bool wasQuiet, owed;
        private Controls last;
        private int streak;

        public Quiet(int hz, int ticksPerFrame) =>
            (this.ticksPerFrame, interval) = ((uint)ticksPerFrame, (double)ticksPerFrame / hz);

        /// <summary>The longest time between two frames; 0 while the match is active.</summary>
        public double Heartbeat
        {
            get => heartbeat;
            set => (heartbeat, streak) = (value, value > 0 ? streak : 0);
        }

        /// <summary>The tick of the last frame that was reported, local ones included.</summary>
        public uint Tick { get; private set; }

        /// <summary>Whether the last frame from the server followed frames that were left out.</summary>
        public bool Resumed { get; private set; }

        /// <summary>Whether the server repeats the newest sample.</summary>
        public bool IsRepeating => streak > RepeatAfter;

        /// <summary>
        /// Notes a frame from the server. Returns false if local frames have overtaken it: the next one reports it.
        /// </summary>
        public bool Arrived(uint tick, double now)
        {
            Resumed = wasQuiet && tick > received + ticksPerFrame;
            double overlap = heartbeat > 0 ? QuietOverlap : ActiveOverlap;
            owed = tick > received && tick <= Tick && (Tick - tick) / ticksPerFrame * interval < overlap;
            (received, arrivedAt, wasQuiet) = (tick, now, heartbeat > 0);
            if (!owed) Tick = tick;
            return !owed;
        }

        /// <summary>Goes on to the next local frame if that is due. They stop before the heartbeat.</summary>
        public bool Advance(double now)
        {
            double ahead = ((Tick - received) / ticksPerFrame + 1) * interval;
            double margin = Math.Max(MinMargin, interval / 2);
            bool due = ahead < heartbeat - (interval / 2) && now >= arrivedAt + ahead + margin;
            if (!wasQuiet || !(due || owed)) return false;
            (Tick, owed) = (Tick + ticksPerFrame, false);
            return true;
        }

        /// <summary>Has the next input sent as a sample.</summary>
        public void StopRepeating() => streak = 0;

        /// <summary>Notes the input of a tick; see <see cref="IsRepeating"/>.</summary>
        public void Sampled(Controls c)
        {
            bool same = (c.Axis0, c.Axis1, c.Axis2, c.Axis3, c.Extra, c.Buttons) ==
                (last.Axis0, last.Axis1, last.Axis2, last.Axis3, last.Extra, last.Buttons);
            (last, streak) = (c, same ? Math.Min(streak + 1, heartbeat > 0 ? RepeatAfter + 1 : RepeatAfter) : 1);
        }
    }
}
