#nullable enable
using System;

namespace Overtime
{
    /// <summary>
    /// The date and time of a match whose game has Def.Clock, in ms since 1970. It continues the time of the state
    /// frames with a monotonic clock in seconds. A frame can be late but not early, so it follows one that is ahead at
    /// once, and one that is behind only by running slower.
    /// </summary>
    internal sealed class MatchTime
    {
        private const double Slew = 0.05;

        // The match's time minus the local one, in ms: as it is shown, and as the last frame has it.
        private double offset = double.NegativeInfinity, target = double.NegativeInfinity;
        private double movedAt;

        /// <summary>A game.Clock; Hz is 0 for a game without one.</summary>
        public (uint Tick, long Time, int Hz) Anchor { get; set; }

        /// <summary>Tick.Now of a tick; 0 without a clock.</summary>
        public long OfTick(long tick) => Anchor.Hz == 0 ? 0 : Anchor.Time + ((tick - Anchor.Tick) * 1000 / Anchor.Hz);

        /// <summary>Notes that the frame of a tick has arrived.</summary>
        public void Arrived(uint tick, double now)
        {
            At(now);
            target = OfTick(tick) - (now * 1000);
        }

        /// <summary>0 before the first frame.</summary>
        public long At(double now)
        {
            (offset, movedAt) = (Math.Max(target, offset - (Slew * (now - movedAt) * 1000)), now);
            return (long)Math.Max(0, (now * 1000) + offset);
        }
    }
}
