#nullable enable
using System;
using System.Collections.Generic;

namespace Overtime
{
    /// <summary>
    /// One replicated entity. It is a view of the client's memory: copy the values that you want to keep beyond the
    /// next <see cref="Match.Poll"/>, or beyond the event that passed it.
    /// </summary>
    public readonly struct Row
    {
        private readonly RowList list;
        private readonly int index;

        internal Row(RowList list, int index) => (this.list, this.index) = (list, index);

        /// <summary>Identifies the row within its kind for as long as it exists.</summary>
        public uint Id => list.Ids[index];

        /// <summary>A field by its index. Setting it is for step functions.</summary>
        public double this[int field]
        {
            get => list.Column(field) is >= 0 and int c ? list.Values[(index * list.Width) + c] : 0;
            set
            {
                if (list.Column(field) is >= 0 and int c) list.Values[(index * list.Width) + c] = value;
            }
        }

        /// <summary>A field by its name. Setting it is for step functions.</summary>
        /// <exception cref="KeyNotFoundException">The kind has no such field.</exception>
        public double this[string field]
        {
            get => list.Values[Position(field)];
            set => list.Values[Position(field)] = value;
        }

        /// <summary>A 64-bit integer that a game written with structs has split into a field and the next.</summary>
        public long Wide(int field) => unchecked((long)this[field] + ((long)this[field + 1] << 32));

        /// <summary>The inverse of <see cref="Wide"/>, for step functions.</summary>
        public void SetWide(int field, long value)
        {
            this[field] = unchecked((int)value);
            this[field + 1] = unchecked((int)((value - (int)value) >> 32));
        }

        /// <summary>A text field by its index.</summary>
        public string Text(int field) =>
            list.Column(field) is >= 0 and int c ? list.Texts[(index * list.Width) + c] ?? "" : "";

        /// <summary>A text field by its name.</summary>
        /// <exception cref="KeyNotFoundException">The kind has no such field.</exception>
        public string Text(string field) => list.Texts[Position(field)] ?? "";

        private int Position(string field) => list.Kind.IndexOf(field) is >= 0 and int c
            ? (index * list.Width) + c
            : throw new KeyNotFoundException($"rows of kind {list.Kind.Name} have no field {field}");
    }

    /// <summary>A struct that stands for a kind of row. "overtime types --lang csharp" generates these.</summary>
    public interface IRow
    {
        /// <summary>The name of the kind.</summary>
        string KindName { get; }

        /// <summary>
        /// The fields that Read and Write use, in the order of their indexes. They are bound by name at every
        /// welcome, so an installed game keeps working when the server adds or reorders fields. Missing ones are 0.
        /// </summary>
        string[] FieldNames();

        /// <summary>Sets the struct from a row.</summary>
        void Read(Row row);

        /// <summary>Stores the struct's numbers in a row, for prediction.</summary>
        void Write(Row row);
    }

    /// <summary>Rows of one kind, ascending by id. Enumerating them allocates nothing.</summary>
    public sealed class RowList
    {
        internal readonly Kind Kind;
        internal readonly int Width;
        internal uint[] Ids = Array.Empty<uint>();
        internal double[] Values = Array.Empty<double>();
        internal string?[] Texts = Array.Empty<string>();

        private readonly int[]? columns; // by the field indexes of a generated type

        internal RowList(Kind kind, string[]? fieldNames)
        {
            (Kind, Width) = (kind, kind.Columns.Length);
            if (fieldNames != null) columns = Array.ConvertAll(fieldNames, kind.IndexOf);
        }

        /// <summary>The number of rows.</summary>
        public int Count { get; internal set; }

        /// <summary>A row by its position in the list.</summary>
        public Row this[int index] =>
            index >= 0 && index < Count ? new Row(this, index) : throw new ArgumentOutOfRangeException(nameof(index));

        /// <summary>Supports foreach.</summary>
        public Enumerator GetEnumerator() => new(this);

        internal int Column(int field) => columns?[field] ?? (field < Width ? field : -1);

        /// <summary>Returns the position of a row, or a negative number.</summary>
        internal int Find(uint id) => Array.BinarySearch(Ids, 0, Count, id);

        /// <summary>Replaces the content with a scene's rows of a kind.</summary>
        internal void Fill(Scene scene, int kind)
        {
            Count = 0;
            for (int row = 0; row < scene.Rows.Count; row++)
            {
                if (scene.Rows.Kinds[row] == kind) Add(scene, row);
            }
        }

        /// <summary>Appends a scene's row and returns its position in Values.</summary>
        internal int Add(Scene scene, int row)
        {
            int at = Add(scene.Rows.Ids[row]), from = row * scene.Rows.Stride;
            for (int f = 0; f < Width; f++)
            {
                Field field = Kind.Columns[f];
                Values[at + f] = field.IsText ? 0 : field.ToGame(scene.Rows.Data[from + f]);
                Texts[at + f] = field.IsText ? scene.Texts[from + f] : null;
            }
            return at;
        }

        /// <summary>Appends a row with undefined values and returns its position in Values.</summary>
        internal int Add(uint id)
        {
            if (Count == Ids.Length)
            {
                int size = Math.Max(4, 2 * Count);
                Array.Resize(ref Ids, size);
                Array.Resize(ref Values, size * Width);
                Array.Resize(ref Texts, size * Width);
            }
            Ids[Count] = id;
            return Count++ * Width;
        }

        internal void Add(RowList from, int index)
        {
            Add(0);
            Set(Count - 1, from, index);
        }

        internal void Set(int index, RowList from, int fromIndex)
        {
            Ids[index] = from.Ids[fromIndex];
            Array.Copy(from.Values, fromIndex * Width, Values, index * Width, Width);
            Array.Copy(from.Texts, fromIndex * Width, Texts, index * Width, Width);
        }

        internal bool Same(int index, RowList other, int otherIndex)
        {
            for (int f = 0, a = index * Width, b = otherIndex * Width; f < Width; f++)
            {
                if (Values[a + f] != other.Values[b + f] || Texts[a + f] != other.Texts[b + f]) return false;
            }
            return true;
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
