#nullable enable
using System;
using System.Globalization;

namespace Overtime
{
    /// <summary>
    /// How a game written with structs stores a value in a field, or in that field and the next. The field's name says
    /// so; game/structs/layout.go defines the notation.
    /// </summary>
    internal sealed class Column
    {
        public const string High = "$high ";

        private const double AngleSteps = 4096, Two32 = 1L << 32;

        private readonly char code; // i: an integer; x: a scaled number; otherwise as in the name
        private readonly double scale = 1;

        public Column(string name, int index)
        {
            int colon = name.LastIndexOf(':');
            string rest = colon < 0 ? "" : name[(colon + 1)..];
            (Path, Index, code) = (colon < 0 ? name : name[..colon], index, rest.Length == 0 ? 'i' : rest[0]);
            if (code == 'a') scale = AngleSteps / (2 * Math.PI);
            if (int.TryParse(rest, NumberStyles.None, CultureInfo.InvariantCulture, out int n))
                (code, scale) = ('x', n);
            IsKnown = code == 'x' ? scale > 0 : rest.Length <= 1 && "iabsfdlLuUq".Contains(code);
        }

        /// <summary>The names from the element to the value, joined by dots.</summary>
        public string Path { get; }

        public int Index { get; }

        /// <summary>False for an encoding of a later release.</summary>
        public bool IsKnown { get; }

        public Shape Shape =>
            code switch { 's' => Shape.Text, 'b' => Shape.Bool, 'q' => Shape.Rotation, _ => Shape.Number };

        public bool IsWide => code is 'd' or 'l' or 'L' or 'u' or 'U';

        /// <summary>The number of its fields.</summary>
        public int Width => code == 'q' ? Rotation.Fields : IsWide ? 2 : 1;

        public bool IsInteger => code is 'i' or 'l' or 'L' or 'u' or 'U';

        /// <summary>Decodes the fields of a row that starts at a position.</summary>
        public double Number(double[] values, int row)
        {
            double low = values[row + Index], high = IsWide ? values[row + Index + 1] : 0;
            return code switch
            {
                'f' => BitConverter.Int32BitsToSingle((int)low),
                'd' => BitConverter.Int64BitsToDouble(Join(low, high)),
                'l' or 'L' => (high * Two32) + low,
                'u' or 'U' => unchecked((ulong)Join(Math.Floor(low), high)) + (low - Math.Floor(low)),
                _ => low / scale,
            };
        }

        /// <summary>Like <see cref="Number"/>, rounded to the nearest integer, and with all 64 bits.</summary>
        public long Integer(double[] values, int row) => IsWide && IsInteger
            ? Join(Math.Round(values[row + Index]), values[row + Index + 1])
            : (long)Math.Round(Number(values, row), MidpointRounding.AwayFromZero);

        /// <summary>Returns the fields for a number, rounded as the server does.</summary>
        public (double Low, double High) Encode(double number) => code switch
        {
            'f' => (BitConverter.SingleToInt32Bits((float)number), 0),
            'd' => Split(BitConverter.DoubleToInt64Bits(number)),
            'a' => (unchecked((int)(long)Math.Round(number * scale) << 20 >> 20), 0),
            _ => IsWide ? Split((long)Math.Round(number)) : (Math.Round(number * scale), 0),
        };

        public (double Low, double High) Encode(long integer) =>
            IsWide && IsInteger ? Split(integer) : Encode((double)integer);

        /// <summary>Like Encode, but it keeps the fractions of an interpolated number where the field can.</summary>
        public (double Low, double High) EncodeSmoothly(double number, bool isLinear) =>
            code is 'x' or 'a' || (code == 'i' && isLinear) ? (number * scale, 0) : Encode(number);

        public void Store(double[] values, int row, (double Low, double High) fields)
        {
            values[row + Index] = fields.Low;
            if (IsWide) values[row + Index + 1] = fields.High;
        }

        private static long Join(double low, double high) => unchecked((long)low + ((long)high << 32));

        private static (double, double) Split(long v) => (unchecked((int)v), unchecked((int)((v - (int)v) >> 32)));
    }
}
