#nullable enable
using System;
using System.Buffers;
using System.Buffers.Binary;

namespace Overtime
{
    /// <summary>
    /// Hands each message on once and in order, from whichever connection has it first. Messages are numbered as the
    /// main connection carries them; the welcome was number 0.
    /// </summary>
    internal sealed class Reorder
    {
        private const int MaxEarly = 256; // copies further ahead are dropped; the main connection brings them

        private ArraySegment<byte>[]? early; // by number modulo MaxEarly, in pooled arrays
        private byte[]? lent;
        private uint onMain = 1, taken = 1;

        /// <summary>Whether messages were taken that the main connection has not brought yet.</summary>
        public bool CopiesAhead => taken != onMain;

        /// <summary>Counts a message of the main connection, and returns whether it is new.</summary>
        public bool Direct()
        {
            if (onMain++ != taken) return false;
            if (!TryTake(out _)) taken++;
            return true;
        }

        /// <summary>Takes a list of copies, each with 16 bits of length, as far as it is well formed.</summary>
        public void Copied(uint first, ReadOnlySpan<byte> list)
        {
            early ??= new ArraySegment<byte>[MaxEarly];
            for (uint number = first; list.Length >= 2; number = unchecked(number + 1))
            {
                int length = BinaryPrimitives.ReadUInt16LittleEndian(list);
                if (2 + length > list.Length) return;
                if (unchecked(number - taken) < MaxEarly && early[number % MaxEarly].Array == null)
                {
                    byte[] copy = ArrayPool<byte>.Shared.Rent(length);
                    list.Slice(2, length).CopyTo(copy);
                    early[number % MaxEarly] = new ArraySegment<byte>(copy, 0, length);
                }
                list = list[(2 + length)..];
            }
        }

        /// <summary>Takes the next message if a copy of it is there. It is valid until the next call.</summary>
        public bool TryTake(out ReadOnlySpan<byte> message)
        {
            if (lent != null) ArrayPool<byte>.Shared.Return(lent);
            ArraySegment<byte> next = early?[taken % MaxEarly] ?? default;
            lent = next.Array;
            message = next;
            if (lent == null) return false;
            early![taken++ % MaxEarly] = default;
            return true;
        }
    }
}
