#nullable enable
using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.IO;
using System.IO.Compression;
using System.Linq;

namespace Overtime
{
    /// <summary>The server messages of one segment of a replay; see schema/REPLAYS.md.</summary>
    internal sealed class ReplaySegment
    {
        private const int MaxSize = 64 << 20, MinGzip = 20, RecordHeader = 8; // bytes

        private static readonly uint[] CrcTable = Enumerable.Range(0, 256)
            .Select(n => Enumerable.Range(0, 8).Aggregate((uint)n, (c, _) => (c >> 1) ^ ((c & 1) * 0xedb88320)))
            .ToArray();

        private readonly ReplayTick bounds;

        /// <exception cref="InvalidDataException">The body is damaged, or is not the segment of that tick.</exception>
        public ReplaySegment(byte[] body, ReplayTick bounds)
        {
            this.bounds = bounds;
            var records = new List<(uint Tick, ReadOnlyMemory<byte> Message)>();
            for (ReadOnlyMemory<byte> rest = Inflate(body); !rest.IsEmpty;)
            {
                if (rest.Length < RecordHeader || U32(rest.Span[4..]) > rest.Length - RecordHeader)
                    throw new InvalidDataException("a record is incomplete");
                (uint tick, int end) = (U32(rest.Span), RecordHeader + (int)U32(rest.Span[4..]));
                Table message = Table.Root(rest.Span[RecordHeader..end]);
                bool isNext = records.Count > 0 ? tick >= records[^1].Tick : message.Has(Slot.Welcome);
                if (!isNext || tick < bounds.First || tick > bounds.Last)
                    throw new InvalidDataException("its records are out of order");
                HasState |= message.Has(Slot.Head);
                records.Add((tick, rest[RecordHeader..end]));
                rest = rest[end..];
            }
            Messages = records.ToLookup(r => r.Tick, r => r.Message);
        }

        /// <summary>By tick.</summary>
        public ILookup<uint, ReadOnlyMemory<byte>> Messages { get; }

        public bool HasState { get; }

        /// <summary>The position of its first tick.</summary>
        public double Start => bounds.Span.PositionOf(bounds.First);

        /// <summary>The position of its last tick.</summary>
        public double End => bounds.Span.PositionOf(bounds.Last);

        private static uint U32(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadUInt32LittleEndian(bytes);

        /// <summary>It checks the trailer itself, because GZipStream accepts a truncated body.</summary>
        private static ReadOnlyMemory<byte> Inflate(byte[] body)
        {
            const string Corrupt = "it is truncated or corrupt";
            uint size = body.Length < MinGzip ? uint.MaxValue : U32(body.AsSpan(body.Length - 4)), crc = uint.MaxValue;
            if (size > MaxSize) throw new InvalidDataException(Corrupt);
            byte[] data = new byte[size + 1];
            int length = 0;
            try
            {
                using var stream = new GZipStream(new MemoryStream(body), CompressionMode.Decompress);
                for (int n; length <= size && (n = stream.Read(data, length, data.Length - length)) > 0;) length += n;
            }
            catch (Exception e) when (e is InvalidDataException or IOException) // Mono throws the latter
            {
                throw new InvalidDataException(Corrupt, e);
            }
            for (int i = 0; i < length; i++) crc = CrcTable[(crc ^ data[i]) & 0xff] ^ (crc >> 8);
            if (length != size || ~crc != U32(body.AsSpan(body.Length - 8))) throw new InvalidDataException(Corrupt);
            return data.AsMemory(0, length);
        }
    }
}
