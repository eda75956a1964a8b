#nullable enable
using System;

namespace Overtime
{
    /// <summary>What to do about a silent connection. A dial takes the place of those before it.</summary>
    internal enum Remedy { Wait, Probe, Dial, DialAll }

    /// <summary>
    /// Decides when to probe a silent connection, and when to dial beside it. netcode/conformance/README.md has the
    /// rule and its reasons. Times are in seconds.
    /// </summary>
    internal sealed class Silence
    {
        private const double ProbeAfter = 0.1; // on top of one and a half gaps between frames
        private const double ProbeEvery = 0.6;
        private const double MaxGap = 0.5, MaxStep = 0.05; // that counts between two state frames, and two looks
        private const double EarlyAfter = 0.1, EarlyJitter = 0.05; // from the probe to the early dial
        private const double EarlyBurst = 3, EarlyEvery = 10; // so many at once, and one more in each such time
        private const double StandbyAfter = 0.55, AloneAfter = 0.85, AloneJitter = 0.3; // until all are dialled
        private const double MaxCredit = 0.3; // by which StandbyAfter is shorter if rare frames delay the probe
        private const double RedialAfter = 2, MaxGrace = 0.2;

        private readonly Func<double> random;
        private double heardAt, frameAt, usualGap, lookedAt, nextProbe = double.NegativeInfinity;
        private double refilledAt = double.NegativeInfinity; // when the whole burst of early dials is allowed again
        private double waited; // for which the program has run since the probe
        private double earlyAt, allAt, dialledAt; // values of waited
        private bool isProbing;
        private int redials;

        public Silence(Func<double> random) => this.random = random;

        /// <summary>The time between two state frames, as the welcome says.</summary>
        public double Interval { get; set; }

        public double Trip { get; set; }

        /// <summary>For how long the old connection may still speak, if a new one opens now.</summary>
        public double Grace => Math.Clamp((waited - dialledAt - (4 * Trip) - MaxStep) / 2, 0, MaxGrace);

        /// <summary>Anything has come on the main connection.</summary>
        public void Heard(double now) => (heardAt, isProbing) = (now, false);

        /// <summary>A state frame has come, on any connection. Nothing was due before excusedUntil.</summary>
        /// <returns>Whether the clock needs a ping, because the server may have lost ticks.</returns>
        public bool Frame(double now, double excusedUntil)
        {
            double gap = now - Math.Max(frameAt, excusedUntil);
            usualGap += (Math.Clamp(gap, 0, MaxGap) - usualGap) / 4;
            (frameAt, earlyAt) = (now, double.PositiveInfinity);
            return gap > MaxGap + Interval;
        }

        public Remedy Look(double now, double excusedUntil, bool hasStandby)
        {
            if (now >= excusedUntil) waited += Math.Min(now - lookedAt, MaxStep);
            lookedAt = now;
            if (!isProbing) return ProbeIfDue(now, excusedUntil, hasStandby);
            if (waited >= allAt)
            {
                (dialledAt, earlyAt) = (waited, double.PositiveInfinity);
                allAt += Math.Max(RedialAfter, 8 * Trip) * Math.Pow(2, redials++) * (0.75 + (random() / 2));
                return Remedy.DialAll;
            }
            if (waited < earlyAt) return Remedy.Wait;
            earlyAt = double.PositiveInfinity;
            if (refilledAt - now > (EarlyBurst - 1) * EarlyEvery) return Remedy.Wait;
            (refilledAt, dialledAt) = (Math.Max(refilledAt, now) + EarlyEvery, waited);
            return Remedy.Dial;
        }

        private Remedy ProbeIfDue(double now, double excusedUntil, bool hasStandby)
        {
            double limit = ProbeAfter + (1.5 * Math.Max(Interval, usualGap));
            if (now < nextProbe || now < Math.Max(heardAt, excusedUntil) + limit) return Remedy.Wait;
            (isProbing, nextProbe, waited, redials) = (true, now + ProbeEvery, 0, 0);
            earlyAt = Math.Max(EarlyAfter, 2 * Trip) + (EarlyJitter * random());
            allAt = StandbyAfter - Math.Clamp((1.5 * Interval) - MaxStep, 0, MaxCredit) + (3 * Trip);
            if (!hasStandby) allAt = Math.Max(allAt, AloneAfter) + (AloneJitter * random());
            return Remedy.Probe;
        }
    }
}
