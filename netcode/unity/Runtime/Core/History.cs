#nullable enable
using System;
using System.Collections.Generic;
using System.Linq;

namespace Overtime
{
    /// <summary>The complete state of one tick, with its texts resolved: their ids differ between nodes.</summary>
    internal sealed class Scene
    {
        public readonly Snapshot Rows;

        /// <summary>Parallel to Rows.Data, and set for text fields.</summary>
        public string?[] Texts = Array.Empty<string>();

        public Scene(Snapshot rows) => Rows = rows;
    }

    /// <summary>The last states, for interpolation.</summary>
    internal sealed class History
    {
        private const int Size = 32; // more than the longest delay of the timeline

        private readonly Scene[] ring;
        private readonly int[][] textFields; // by kind
        private readonly bool hasTexts;
        private int newest, count;

        public History(State state, Kind[] kinds)
        {
            ring = Enumerable.Range(0, Size).Select(_ => new Scene(state.NewSnapshot())).ToArray();
            textFields = kinds
                .Select(k => Enumerable.Range(0, k.Columns.Length).Where(i => k.Columns[i].IsText).ToArray())
                .ToArray();
            hasTexts = textFields.Any(fields => fields.Length > 0);
        }

        /// <summary>The newest state; it has no rows before the first frame.</summary>
        public Scene Newest => ring[newest];

        public void Push(State state, Dictionary<uint, string> texts)
        {
            if (state.Tick <= Newest.Rows.Tick) count = 0; // the match went back in time
            newest = (newest + 1) % Size;
            count = Math.Min(count + 1, Size);
            Scene scene = Newest;
            Snapshot rows = scene.Rows;
            state.CopyTo(rows);
            if (!hasTexts) return;
            if (scene.Texts.Length < rows.Data.Length) scene.Texts = new string[rows.Data.Length];
            for (int row = 0; row < rows.Count; row++)
            {
                foreach (int field in textFields[rows.Kinds[row]])
                {
                    int at = (row * rows.Stride) + field;
                    texts.TryGetValue(unchecked((uint)rows.Data[at]), out scene.Texts[at]);
                }
            }
        }

        /// <summary>Repeats the newest state at a later tick, so that the next change takes one frame.</summary>
        public void Hold(uint tick)
        {
            Scene from = Newest;
            newest = (newest + 1) % Size;
            count = Math.Min(count + 1, Size);
            Scene to = Newest;
            (to.Rows.Tick, to.Rows.Count) = (tick, 0);
            to.Rows.Append(from.Rows, 0, from.Rows.Count);
            if (to.Texts.Length < from.Texts.Length) to.Texts = new string[from.Texts.Length];
            from.Texts.CopyTo(to.Texts, 0);
        }

        /// <summary>The last state at or before a tick, or else the oldest; and the one after it, if any.</summary>
        public (Scene From, Scene? To) Around(double tick)
        {
            int age = 0;
            while (age < count - 1 && Back(age).Rows.Tick > tick) age++;
            return (Back(age), age > 0 ? Back(age - 1) : null);
        }

        private Scene Back(int age) => ring[(newest - age + Size) % Size];
    }
}
