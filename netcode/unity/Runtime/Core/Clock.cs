#nullable enable
using System;
using System.Buffers.Binary;
using System.Collections.Generic;

namespace Overtime
{
    /// <summary>
    /// Estimates the server's tick from pings, and from it the tick that input made now can reach in time. Times are
    /// in seconds. See netcode/conformance/README.md.
    /// </summary>
    internal sealed class Clock
    {
        private const int KeptPongs = 10;
        private const double MaxDrift = 0.05, SnapError = 10;    // of the input tick, in ticks
        private const double MinJitter = 0.003, MaxJitter = 0.16;
        private const double Quantile = 0.99, JitterGain = 0.004; // the margin covers this share of all frames
        private const double MaxFrame = 1 / 30.0, FrameGain = 0.05;
        private const double LateAfter = 0.03; // a poll that is later than usual by more ends a stall of the program
        private const double BurstTime = 0.1;  // for which messages that have waited are read after a stall
        private const double MaxLag = 0.4, PlainJitter = 0.02; // see Covered
        private const double BiasGain = 0.5;

        private readonly List<(double Trip, double Offset, double Waited)> pongs = new(KeptPongs + 1);
        private readonly int hz;
        private (double Trip, double Offset, double Waited) best; // the fastest exchange is the most accurate
        private double fastestFrame = double.MaxValue;
        private double jitter = MinJitter;
        private double sureJitter = MinJitter; // as of the last pong that confirmed the server's clock
        private double lateness; // of the newest sample, as the server has last reported it
        private double bias;     // by how much samples take longer than pings
        private double screen;   // by how much the screen is behind the newest state
        private (double From, double To) stall = (0, double.NegativeInfinity); // the program's last one
        private double slower; // how much longer than the fastest ping the last two took to reach the server
        private double frame;  // the usual time between two polls, for which a sample that is due may wait
        private double movedAt;
        private bool isTimed; // a pong has ever been read on time
        private bool isGuessed; // the input tick, from a welcome

        public Clock(int hz) => this.hz = hz;

        /// <summary>The shortest recent round trip, without the program's own delays.</summary>
        public double RoundTrip { get; private set; }

        /// <summary>The tick, with fraction, that input made now is for; null before the first pong.</summary>
        public double? InputTick { get; private set; }

        /// <summary>
        /// The jitter that the lead covers. Lag compensation must reach back over the round trip, the lead and the
        /// screen's delay, so under packet loss it is less than all, but always that of an ordinary network.
        /// </summary>
        private double Covered =>
            Math.Min(jitter, Math.Max(PlainJitter, MaxLag - RoundTrip - screen - bias - (1.0 / hz)));

        private double Margin => Math.Max(Covered + bias, Math.Clamp(slower, 0, MaxJitter) + MinJitter + frame);

        /// <summary>The value of a ping: milliseconds, and never 0.</summary>
        public static uint Ping(double now) => Math.Max(1, unchecked((uint)(long)(now * 1000)));

        /// <summary>
        /// The tick of a sample that is due after another. If a frame lasts several ticks, it is the first of them, so
        /// that the input acts from where the player was last drawn.
        /// </summary>
        public double SampleTick(double inputTick, uint previous) =>
            Math.Clamp(Math.Ceiling(inputTick - (frame * hz)), previous + 1.0, inputTick);

        /// <summary>
        /// The time and the tick for the module. Samples are made a frame early, but predicting that much further would
        /// only make corrections larger. So it is up to a tick less, which does not delay input. The input delay, in
        /// ticks, which the module subtracts, counts towards that.
        /// Before Advance, it is when the messages of this poll arrived on average.
        /// </summary>
        public (double Time, double Tick) ForPrediction(double now, int inputDelay)
        {
            double passed = movedAt > 0 ? (now - movedAt) / 2 : 0;
            double early = Math.Max(0, Math.Min(frame * hz, 1) - Math.Min(inputDelay, (RoundTrip * hz) + 1));
            return (now - passed, Math.Max(0, InputTick + (passed * hz) - early ?? 0));
        }

        /// <summary>
        /// Takes the tick of a welcome. Forgets the server's clock, because a new connection may lead to another node.
        /// If the match has jumped, as by a restore, that tick counts until the first pong.
        /// </summary>
        public void Restart(uint tick, double now)
        {
            pongs.Clear();
            double target = tick + ((movedAt - now + RoundTrip + Margin) * hz) + 1; // as of the last Advance
            if (InputTick is double old && Math.Abs(target - old) > SnapError) (InputTick, isGuessed) = (target, true);
        }

        public void Pong(ReadOnlySpan<byte> pong, double now)
        {
            double elapsed = unchecked(Ping(now) - BinaryPrimitives.ReadUInt32LittleEndian(pong)) / 1e3;
            double trip = Math.Max(0, elapsed - (BinaryPrimitives.ReadUInt16LittleEndian(pong[14..]) / 1e6));
            double server = ((double)BinaryPrimitives.ReadUInt32LittleEndian(pong[4..]) / hz) +
                (BinaryPrimitives.ReadUInt32LittleEndian(pong[8..]) / 1e6);
            double offset = server - now + (trip / 2);
            // Each estimate is right to within half its round trip. A contradiction means that the server lost ticks.
            if (Math.Abs(offset - best.Offset) > ((trip + best.Trip) / 2) + MinJitter) pongs.Clear();
            if (pongs.Count == KeptPongs) pongs.RemoveAt(0);
            double before = best.Offset;
            var punctual = best = (trip, offset, Waited(now));
            pongs.Add(best);
            foreach (var p in pongs)
            {
                if (p.Trip < best.Trip) best = p;
                if (p.Waited == 0 && (punctual.Waited > 0 || p.Trip < punctual.Trip)) punctual = p;
            }
            isTimed |= punctual.Waited == 0;
            // If the program is always slow, some state frames still hardly wait.
            if (!isTimed && pongs.Count == KeptPongs && fastestFrame < double.MaxValue)
                RoundTrip = Math.Max(0, best.Offset + (best.Trip / 2) + fastestFrame);
            RoundTrip = Math.Clamp(RoundTrip, punctual.Trip - punctual.Waited, punctual.Trip);
            // If the server's clock has jumped, as after a stall, the frames since the last pong only seemed late.
            if (pongs.Count > 1 && Math.Abs(best.Offset - before) * hz < 1) sureJitter = jitter;
            else (jitter, fastestFrame) = (sureJitter, double.MaxValue);
            Report(BinaryPrimitives.ReadInt16LittleEndian(pong[12..]) / 1e3);
            var previous = pongs[Math.Max(0, pongs.Count - 2)];
            slower = Math.Min(previous.Offset + (previous.Trip / 2), offset + (trip / 2)) -
                (best.Offset + (best.Trip / 2));
        }

        /// <summary>Learns the network's jitter from the arrival of a frame.</summary>
        public void Arrived(uint tick, double now, double screenDelay)
        {
            screen = screenDelay;
            double transit = now - ((double)tick / hz);
            fastestFrame = Math.Min(fastestFrame + (0.001 / hz), transit); // it is forgotten slowly
            double excess = transit - fastestFrame - jitter;
            if (excess > 0 && excess <= Waited(now)) return; // it may have been in time
            double step = excess > 0 ? Quantile : Quantile - 1;
            jitter = Math.Clamp(jitter + (step * JitterGain), MinJitter, MaxJitter);
        }

        public void Advance(double now)
        {
            double passed = (now - movedAt) * hz;
            NoticeStall(now);
            frame += (Math.Min(now - movedAt, MaxFrame) - frame) * FrameGain;
            movedAt = now;
            InputTick += passed;
            if (pongs.Count == 0) return;
            double target = ((now + best.Offset + (best.Trip / 2) + Margin) * hz) + 1;
            double error = target - (InputTick ?? double.NegativeInfinity);
            InputTick = isGuessed || Math.Abs(error) > SnapError
                ? target
                : InputTick + Math.Clamp(error, -MaxDrift * passed, MaxDrift * passed);
            isGuessed = false;
        }

        /// <summary>Takes how late the newest sample was. Twice in a row is no stall.</summary>
        private void Report(double late)
        {
            double twice = Math.Min(late, lateness);
            if (twice > 0) bias += BiasGain * twice;
            else if (late < -Covered - (2.0 / hz)) bias -= BiasGain / 4 / hz;
            (bias, lateness) = (Math.Clamp(bias, 0, RoundTrip / 2), late);
        }

        /// <summary>For how long a message that is read now may have waited for a stalled program.</summary>
        private double Waited(double now)
        {
            NoticeStall(now);
            return now - stall.To < BurstTime ? Math.Max(0, now - stall.From) : 0;
        }

        private void NoticeStall(double now)
        {
            if (movedAt > 0 && now - movedAt - frame > LateAfter) stall = (movedAt, now);
        }
    }
}
