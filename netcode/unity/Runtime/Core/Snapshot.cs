#nullable enable
using System;

namespace Overtime
{
    /// <summary>Rows in ascending order of id. The arrays are reused and only grow.</summary>
    internal sealed class Snapshot
    {
        private const int InitialRows = 16;

        /// <summary>The distance between rows in Data. A row is its values, then its displacements.</summary>
        public readonly int Stride;

        public uint Tick;
        public int Count;
        public uint[] Ids = new uint[InitialRows];
        public byte[] Kinds = new byte[InitialRows];
        public int[] Data;

        public Snapshot(int stride) => (Stride, Data) = (stride, new int[InitialRows * stride]);

        /// <summary>Appends a row of zeros and returns its position in Data.</summary>
        public int Add(uint id, int kind)
        {
            Reserve(1);
            Ids[Count] = id;
            Kinds[Count] = (byte)kind;
            Data.AsSpan(Count * Stride, Stride).Clear();
            return Count++ * Stride;
        }

        /// <summary>Appends a range of another snapshot's rows.</summary>
        public void Append(Snapshot from, int first, int count)
        {
            Reserve(count);
            from.Ids.AsSpan(first, count).CopyTo(Ids.AsSpan(Count));
            from.Kinds.AsSpan(first, count).CopyTo(Kinds.AsSpan(Count));
            from.Data.AsSpan(first * Stride, count * Stride).CopyTo(Data.AsSpan(Count * Stride));
            Count += count;
        }

        /// <summary>Returns the index of a row, or -1.</summary>
        public int Find(uint id, int kind)
        {
            int low = 0;
            for (int high = Count; low < high;)
            {
                int middle = (low + high) / 2;
                if (Ids[middle] < id) low = middle + 1;
                else high = middle;
            }
            for (; low < Count && Ids[low] == id; low++)
            {
                if (Kinds[low] == kind) return low;
            }
            return -1;
        }

        private void Reserve(int more)
        {
            if (Count + more <= Ids.Length) return;
            int size = 2 * (Count + more);
            Array.Resize(ref Ids, size);
            Array.Resize(ref Kinds, size);
            Array.Resize(ref Data, size * Stride);
        }
    }
}
