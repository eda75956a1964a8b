#nullable enable
using System;

namespace Overtime
{
    /// <inheritdoc cref="StepFunction{T}"/>
    public delegate void StepFunction(Row row, Row before, Controls controls);

    /// <summary>
    /// Client-side prediction: replays the input that the server has not answered on the player's newest row, and
    /// fades out the error when the server disagrees.
    /// </summary>
    internal sealed class Predictor
    {
        private const int MaxTicks = 30;     // or those of a second: a server that is further behind stands still
        private const double FadeTime = 0.06; // seconds in which an error shrinks to a third

        // The slots of the list "work".
        private const int Server = 0, ServerBefore = 1, Current = 2, Before = 3, Next = 4, Shown = 5;
        private const int Replayed = 6, Size = 7;

        private readonly Match match;
        private readonly StepFunction step;
        private readonly RowList work;
        private readonly double[] error;
        private double errorAt;
        private uint serverTick;
        private long replayedTick = -1; // of the row Replayed; -1 if the replay has to start over
        private bool displayed; // the row Current is what the screen showed last, without the error
        private double displayedTick;
        private Controls displayedInput;
        private bool corrected;

        public Predictor(Match match, Kind kind, FieldMap? map, StepFunction step)
        {
            (this.match, this.step, work) = (match, step, new RowList(kind, map));
            error = new double[work.Width];
            work.Reserve(Size);
        }

        public Kind Kind => work.Kind;

        /// <summary>Starts from the newest state. <see cref="Take"/> supplies the row.</summary>
        public void Correct(bool isSameRow)
        {
            (serverTick, replayedTick) = (match.History!.Newest.Tick, -1);
            (corrected, displayed) = (true, displayed && isSameRow);
        }

        /// <summary>Copies a row of the newest state into the predicted row, from a field on.</summary>
        public void Take(RowStore store, RowList latest, int slot, int offset)
        {
            work.Keys[Server] = latest.Keys[slot];
            Array.Copy(latest.Values, slot * latest.Width, work.Values, (Server * work.Width) + offset, latest.Width);
            Array.Copy(latest.Texts, slot * latest.Width, work.Texts, (Server * work.Width) + offset, latest.Width);
            work.Keys[ServerBefore] = latest.Keys[slot];
            int before = (ServerBefore * work.Width) + offset, displacement = latest.Width;
            Array.Copy(latest.Values, slot * latest.Width, work.Values, before, latest.Width);
            Array.Copy(latest.Texts, slot * latest.Width, work.Texts, before, latest.Width);
            ReadOnlySpan<int> data = store.Newest(slot).Data;
            foreach (int f in latest.Kind.Linear)
            {
                work.Values[before + f] -= (double)data[displacement++] / match.Welcome!.TicksPerFrame;
            }
        }

        /// <summary>Notes that a frame shows no prediction.</summary>
        public void Pause() => displayed = false;

        /// <summary>Returns the row to show in this frame, or null if it is not predicted now.</summary>
        public Row? Predict()
        {
            if (match.RestingTick > serverTick) (serverTick, replayedTick) = (match.RestingTick, -1);
            if (match.InputTick is not double tick ||
                tick - serverTick > Math.Max(MaxTicks, match.Welcome!.TicksPerSecond))
            {
                displayed = false;
                return null;
            }
            Fade();
            try
            {
                if (displayed && corrected) MeasureError();
                Replay(tick, match.Input);
            }
            catch (Exception e)
            {
                displayed = false;
                match.Callbacks.Caught(e);
                return null;
            }
            (displayed, displayedTick, displayedInput, corrected) = (true, tick, match.Input, false);
            work.Copy(Shown, work, Current);
            foreach (int f in work.Kind.Linear) Value(Shown, f) += error[f];
            return work.At(Shown);
        }

        private ref double Value(int row, int field) => ref work.Values[(row * work.Width) + field];

        private void Fade()
        {
            double factor = displayed ? Math.Exp((errorAt - match.Now) / FadeTime) : 0;
            errorAt = match.Now;
            for (int f = 0; f < error.Length; f++) error[f] *= factor;
        }

        /// <summary>
        /// Predicts the moment that was last on screen again, from the new state, and keeps the difference.
        /// </summary>
        private void MeasureError()
        {
            if (displayedTick < serverTick) return;
            foreach (int f in work.Kind.Linear) error[f] += Value(Current, f);
            Replay(displayedTick, displayedInput);
            bool teleport = false;
            foreach (int f in work.Kind.Linear)
            {
                error[f] = Shortest(work.Kind.Columns[f], error[f] - Value(Current, f));
                teleport |= work.Kind.Columns[f].IsTeleport(error[f]);
            }
            if (teleport) Array.Clear(error, 0, error.Length);
        }

        private static double Shortest(Field field, double difference) =>
            field.Wraps ? Math.IEEERemainder(difference, 1L << field.Bits) : difference;

        /// <summary>
        /// Sets Current to the row at a tick. The fraction of the last tick uses input that is not sent yet.
        /// </summary>
        private void Replay(double tick, Controls unsent)
        {
            if (replayedTick < 0 || replayedTick > Math.Max(tick, serverTick))
            {
                work.Copy(Replayed, work, Server);
                work.Copy(Before, work, ServerBefore);
                replayedTick = serverTick;
            }
            var samples = match.Outbox.Samples;
            Controls controls = match.Outbox.Answered;
            int next = 0;
            for (long t = replayedTick + 1; t <= tick; t++)
            {
                while (next < samples.Count && samples[next].Tick <= t) controls = samples[next++].Input;
                Step(t, controls);
                work.Copy(Before, work, Replayed);
                work.Copy(Replayed, work, Next);
                replayedTick = t;
            }
            work.Copy(Current, work, Replayed);
            Step((long)tick + 1, unsent);
            foreach (int f in work.Kind.Linear)
            {
                Value(Current, f) += Shortest(work.Kind.Columns[f], Value(Next, f) - Value(Current, f)) * (tick % 1);
            }
        }

        private void Step(long tick, Controls controls)
        {
            match.StepTime = match.Time.OfTick(tick);
            work.Copy(Next, work, Replayed);
            step(work.At(Next), work.At(Before), controls);
        }
    }
}
