#nullable enable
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
        private readonly int slot;

        internal Row(RowList list, int slot) => (this.list, this.slot) = (list, slot);

        /// <summary>Identifies the row within its kind for as long as it exists.</summary>
        public uint Id => list.IdAt(slot);

        /// <summary>Selects the key of an element from <see cref="Id"/>, in a game written with structs.</summary>
        public uint KeyMask => list.Kind.KeyMask;

        internal RowList List => list;

        internal int Slot => slot;

        /// <summary>The position of the row's first value in its list.</summary>
        internal int Start => slot * list.Width;

        /// <summary>A field by its index. Setting it is for step functions.</summary>
        public double this[int field]
        {
            get => list.Map?.Read(list.Values, Start, field) ?? (field < list.Width ? list.Values[Start + field] : 0);
            set
            {
                list.IsEdited = true;
                if (list.Map != null) list.Map.Write(list.Values, Start, field, value);
                else if (field < list.Width) list.Values[Start + field] = value;
            }
        }

        /// <summary>A field by its name. Setting it is for step functions.</summary>
        /// <exception cref="KeyNotFoundException">The kind has no such field.</exception>
        public double this[string field]
        {
            get => list.Values[Position(field)];
            set => list.Edit(Position(field), value);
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
            list.Column(field) is >= 0 and int c ? list.Texts[(slot * list.Width) + c] ?? "" : "";

        /// <summary>A text field by its name.</summary>
        /// <exception cref="KeyNotFoundException">The kind has no such field.</exception>
        public string Text(string field) => list.Texts[Position(field)] ?? "";

        private int Position(string field) => list.Kind.IndexOf(field) is >= 0 and int c
            ? (slot * list.Width) + c
            : throw new KeyNotFoundException($"rows of kind {list.Kind.Name} have no field {field}");
    }

    /// <summary>A struct that stands for a kind of row. "overtime types --lang csharp" generates these.</summary>
    public interface IRow
    {
        /// <summary>The name of the kind.</summary>
        string KindName { get; }

        /// <summary>
        /// The fields that Read and Write use, in the order of their indexes. They are bound by name at every
        /// welcome, so an installed game keeps working when the server adds or reorders fields. Missing ones are 0,
        /// unless the type is an <see cref="IGenerated"/>: then the client ends as outdated.
        /// </summary>
        string[] FieldNames();

        /// <summary>Sets the struct from a row.</summary>
        void Read(Row row);

        /// <summary>Stores the struct's numbers in a row, for prediction.</summary>
        void Write(Row row);
    }
}
