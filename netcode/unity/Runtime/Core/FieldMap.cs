#nullable enable
using System;
using System.Linq;
using System.Text.RegularExpressions;

namespace Overtime
{
    /// <summary>
    /// Binds the fields of a generated row type to those of a kind by name. In a game written with structs, it converts
    /// between the scale or number type that the type was generated for and the server's.
    /// </summary>
    internal sealed class FieldMap
    {
        private readonly Kind kind;
        private readonly int[] columns; // by the type's field; -1 if the kind has none
        private readonly (Column Wanted, Column Actual)?[] conversions;
        private readonly double[] pair = new double[2];

        public FieldMap(Kind kind, string[] names)
        {
            (this.kind, columns) = (kind, Array.ConvertAll(names, kind.IndexOf));
            conversions = new (Column, Column)?[names.Length];
            for (int f = 0; f < names.Length; f++)
            {
                if (columns[f] >= 0 || (kind.IsOfStructs && Convert(names, ref f))) continue;
                Misfit ??= $"{kind.Name} has no field {names[f]}";
            }
        }

        /// <summary>Why the type cannot stand for the kind or for a value that was read; null if it can.</summary>
        public string? Misfit { get; private set; }

        /// <summary>Returns the index of the kind that a generated type stands for, or -1.</summary>
        public static int FindKind(Welcome welcome, string name, string[] names)
        {
            int exact = welcome.IndexOf(name);
            if (!Kind.IsNameOfStructs(name)) return exact;
            // Arrays may have other lengths, and the further parts of an element may have other numbers.
            static string Table(string kind) => Regex.Replace(kind, @"(?<=\[)\d+(?=\])|~\d+$", m =>
                m.Value[0] == '~' ? "" : "#");
            bool Fits(Kind kind) => Table(kind.Name) == Table(name) && (name.Contains('~') || !kind.Name.Contains('~'))
                && new FieldMap(kind, names).Misfit == null;
            if (exact >= 0 && Fits(welcome.Tables[exact])) return exact;
            return Array.FindIndex(welcome.Tables, Fits) is >= 0 and int found ? found : exact;
        }

        /// <summary>Returns why a type would misread the rows of a list of plain values, or null.</summary>
        public static string? CheckWidth(Kind kind, string[] names)
        {
            static bool IsValue(string name) => !name.StartsWith('$');
            int width = kind.Columns.Count(f => IsValue(f.Name));
            bool isOneRow = kind.Name.EndsWith($"[{width}]", StringComparison.Ordinal);
            return kind.IsOfStructs && kind.IndexOf("$end") >= 0 && width != names.Count(IsValue) && !isOneRow
                ? $"the rows of {kind.Name} have another width"
                : null;
        }

        public int Column(int field) => columns[field];

        public double Read(double[] values, int row, int field)
        {
            if (conversions[field] is not var (wanted, actual))
                return columns[field] < 0 ? 0 : values[row + columns[field]];
            (double low, double high) = Converted(wanted, actual, values, row);
            return columns[field] == actual.Index ? low : high;
        }

        public void Write(double[] values, int row, int field, double value)
        {
            if (conversions[field] is not var (wanted, actual))
            {
                if (columns[field] >= 0) values[row + columns[field]] = value;
                return;
            }
            // The lower half of a wide value is written first, and waits here for the upper one.
            bool isLow = columns[field] == actual.Index;
            pair[isLow ? 0 : 1] = value;
            if (isLow && wanted.IsWide) return;
            if (Converted(wanted, actual, values, row) == (pair[0], wanted.IsWide ? pair[1] : 0)) return;
            actual.Store(values, row, wanted.IsInteger && wanted.IsWide
                ? actual.Encode(wanted.Integer(pair, 0))
                : actual.Encode(wanted.Number(pair, 0)));
        }

        private (double Low, double High) Converted(Column wanted, Column actual, double[] values, int row)
        {
            double number = actual.Number(values, row);
            if (wanted.IsInteger && !(Math.Abs(number) <= (wanted.IsWide ? ulong.MaxValue : int.MaxValue)))
            {
                Misfit ??= $"{actual.Path} in {kind.Name} is out of range";
                return default;
            }
            return wanted.IsInteger && wanted.IsWide
                ? wanted.Encode(actual.Integer(values, row))
                : wanted.EncodeSmoothly(number, kind.Columns[actual.Index].IsLinear);
        }

        /// <summary>Binds a field that the kind has in another encoding, or need not have.</summary>
        private bool Convert(string[] names, ref int f)
        {
            if (names[f] == "$none" || names[f].StartsWith("$input", StringComparison.Ordinal)) return true;
            if (names[f] == "$at") return names.Length > 1; // the list is then in the order of its keys
            var wanted = new Column(names[f], 0);
            Column? actual = kind.Columns.Select((field, i) => new Column(field.Name, i))
                .FirstOrDefault(c => c.Path == wanted.Path);
            if (actual is not { IsKnown: true, Shape: Shape.Number } || wanted.Shape != Shape.Number) return false;
            (columns[f], conversions[f]) = (actual.Index, (wanted, actual));
            if (wanted.IsWide && ++f < names.Length) (columns[f], conversions[f]) = (-1, (wanted, actual));
            return true;
        }
    }
}
