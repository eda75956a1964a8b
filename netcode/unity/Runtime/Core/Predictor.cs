#nullable enable
using System;
using System.Collections.Generic;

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
        private const int MaxTicks = 30;     // a server that is further behind stands still
        private const double FadeTime = 0.06; // seconds in which an error shrinks to a third
        private const int MaxSearched = 64;   // rows of a list that is searched whole in every tick

        // The slots of the list "work".
        private const int Server = 0, ServerBefore = 1, Current = 2, Before = 3, Next = 4, Size = 5;

        private readonly Match match;
        private readonly Func<Row, bool> isMine;
        private readonly StepFunction step;
        private RowList? work;
        private double[] error = Array.Empty<double>();
        private double errorAt;
        private uint serverTick;
        private int mine = -1; // the slot of the player's row
        private bool displayed; // the row Current is what the screen showed last, without the error
        private double displayedTick;
        private Controls displayedInput;
        private bool corrected;

        public Predictor(Match match, Func<Row, bool> isMine, StepFunction step) =>
            (this.match, this.isMine, this.step) = (match, isMine, step);

        /// <summary>Takes the player's row from a new state, given the handles of the rows that changed.</summary>
        public void Reconcile(RowStore store, RowList latest, List<long> changed, string[]? fieldNames)
        {
            bool isFirst = work?.Kind != latest.Kind;
            if (isFirst)
            {
                (work, error, displayed) = (new RowList(latest.Kind, fieldNames), new double[latest.Width], false);
                work.Reserve(Size);
            }
            mine = FindMine(latest, isFirst ? null : changed);
            displayed &= mine >= 0 && latest.At(mine).Id == work!.At(Server).Id;
            if (mine < 0) return;
            (serverTick, corrected) = (match.History!.Newest.Tick, true);
            work!.Copy(Server, latest, mine);
            work.Copy(ServerBefore, latest, mine);
            ReadOnlySpan<int> data = store.Newest(mine).Data;
            int displacement = work.Width;
            foreach (int f in work.Kind.Linear)
            {
                Value(ServerBefore, f) -= (double)data[displacement++] / match.Welcome!.TicksPerFrame;
            }
        }

        /// <summary>Replaces the player's row among those on screen. Returns its slot, or -1.</summary>
        public int Show(RowList shown)
        {
            serverTick = Math.Max(serverTick, match.RestingTick);
            bool isShown = work?.Kind == shown.Kind && shown.Has(mine);
            if (!isShown || match.PredictedTick is not double tick || tick - serverTick > MaxTicks)
            {
                displayed = false;
                return -1;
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
                return -1;
            }
            (displayed, displayedTick, displayedInput, corrected) = (true, tick, match.Input, false);
            shown.Copy(mine, work!, Current);
            foreach (int f in shown.Kind.Linear) shown.Values[(mine * shown.Width) + f] += error[f];
            return mine;
        }

        private ref double Value(int row, int field) => ref work!.Values[(row * work.Width) + field];

        /// <summary>
        /// Returns the slot of the player's row, or -1. A long list is searched whole only at first and when the player
        /// has lost their row; otherwise only a row that has changed can become theirs.
        /// </summary>
        private int FindMine(RowList rows, List<long>? changed)
        {
            try
            {
                bool isIncremental = changed != null && rows.Count > MaxSearched;
                if (isIncremental && rows.Has(mine) && isMine(rows.At(mine))) return mine;
                bool isPartial = isIncremental && mine < 0;
                for (int i = 0, n = isPartial ? changed!.Count : rows.Count; i < n; i++)
                {
                    int slot = isPartial ? RowStore.SlotOf(changed![i]) : rows.SlotAt(i);
                    if (rows.Has(slot) && isMine(rows.At(slot))) return slot;
                }
            }
            catch (Exception e)
            {
                match.Callbacks.Caught(e);
            }
            return -1;
        }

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
            foreach (int f in work!.Kind.Linear) error[f] += Value(Current, f);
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
            work!.Copy(Current, work, Server);
            work.Copy(Before, work, ServerBefore);
            var samples = match.Outbox.Samples;
            Controls controls = match.Outbox.Answered;
            int next = 0;
            for (long t = serverTick + 1L; t <= tick; t++)
            {
                while (next < samples.Count && samples[next].Tick <= t) controls = samples[next++].Controls;
                Step(controls);
                work.Copy(Before, work, Current);
                work.Copy(Current, work, Next);
            }
            Step(unsent);
            foreach (int f in work.Kind.Linear)
            {
                Value(Current, f) += Shortest(work.Kind.Columns[f], Value(Next, f) - Value(Current, f)) * (tick % 1);
            }
        }

        private void Step(Controls controls)
        {
            work!.Copy(Next, work, Current);
            step(work.At(Next), work.At(Before), controls);
        }
    }
}
