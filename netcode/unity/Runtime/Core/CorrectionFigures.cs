#nullable enable
using System;

namespace Overtime
{
    /// <summary>How far the server's states have moved the predicted elements of a list, in the game's units.</summary>
    public sealed class CorrectionFigures
    {
        internal CorrectionFigures(ref ModuleAnswer answer) => (List, IsOfOthers, Count, Teleports, Total, Largest) =
            (answer.Text(), answer.Int() != 0, answer.Int(), answer.Int(), answer.Double(), answer.Double());

        /// <summary>The path of the list, such as bag.items; in a game on rows, the name of the kind.</summary>
        public string List { get; }

        /// <summary>Whether these are other players' elements, which are counted separately.</summary>
        public bool IsOfOthers { get; }

        /// <summary>The number of corrections.</summary>
        public int Count { get; }

        /// <summary>The number of those beyond a field's jump, which the other figures leave out.</summary>
        public int Teleports { get; }

        /// <summary>The sum of their distances.</summary>
        public double Total { get; }

        /// <summary>The longest distance.</summary>
        public double Largest { get; }

        /// <summary>The list and its figures, for logs.</summary>
        public override string ToString() => List + (IsOfOthers ? " (others)" : "") + FormattableString.Invariant(
            $": count {Count}, teleports {Teleports}, total {Total:0.###}, largest {Largest:0.###}");
    }
}
