#nullable enable
using System;
using System.Collections.Generic;

namespace Overtime
{
    /// <summary>Rows of one kind, ascending by id. Enumerating them allocates nothing.</summary>
    public sealed class RowList
    {
        internal readonly Kind Kind;
        internal readonly int Width;

        // By the slots of the kind's RowStore. A row that has left the list keeps its last values.
        internal long[] Keys = Array.Empty<long>();
        internal double[] Values = Array.Empty<double>();
        internal string?[] Texts = Array.Empty<string>();

        /// <summary>The game has written to a row, so the values no longer equal those that were loaded.</summary>
        internal bool IsEdited;

        /// <summary>Binds the fields of a generated type; null without one.</summary>
        internal readonly FieldMap? Map;

        /// <summary>By slot: the provisional ids that confirmed rows keep.</summary>
        internal Dictionary<int, uint>? Aliases;

        private readonly List<long> toggled = new(); // handles of rows that have joined or left since Commit
        private bool[] included = Array.Empty<bool>();
        private int[] order = Array.Empty<int>(), spare = Array.Empty<int>(); // slots by position
        private bool[] isTouched = Array.Empty<bool>();

        internal RowList(Kind kind, FieldMap? map) => (Kind, Width, Map) = (kind, kind.Columns.Length, map);

        /// <summary>The number of rows.</summary>
        public int Count { get; private set; }

        /// <summary>The slots that have changed since ClearTouched; null unless a tree follows the list.</summary>
        internal List<int>? Touched { get; private set; }

        /// <summary>A row by its position in the list.</summary>
        public Row this[int index] =>
            index >= 0 && index < Count ? At(order[index]) : throw new ArgumentOutOfRangeException(nameof(index));

        /// <summary>Supports foreach.</summary>
        public Enumerator GetEnumerator() => new(this);

        internal int Column(int field) => Map?.Column(field) ?? (field < Width ? field : -1);

        internal Row At(int slot) => new(this, slot);

        internal uint IdAt(int slot) =>
            Aliases != null && Aliases.TryGetValue(slot, out uint id) ? id : RowStore.IdOf(Keys[slot]);

        internal int SlotAt(int index) => order[index];

        internal bool Has(int slot) => (uint)slot < included.Length && included[slot];

        internal void Edit(int position, double value) => (Values[position], IsEdited) = (value, true);

        /// <summary>Starts to collect the slots that change. All rows count as changed.</summary>
        internal void Follow()
        {
            Touched = new List<int>();
            for (int i = 0; i < Count; i++) Touch(order[i]);
        }

        internal void Touch(int slot)
        {
            if (Touched == null || isTouched[slot]) return;
            isTouched[slot] = true;
            Touched.Add(slot);
        }

        internal void ClearTouched()
        {
            foreach (int slot in Touched!) isTouched[slot] = false;
            Touched.Clear();
        }

        /// <summary>Makes room for a number of slots.</summary>
        internal void Reserve(int slots)
        {
            if (slots <= Keys.Length) return;
            Array.Resize(ref Keys, slots);
            Array.Resize(ref Values, slots * Width);
            Array.Resize(ref Texts, slots * Width);
            Array.Resize(ref included, slots);
            Array.Resize(ref isTouched, slots);
            Array.Resize(ref order, slots);
            spare = new int[slots];
        }

        /// <summary>Sets a row and includes it. Returns whether a value or a text differs from the last.</summary>
        internal bool Load(int slot, long key, in RowVersion row)
        {
            bool differs = false;
            Field[] fields = Kind.Columns;
            ReadOnlySpan<int> data = row.Data;
            for (int f = 0, at = slot * Width; f < fields.Length; f++, at++)
            {
                if (fields[f].IsText)
                {
                    differs |= Texts[at] != row.Text(f);
                    (Values[at], Texts[at]) = (0, row.Text(f));
                    continue;
                }
                double value = fields[f].ToGame(data[f]);
                differs |= Values[at] != value;
                Values[at] = value;
            }
            Keys[slot] = key;
            if (differs) Touch(slot);
            Include(slot, true);
            return differs;
        }

        /// <summary>Sets a row to its override, with the server's texts. It does not include the row.</summary>
        internal void LoadOverride(int slot, RowStore store)
        {
            RowVersion newest = store.Newest(slot);
            store.Overrides.Values(slot).CopyTo(Values.AsSpan(slot * Width));
            foreach (int f in Kind.TextFields)
            {
                int at = (slot * Width) + f;
                Values[at] = 0;
                if (newest.Exists) Texts[at] = newest.Text(f);
                else if (Keys[slot] != store.Key(slot)) Texts[at] = null;
            }
            Keys[slot] = store.Key(slot);
            Touch(slot);
        }

        internal void Copy(int slot, RowList from, int fromSlot)
        {
            Keys[slot] = from.Keys[fromSlot];
            for (int f = 0; f < Width; f++) Values[(slot * Width) + f] = from.Values[(fromSlot * Width) + f];
            foreach (int f in Kind.TextFields) Texts[(slot * Width) + f] = from.Texts[(fromSlot * Width) + f];
        }

        /// <summary>Has a row join or leave the list at the next Commit. It must not do both before that.</summary>
        internal void Include(int slot, bool include)
        {
            if (included[slot] == include) return;
            included[slot] = include;
            Touch(slot);
            toggled.Add(RowStore.Handle(Keys[slot], slot));
        }

        /// <summary>Updates the positions, by copying the runs between the rows that have joined or left.</summary>
        internal void Commit()
        {
            if (toggled.Count == 0) return;
            toggled.Sort();
            int from = 0, to = 0;
            foreach (long handle in toggled)
            {
                int slot = RowStore.SlotOf(handle), run = Position(Keys[slot], from) - from;
                Array.Copy(order, from, spare, to, run);
                (from, to) = (from + run, to + run);
                if (included[slot]) spare[to++] = slot;
                else from++;
            }
            Array.Copy(order, from, spare, to, Count - from);
            (order, spare, Count) = (spare, order, to + Count - from);
            toggled.Clear();
        }

        /// <summary>Returns the first position, from low on, whose key is not less than a key.</summary>
        private int Position(long key, int low)
        {
            for (int high = Count; low < high;)
            {
                int middle = (low + high) / 2;
                if (Keys[order[middle]] < key) low = middle + 1;
                else high = middle;
            }
            return low;
        }

        /// <summary>Enumerates a <see cref="RowList"/>.</summary>
        public struct Enumerator
        {
            private readonly RowList list;
            private int index;

            internal Enumerator(RowList list) => (this.list, index) = (list, -1);

            /// <summary>The current row.</summary>
            public readonly Row Current => list[index];

            /// <summary>Moves to the next row.</summary>
            public bool MoveNext() => ++index < list.Count;
        }
    }
}
