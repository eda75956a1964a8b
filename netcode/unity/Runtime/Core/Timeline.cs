#nullable enable
using System;

namespace Overtime
{
    /// <summary>
    /// The tick on screen. It runs about two state frames behind the newest one, and more when frames arrive
    /// irregularly. It corrects itself by running a few percent faster or slower. Times are in seconds.
    /// </summary>
    internal sealed class Timeline
    {
        private const double MinDelay = 1.8, MaxDelay = 8, SnapError = 5, CatchUpError = 2; // state frames
        private const double BaseRate = 40; // state frames a second, above which the last three keep their duration
        private const double MaxDrift = 0.04, CatchUpSpeed = 1.25, Gain = 0.05;
        private const int MinTransits = 8, MaxTransits = 64;
        private const double SlowRate = 30; // below which MaxTransits and CatchUpError keep their duration
        private const double LongPoll = 0.1; // seconds
        private const double MaxGap = 2; // seconds without a frame, after which the earlier ones are out of date

        private readonly double[] transits; // arrival time minus tick, in ticks, of the last frames
        private readonly int hz, ticksPerFrame;
        private int arrivals;
        private double overdueSince = double.PositiveInfinity; // the screen has been past each frame that arrived
        private double overdue; // for how long that has gone on, in state frames; a burst takes no time
        private double offset; // from the local time, in ticks, to the tick that should be on screen
        private double movedAt = double.NaN, polledAt = double.NegativeInfinity, arrivedAt;
        private bool hasArrived; // since the last poll

        public Timeline(int hz, int ticksPerFrame)
        {
            (this.hz, this.ticksPerFrame) = (hz, ticksPerFrame);
            transits = new double[Math.Max(MinTransits, (int)(MaxTransits * SlowScale))];
        }

        public double Tick { get; private set; }

        /// <summary>By how much the screen should be behind the newest state.</summary>
        public double Delay { get; private set; }

        private double Scale => Math.Max(1, hz / BaseRate / ticksPerFrame);

        private double SlowScale => Math.Min(1, hz / SlowRate / ticksPerFrame);

        /// <summary>Starts over for a new connection. The screen stands still until a frame arrives.</summary>
        public void Restart() => (arrivals, movedAt, hasArrived) = (0, double.NaN, false);

        public void Arrived(uint tick, double now)
        {
            if (now - arrivedAt > MaxGap) Restart();
            arrivedAt = now;
            overdueSince = Tick > tick ? Math.Min(overdueSince, now) : double.PositiveInfinity;
            overdue = Math.Max(0, now - overdueSince) * hz / ticksPerFrame;
            // The frame before this one has waited for the program, which says nothing about the network.
            if (hasArrived && now - polledAt > LongPoll) arrivals--;
            hasArrived = true;
            double transit = transits[arrivals++ % transits.Length] = (now * hz) - tick;
            Span<double> kept = transits.AsSpan(0, Math.Min(arrivals, transits.Length));
            double fastest = transit, slowest = transit;
            foreach (double other in kept) fastest = Math.Min(fastest, other);
            foreach (double other in kept) // no delay hides a long stall, so it is forgotten when it is over
            {
                if (other <= fastest + (MaxDelay * Scale * ticksPerFrame)) slowest = Math.Max(slowest, other);
            }
            double delay = Math.Clamp(1 + ((slowest - fastest) / ticksPerFrame), MinDelay, MaxDelay * Scale);
            offset = -fastest - (delay * ticksPerFrame);
            Delay = delay * ticksPerFrame / hz;
        }

        public void Advance(double now)
        {
            (polledAt, hasArrived) = (now, false);
            if (arrivals == 0) return;
            double target = (now * hz) + offset, step = (now - movedAt) * hz;
            double error = (target - Tick - step) / ticksPerFrame; // NaN after a restart
            double speed = 1 + Math.Clamp(error * Gain, -MaxDrift, MaxDrift);
            if (error > CatchUpError * Scale * SlowScale) speed = CatchUpSpeed;
            // Going back after one stall would put the screen beyond the reach of lag compensation.
            bool runsOn = Math.Abs(error) <= SnapError * Scale || (error < 0 && overdue <= MaxDelay * Scale);
            Tick = runsOn ? Tick + (step * speed) : target;
            movedAt = now;
        }
    }
}
