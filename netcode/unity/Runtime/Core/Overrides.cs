#nullable enable
using System;
using System.Collections.Generic;

namespace Overtime
{
    /// <summary>What is drawn of a row. The numbers are those of game/page.</summary>
    internal enum OverrideMode : byte { Interpolated, Hidden, Shown }

    /// <summary>What the prediction module draws in place of one kind's interpolated rows, by slot.</summary>
    internal sealed class Overrides
    {
        private readonly int width;
        private OverrideMode[] modes = Array.Empty<OverrideMode>();
        private double[] values = Array.Empty<double>();

        public Overrides(Kind kind) => width = kind.Columns.Length;

        /// <summary>The slots that have been set for this frame.</summary>
        public List<int> Changed { get; } = new();

        /// <summary>Whether one of them has another mode than before.</summary>
        public bool HasNewModes { get; private set; }

        public OverrideMode this[int slot] => slot < modes.Length ? modes[slot] : OverrideMode.Interpolated;

        public Span<double> Values(int slot) => values.AsSpan(slot * width, width);

        public void Set(int slot, OverrideMode mode)
        {
            if (slot >= modes.Length)
            {
                Array.Resize(ref modes, 2 * (slot + 1));
                Array.Resize(ref values, modes.Length * width);
            }
            HasNewModes |= modes[slot] != mode;
            modes[slot] = mode;
            Changed.Add(slot);
        }

        /// <summary>Forgets what has changed, after all lists have taken it.</summary>
        public void Settle()
        {
            Changed.Clear();
            HasNewModes = false;
        }
    }
}
