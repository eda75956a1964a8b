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
        private const int MaxTicks = 30;     // a server that is further behind stands still
        private const double FadeTime = 0.06; // seconds in which an error shrinks to a third

        // The rows of the list "work".
        private const int Server = 0, ServerBefore = 1, Current = 2, Before = 3, Next = 4, Size = 5;

        private readonly Match match;
        private readonly Func<Row, bool> isMine;
        private readonly StepFunction step;
        private RowList? work;
        private double[] error = Array.Empty<double>();
        private double errorAt;
        private uint serverTick;
        private bool found;
        private bool displayed; // the row Current is what the screen showed last, without the error
        private double displayedTick;
        private Controls displayedInput;
        private bool corrected;

        public Predictor(Match match, Func<Row, bool> isMine, StepFunction step) =>
            (this.match, this.isMine, this.step) = (match, isMine, step);

        /// <summary>Takes the player's row from a new state.</summary>
        public void Reconcile(Scene scene, int kind, RowList latest, string[]? fieldNames)
        {
            if (work?.Kind != latest.Kind)
            {
                (work, error, displayed) = (new RowList(latest.Kind, fieldNames), new double[latest.Width], false);
                while (work.Count < Size) work.Add(0);
            }
            int mine = FindMine(latest);
            found = mine >= 0;
            displayed &= found && latest.Ids[mine] == work.Ids[Server];
            if (!found) return;
            (serverTick, corrected) = (scene.Rows.Tick, true);
            work.Set(Server, latest, mine);
            work.Set(ServerBefore, latest, mine);
            int displacement = (scene.Rows.Find(latest.Ids[mine], kind) * scene.Rows.Stride) + work.Width;
            foreach (int f in work.Kind.Linear)
            {
                Value(ServerBefore, f) -= (double)scene.Rows.Data[displacement++] / match.Welcome!.TicksPerFrame;
            }
        }

        /// <summary>Replaces the player's row among those on screen.</summary>
        public void Show(RowList shown)
        {
            serverTick = Math.Max(serverTick, match.RestingTick);
            int index = found && work!.Kind == shown.Kind ? shown.Find(work.Ids[Server]) : -1;
            if (index < 0 || match.PredictedTick is not double tick || tick - serverTick > MaxTicks)
            {
                displayed = false;
                return;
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
                return;
            }
            (displayed, displayedTick, displayedInput, corrected) = (true, tick, match.Input, false);
            shown.Set(index, work!, Current);
            foreach (int f in shown.Kind.Linear) shown.Values[(index * shown.Width) + f] += error[f];
        }

        private ref double Value(int row, int field) => ref work!.Values[(row * work.Width) + field];

        private int FindMine(RowList rows)
        {
            try
            {
                for (int i = 0; i < rows.Count; i++)
                {
                    if (isMine(rows[i])) return i;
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
            work!.Set(Current, work, Server);
            work.Set(Before, work, ServerBefore);
            var samples = match.Outbox.Samples;
            Controls controls = match.Outbox.Answered;
            int next = 0;
            for (long t = serverTick + 1L; t <= tick; t++)
            {
                while (next < samples.Count && samples[next].Tick <= t) controls = samples[next++].Controls;
                Step(controls);
                work.Set(Before, work, Current);
                work.Set(Current, work, Next);
            }
            Step(unsent);
            foreach (int f in work.Kind.Linear)
            {
                Value(Current, f) += Shortest(work.Kind.Columns[f], Value(Next, f) - Value(Current, f)) * (tick % 1);
            }
        }

        private void Step(Controls controls)
        {
            work!.Set(Next, work, Current);
            step(work[Next], work[Before], controls);
        }
    }
}
