#nullable enable
using System;
using System.Collections.Generic;
using System.Linq;

namespace Overtime
{
    /// <summary>
    /// The interpolated rows of one kind. When the screen reaches another scene, it loads the rows that differ. In
    /// between, it writes only the fields that move.
    /// </summary>
    internal sealed class Interpolator
    {
        private readonly List<int> invalid = new(); // slots to load again
        private readonly List<(int Position, double Start, double Step)> motions = new();
        private int[] blended = Array.Empty<int>(); // the fields that are interpolated
        private long scene = -1; // that the rows were loaded from
        private bool isBlending; // the motions lead to the next scene; otherwise they extrapolate
        private bool isPlanned;

        public Interpolator(RowList rows) => Rows = rows;

        public RowList Rows { get; }

        /// <summary>The state frames for which rows move on without a newer one: 100 ms, and at least 3.</summary>
        public static int MaxExtrapolation(Welcome welcome) =>
            Math.Max(3, welcome.TicksPerSecond / welcome.TicksPerFrame / 10);

        /// <summary>Interpolates some fields in addition to the linear ones.</summary>
        public void Smooth(HashSet<string> names)
        {
            Field[] all = Rows.Kind.Columns;
            blended = Enumerable.Range(0, all.Length)
                .Where(f => all[f].IsLinear || names.Contains(all[f].Name)).ToArray();
            isPlanned = false;
        }

        /// <summary>Shows the known rows of the newest state, until the first Show.</summary>
        public void Start(RowList latest, bool[] known)
        {
            Rows.Reserve(known.Length);
            for (int i = 0; i < latest.Count; i++)
            {
                int slot = latest.SlotAt(i);
                Rows.Copy(slot, latest, slot);
                Rows.Include(slot, known[slot]);
            }
            Rows.Commit();
        }

        /// <summary>Has the next Show load a row, because it has become known or was overwritten.</summary>
        public void Invalidate(int slot) => invalid.Add(slot);

        /// <summary>Shows the known rows as they are at a tick.</summary>
        public void Show(History history, RowStore store, bool[] known, double tick, Welcome welcome)
        {
            int ticksPerFrame = welcome.TicksPerFrame;
            (Scene from, Scene? to) = history.Around(tick);
            double frames = to == null ? 1 : (double)(to.Value.Tick - from.Tick) / ticksPerFrame;
            bool loadsAll = scene < history.Oldest || Rows.IsEdited;
            Rows.Reserve(known.Length);
            foreach (int slot in invalid) isPlanned &= Rows.Has(slot) || !store.At(slot, from.Number).Exists;
            isPlanned &= !loadsAll && from.Number == scene && isBlending == (to != null);
            isPlanned &= !store.Overrides.HasNewModes;
            if (!isPlanned) Move(0);

            for (int slot = 0; loadsAll && slot < known.Length; slot++) Load(store, known, slot, from.Number);
            if (!loadsAll && from.Number != scene)
            {
                var changes = store.Changes(Math.Min(scene, from.Number) + 1, Math.Max(scene, from.Number));
                foreach (int slot in changes) Load(store, known, slot, from.Number);
            }
            foreach (int slot in invalid) Load(store, known, slot, from.Number);
            foreach (int slot in store.Overrides.Changed) Load(store, known, slot, from.Number);
            invalid.Clear();
            Rows.Commit();
            (scene, isBlending, Rows.IsEdited) = (from.Number, to != null, false);

            if (!isPlanned) Plan(store, frames);
            double passed = Math.Max(0, tick - from.Tick) / ticksPerFrame;
            Move(isBlending ? passed / frames : Math.Min(passed, MaxExtrapolation(welcome)));
        }

        private void Load(RowStore store, bool[] known, int slot, long number)
        {
            RowVersion row = store.At(slot, number);
            bool isWanted = known[slot] || Rows.Touched != null; // a tree shows even the shortest-lived rows
            OverrideMode mode = isWanted ? store.Overrides[slot] : OverrideMode.Hidden;
            if (mode == OverrideMode.Shown) Rows.LoadOverride(slot, store);
            if (mode == OverrideMode.Interpolated && row.Exists) Rows.Load(slot, store.Key(slot), row);
            else Rows.Include(slot, mode == OverrideMode.Shown);
        }

        /// <summary>Finds the fields that move. Only rows that the next or the newest scene changed have any.</summary>
        private void Plan(RowStore store, double frames)
        {
            motions.Clear();
            isPlanned = true;
            if (blended.Length == 0) return;
            long next = isBlending ? scene + 1 : scene;
            foreach (int slot in store.Changes(next, next))
            {
                RowVersion to = store.At(slot, next);
                if (!Rows.Has(slot) || !to.Exists || store.Overrides[slot] != OverrideMode.Interpolated) continue;
                if (isBlending) PlanBlend(slot, store.At(slot, scene).Data, to.Data, frames);
                else PlanExtrapolation(slot, to.Data);
            }
        }

        private void PlanBlend(int slot, ReadOnlySpan<int> from, ReadOnlySpan<int> to, double frames)
        {
            foreach (int f in blended)
            {
                Field field = Rows.Kind.Columns[f];
                int step = field.Difference(unchecked(to[f] - from[f]));
                if (!field.IsTeleport(step, frames)) AddMotion(slot, f, step);
            }
        }

        private void PlanExtrapolation(int slot, ReadOnlySpan<int> data)
        {
            int displacement = Rows.Width;
            foreach (int f in Rows.Kind.Linear) AddMotion(slot, f, data[displacement++]);
        }

        private void AddMotion(int slot, int field, int step)
        {
            int position = (slot * Rows.Width) + field;
            if (step != 0) motions.Add((position, Rows.Values[position], step));
        }

        private void Move(double progress)
        {
            double[] values = Rows.Values;
            foreach (var (position, start, step) in motions) values[position] = start + (step * progress);
            if (Rows.Touched == null) return;
            foreach (var (position, _, _) in motions) Rows.Touch(position / Rows.Width);
        }
    }
}
