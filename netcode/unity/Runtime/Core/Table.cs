#nullable enable
using System;
using System.Buffers.Binary;
using System.IO;
using System.Text;

namespace Overtime
{
    /// <summary>
    /// A FlatBuffers table, read in place by field id. Every access is checked, and throws
    /// <see cref="InvalidDataException"/> if it would leave the message.
    /// </summary>
    internal readonly ref struct Table
    {
        private readonly ReadOnlySpan<byte> message;
        private readonly ReadOnlySpan<byte> slots;
        private readonly int position;

        private Table(ReadOnlySpan<byte> message, long position)
        {
            long vtable = position - BinaryPrimitives.ReadInt32LittleEndian(Slice(message, position, 4));
            int size = BinaryPrimitives.ReadUInt16LittleEndian(Slice(message, vtable, 2));
            this.message = message;
            this.position = (int)position;
            slots = Slice(message, vtable + 4, size - 4);
        }

        public static Table Root(ReadOnlySpan<byte> message) => new(message, Follow(message, 0));

        public bool Has(int id) => Offset(id) != 0;

        public byte U8(int id) => Has(id) ? Struct(id, 1)[0] : (byte)0;

        public ushort U16(int id) => Has(id) ? BinaryPrimitives.ReadUInt16LittleEndian(Struct(id, 2)) : (ushort)0;

        public uint U32(int id) => Has(id) ? BinaryPrimitives.ReadUInt32LittleEndian(Struct(id, 4)) : 0;

        /// <summary>The bytes of a field that is present and stored inline.</summary>
        public ReadOnlySpan<byte> Struct(int id, int size) => Slice(message, (long)position + Offset(id), size);

        /// <summary>A table that is present.</summary>
        public Table Child(int id) => new(message, Target(id));

        /// <summary>The bytes of a vector's elements; empty if it is absent.</summary>
        public ReadOnlySpan<byte> Vector(int id, int elementSize = 1)
        {
            if (!Has(id)) return default;
            long start = Target(id);
            long count = BinaryPrimitives.ReadUInt32LittleEndian(Slice(message, start, 4));
            return Slice(message, start + 4, count * elementSize);
        }

        /// <summary>The length of a vector of tables, which must not exceed a limit.</summary>
        public int Count(int id, int limit)
        {
            int count = Vector(id, 4).Length / 4;
            return count <= limit ? count : throw new InvalidDataException("a list is too long");
        }

        public Table Element(int id, int index) => new(message, Follow(message, Target(id) + 4 + (4L * index)));

        public string Text(int id, int limit = Limits.Text) => Encoding.UTF8.GetString(Bytes(id, limit));

        public ReadOnlySpan<byte> Bytes(int id, int limit)
        {
            var bytes = Vector(id);
            return bytes.Length <= limit ? bytes : throw new InvalidDataException("a field is too long");
        }

        private int Offset(int id) =>
            (2 * id) + 1 < slots.Length ? slots[2 * id] | (slots[(2 * id) + 1] << 8) : 0;

        private long Target(int id) => Follow(message, (long)position + Offset(id));

        private static long Follow(ReadOnlySpan<byte> message, long at) =>
            at + BinaryPrimitives.ReadUInt32LittleEndian(Slice(message, at, 4));

        private static ReadOnlySpan<byte> Slice(ReadOnlySpan<byte> message, long start, long length)
        {
            if (start < 0 || length < 0 || start + length > message.Length)
                throw new InvalidDataException("an offset points outside the message");
            return message.Slice((int)start, (int)length);
        }
    }
}
