#nullable enable
using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;

namespace Overtime
{
    /// <summary>One column of a kind of row.</summary>
    public sealed class Field
    {
        private readonly int flags;
        private readonly int shift; // that drops the bits outside a wrapping field

        internal Field(string name, int bits, int flags, int jump)
        {
            if (bits is < 1 or > 32) throw new InvalidDataException($"field {name} has {bits} bits");
            (Name, Bits, Jump, this.flags) = (name, bits, jump, flags);
            shift = Wraps ? 32 - bits : 0;
        }

        /// <summary>The name that the game gives the field.</summary>
        public string Name { get; }

        /// <summary>The width of its values, from 1 to 32.</summary>
        public int Bits { get; }

        /// <summary>A larger step is a teleport and is not interpolated; 0 means no limit.</summary>
        public int Jump { get; }

        /// <summary>Whether values can be negative.</summary>
        public bool IsSigned => (flags & 1) != 0;

        /// <summary>Whether values lie on a circle, as angles do.</summary>
        public bool Wraps => (flags & 2) != 0;

        /// <summary>Whether the field moves steadily and is interpolated.</summary>
        public bool IsLinear => (flags & 4) != 0;

        /// <summary>Whether the field holds a text.</summary>
        public bool IsText => (flags & 8) != 0;

        /// <summary>As on the wire.</summary>
        internal int Flags => flags;

        /// <summary>Reduces a difference: the short way round if the field wraps.</summary>
        internal int Difference(int d) => d << shift >> shift;

        /// <summary>Reduces a value to the field's range if it wraps.</summary>
        internal int Reduce(int v) => IsSigned ? v << shift >> shift : unchecked((int)((uint)v << shift >> shift));

        /// <summary>A value as the game means it; the wire has only signed numbers.</summary>
        internal double ToGame(int v) => Bits == 32 && !IsSigned ? unchecked((uint)v) : (double)v;

        internal bool IsTeleport(double step, double frames = 1) => Jump != 0 && Math.Abs(step) > Jump * frames;

        internal bool SameAs(Field o) => (Name, Bits, Jump, flags) == (o.Name, o.Bits, o.Jump, o.flags);
    }

    /// <summary>The field table of one kind of row.</summary>
    public sealed class Kind
    {
        internal readonly Field[] Columns;

        /// <summary>The indexes of the linear fields. A row stores their displacements after its values.</summary>
        internal readonly int[] Linear;

        /// <summary>The indexes of the text fields.</summary>
        internal readonly int[] TextFields;

        /// <summary>The number of values and displacements in a row.</summary>
        internal readonly int Width;

        /// <summary>Selects the key of an element from the id of its row, in a game written with structs.</summary>
        internal uint KeyMask = (1 << 26) - 1;

        internal Kind(string name, Field[] fields)
        {
            (Name, Columns) = (name, fields);
            Linear = Enumerable.Range(0, fields.Length).Where(i => fields[i].IsLinear).ToArray();
            TextFields = Enumerable.Range(0, fields.Length).Where(i => fields[i].IsText).ToArray();
            Width = fields.Length + Linear.Length;
            if (Width > 63) throw new InvalidDataException($"kind {name} has too many fields");
        }

        /// <summary>The name that the game gives the kind.</summary>
        public string Name { get; }

        /// <summary>The fields, in the order of a row's values.</summary>
        public IReadOnlyList<Field> Fields => Columns;

        internal bool IsOfStructs => IsNameOfStructs(Name);

        /// <summary>Returns the index of a field, or -1 if the kind has none of that name.</summary>
        public int IndexOf(string field)
        {
            for (int i = 0; i < Columns.Length; i++)
            {
                if (Columns[i].Name == field) return i;
            }
            return -1;
        }

        internal static bool IsNameOfStructs(string name) => name.Split('/', '~')[0] == "state";

        internal bool SameAs(Kind o) =>
            Name == o.Name && Columns.Length == o.Columns.Length &&
                Columns.Zip(o.Columns, (a, b) => a.SameAs(b)).All(x => x);

        internal static Kind Read(Table kind)
        {
            var fields = new Field[kind.Count(1, Limits.Fields)];
            for (int i = 0; i < fields.Length; i++)
            {
                Table f = kind.Element(1, i);
                fields[i] = new Field(f.Text(0), f.U8(1), f.U8(2), unchecked((int)f.U32(3)));
            }
            return new Kind(kind.Text(0), fields);
        }
    }
}
