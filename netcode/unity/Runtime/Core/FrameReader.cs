#nullable enable
using System;
using System.Buffers.Binary;
using System.IO;

namespace Overtime
{
    /// <summary>Reads the three vectors of a state frame; see netcode/delta/README.md.</summary>
    internal ref struct FrameReader
    {
        private const int OneWide = -128, TwoWide = -127;

        private readonly ReadOnlySpan<byte> rows, small, wide;
        private int inRows, inSmall, inWide;

        public FrameReader(in Table frame)
        {
            rows = frame.Vector(Slot.Rows);
            small = frame.Vector(Slot.Small);
            wide = frame.Vector(Slot.Wide, 2);
            inRows = inSmall = inWide = 0;
        }

        public readonly bool HasRows => inRows < rows.Length;

        /// <summary>Whether the mask that comes next is that of a new row.</summary>
        public readonly bool IsNewRow => HasRows && (rows[inRows] & 1) != 0;

        public readonly bool IsUsedUp => inSmall == small.Length && inWide == wide.Length;

        /// <summary>Reads the id that follows the previous one.</summary>
        public uint Id(uint previous)
        {
            bool first = inRows == 0;
            long gap = 0;
            for (int shift = 0, b = 0x80; b >= 0x80; shift += 7)
            {
                if (shift > 28) throw Malformed("an id is too long");
                b = NextByte();
                gap |= (long)(b & 0x7f) << shift;
            }
            if ((gap == 0 && !first) || previous + gap > uint.MaxValue) throw Malformed("ids do not ascend");
            return (uint)(previous + gap);
        }

        public ulong Mask(int bits)
        {
            ulong mask = 0;
            for (int shift = 0; shift < bits; shift += 8) mask |= (ulong)NextByte() << shift;
            return mask >> (bits - 1) <= 1 ? mask : throw Malformed("a mask has too many bits");
        }

        public int Residual()
        {
            if (inSmall == small.Length) throw Malformed("a residual is missing");
            int value = unchecked((sbyte)small[inSmall++]);
            if (value > TwoWide) return value;
            var rest = wide[inWide..];
            inWide += value == OneWide ? 2 : 4;
            if (inWide > wide.Length) throw Malformed("a wide residual is missing");
            return value == OneWide
                ? BinaryPrimitives.ReadInt16LittleEndian(rest)
                : BinaryPrimitives.ReadInt32LittleEndian(rest);
        }

        public static InvalidDataException Malformed(string why) => new(why);

        private byte NextByte() => HasRows ? rows[inRows++] : throw Malformed("the rows end early");
    }
}
