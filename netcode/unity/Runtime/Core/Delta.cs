#nullable enable
using System;

namespace Overtime
{
    /// <summary>
    /// The rows that a frame changes in a channel, ascending by id, before the frame is accepted. The arrays are reused
    /// and only grow.
    /// </summary>
    internal sealed class Delta
    {
        /// <summary>The kind of a row that is removed.</summary>
        public const int Gone = -1;

        private const int InitialRows = 16;

        /// <summary>The distance between rows in Data. A row is its values, then its displacements.</summary>
        public readonly int Stride;

        public int Count;
        public Entry[] Entries = new Entry[InitialRows];
        public int[] Data;

        /// <summary>The view hash that the channel will have.</summary>
        public uint Hash;

        public Delta(int stride) => (Stride, Data) = (stride, new int[InitialRows * stride]);

        /// <summary>Appends a row and returns its data, which is undefined.</summary>
        public Span<int> Add(uint id, int kind, ChannelRow? old)
        {
            if (Count == Entries.Length)
            {
                Array.Resize(ref Entries, 2 * Count);
                Array.Resize(ref Data, 2 * Count * Stride);
            }
            ref Entry entry = ref Entries[Count];
            (entry.Id, entry.Kind, entry.Old) = (id, kind, old);
            return Data.AsSpan(Count++ * Stride, Stride);
        }

        public struct Entry
        {
            public uint Id, Hash;
            public int Kind;
            public ChannelRow? Old; // the base's row with this id
        }
    }
}
