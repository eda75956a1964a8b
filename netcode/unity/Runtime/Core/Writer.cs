#nullable enable
using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Text;

namespace Overtime
{
    /// <summary>
    /// Writes client messages front to back into one buffer. Each result is valid until the next call. The numbers
    /// are the field ids of ClientMessage and Hello in schema/protocol.fbs.
    /// </summary>
    internal sealed class Writer
    {
        private readonly byte[] buffer = new byte[Limits.ClientMessage + Limits.LargePayload];
        private int length;
        private int vtable;
        private int table;

        public ReadOnlySpan<byte> Hello(
            string token, bool resume, uint epoch, uint tick, uint hash, uint message, uint clientVersion)
        {
            BeginRoot(9);
            int hello = Field(8, 0);
            EndTable();
            BeginTable(13, hello);
            Field(0, 1); // version
            int text = Field(resume ? 2 : 1, 0);
            if (epoch != 0) Field(3, epoch);
            if (resume)
            {
                Field(4, tick);
                Field(5, hash);
                Field(6, message);
            }
            Field(7, 1); // roster_changes
            Field(9, 1); // quiet
            Field(10, 1); // extended_kinds
            if (clientVersion != 0) Field(11, clientVersion);
            Field(12, 1); // large_payloads
            EndTable();
            Bytes(text, Encoding.UTF8.GetBytes(token));
            buffer[length++] = 0;
            return Result;
        }

        /// <summary>The hello of a redundant connection, with the main connection's resume token.</summary>
        public ReadOnlySpan<byte> RedundantHello(string token)
        {
            BeginRoot(9);
            int hello = Field(8, 0);
            EndTable();
            BeginTable(9, hello);
            Field(0, 1); // version
            int text = Field(8, 0);
            EndTable();
            Bytes(text, Encoding.UTF8.GetBytes(token));
            buffer[length++] = 0;
            return Result;
        }

        /// <summary>Acknowledgements, with count samples from the index first on.</summary>
        public ReadOnlySpan<byte> Samples(List<Sample> samples, int first, int count, uint ackTick, uint ackMessage)
        {
            bool hasExtra = samples.FindIndex(first, count, s => s.Controls.HasExtra) >= 0;
            BeginRoot(hasExtra ? 12 : 3);
            int vector = count > 0 ? Field(0, 0) : 0, extra = hasExtra ? Field(11, 0) : 0;
            Field(1, ackTick);
            if (ackMessage != 0) Field(2, ackMessage);
            EndTable();
            if (count == 0) return Result;
            Link(vector);
            Append((uint)count);
            for (int i = first; i < first + count; i++)
            {
                Sample s = samples[i];
                Append(s.Number);
                Append(s.Tick);
                Append(s.Shown);
                Append(Pair(s.Controls.Axis0, s.Controls.Axis1));
                Append(Pair(s.Controls.Axis2, s.Controls.Axis3));
                Append(Pair(s.Controls.Buttons, s.Fraction));
            }
            if (!hasExtra) return Result;
            Link(extra);
            Append((uint)(count * (Controls.MaxAxes - Controls.Axes)));
            for (int i = first; i < first + count; i++)
            {
                Controls c = samples[i].Controls;
                for (int axis = Controls.Axes; axis < Controls.MaxAxes; axis += 2) Append(Pair(c[axis], c[axis + 1]));
            }
            return Result;
        }

        public ReadOnlySpan<byte> Command(uint number, byte[] data)
        {
            BeginRoot(5);
            Field(3, number);
            int vector = Field(4, 0);
            EndTable();
            Bytes(vector, data);
            return Result;
        }

        public ReadOnlySpan<byte> Ping(uint value) => Single(5, value);

        public ReadOnlySpan<byte> Repeat(uint sample) => Single(10, sample);

        public ReadOnlySpan<byte> Keyframe() => Single(6, 1);

        public ReadOnlySpan<byte> Leave() => Single(7, 1);

        private ReadOnlySpan<byte> Result => buffer.AsSpan(0, length);

        private static uint Pair(int low, int high) => unchecked((ushort)low | ((uint)high << 16));

        private ReadOnlySpan<byte> Single(int id, uint value)
        {
            BeginRoot(id + 1);
            Field(id, value);
            EndTable();
            return Result;
        }

        private void BeginRoot(int slots)
        {
            length = 4;
            BeginTable(slots, 0);
        }

        private void BeginTable(int slots, int reference)
        {
            int size = 4 + (2 * slots);
            vtable = length;
            length += (size + 3) & ~3;
            buffer.AsSpan(vtable, length - vtable).Clear();
            buffer[vtable] = (byte)size;
            table = length;
            Link(reference);
            Append((uint)(table - vtable));
        }

        private void EndTable() => buffer[vtable + 2] = (byte)(length - table);

        /// <summary>Adds a field and returns its position. Every field takes four bytes, so all stay aligned.</summary>
        private int Field(int id, uint value)
        {
            buffer[vtable + 4 + (2 * id)] = (byte)(length - table);
            Append(value);
            return length - 4;
        }

        /// <summary>Points the offset at a position to what is written next.</summary>
        private void Link(int at) => BinaryPrimitives.WriteInt32LittleEndian(buffer.AsSpan(at), length - at);

        private void Bytes(int reference, byte[] data)
        {
            Link(reference);
            Append((uint)data.Length);
            data.CopyTo(buffer, length);
            length += data.Length;
        }

        private void Append(uint value)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(buffer.AsSpan(length), value);
            length += 4;
        }
    }
}
