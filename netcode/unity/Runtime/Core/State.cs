#nullable enable
using System.Buffers.Binary;
using System.Collections.Generic;
using System.IO;

namespace Overtime
{
    /// <summary>What applying a state frame has led to.</summary>
    internal enum Applied
    {
        /// <summary>A channel was updated; more frames of this tick follow.</summary>
        Part,

        /// <summary>The state of a tick is complete.</summary>
        Tick,

        /// <summary>The frame has no base here or a wrong hash. A keyframe is needed.</summary>
        Refused,
    }

    /// <summary>The newest state of all channels that the player receives. Frames are applied in place.</summary>
    internal sealed class State
    {
        private readonly Kind[] kinds;
        private readonly Decoder decoder;
        private readonly uint ticksPerFrame;
        private readonly Channel empty = new(0);
        private readonly Delta delta;
        private readonly Stack<ChannelRow> spare = new();
        private bool resuming;

        public State(Kind[] kinds, int ticksPerFrame)
        {
            (this.kinds, this.ticksPerFrame, decoder) = (kinds, (uint)ticksPerFrame, new Decoder(kinds));
            delta = new Delta(decoder.Stride);
        }

        /// <summary>The channels, ascending by number.</summary>
        public List<Channel> Channels { get; } = new();

        /// <summary>The rows that were added, changed or removed since <see cref="Settle"/>, or that move.</summary>
        public List<ChannelRow> Touched { get; } = new();

        /// <summary>The tick of the last complete state; 0 if deltas cannot continue from it.</summary>
        public uint Tick => Find(0) is { NeedsKeyframe: false } all ? all.Tick : 0;

        /// <summary>The view hash of everybody's channel.</summary>
        public uint Hash => Find(0) is { NeedsKeyframe: false } all ? all.Hash : 0;

        /// <summary>Notes a new connection: channels that it does not restart are no longer the player's.</summary>
        public void Resume() => resuming = true;

        public void Reset()
        {
            foreach (Channel c in Channels) Clear(c);
            Channels.Clear();
        }

        /// <summary>Applies a frame. One that is refused or malformed changes no rows.</summary>
        /// <exception cref="InvalidDataException">The frame is malformed.</exception>
        public Applied Apply(in Table frame)
        {
            uint number = frame.U32(Slot.Channel), tick;
            bool keyframe = frame.U8(Slot.Keyframe) != 0, valid = false;
            int back = frame.U8(Slot.Base), frames = back == 0 ? 1 : back;
            Channel? channel = Find(number);
            if (!keyframe && channel is not { NeedsKeyframe: false }) return Applied.Refused;
            try
            {
                if (back == 1 || (keyframe && back != 0)) throw new InvalidDataException($"a frame has base {back}");
                Channel basis = keyframe ? empty : channel!;
                decoder.Decode(frame, basis, frames, keyframe || back != 0, delta);
                tick = keyframe ? frame.U32(Slot.Tick) : unchecked(basis.Tick + ((uint)frames * ticksPerFrame));
                valid = Matches(frame, tick, delta.Hash, keyframe);
            }
            finally
            {
                if (!valid) Invalidate(number);
            }
            if (!valid) return Applied.Refused;

            channel ??= Open(number);
            if (keyframe) Clear(channel);
            Commit(channel, tick);
            (channel.NeedsKeyframe, channel.Restarted) = (false, keyframe);
            if (number != 0) return Applied.Part;
            CompleteTick(tick, frames, keyframe || resuming);
            resuming = false;
            return Applied.Tick;
        }

        /// <summary>Empties <see cref="Touched"/>, after the history has taken those rows.</summary>
        public void Settle()
        {
            foreach (ChannelRow row in Touched)
            {
                row.IsTouched = false;
                if (row.IsGone && row.Slot >= 0) spare.Push(row);
            }
            Touched.Clear();
        }

        private static bool Matches(in Table frame, uint tick, uint hash, bool keyframe)
        {
            if (((tick ^ hash) & 0xffff) != BinaryPrimitives.ReadUInt16LittleEndian(frame.Struct(Slot.Head, 2)))
                return false;
            uint fullTick = frame.U32(Slot.Tick);
            return (fullTick == 0 && !keyframe) || (fullTick == tick && hash == frame.U32(Slot.Hash));
        }

        /// <summary>Writes the delta into its channel.</summary>
        private void Commit(Channel channel, uint tick)
        {
            (channel.Tick, channel.Hash) = (tick, delta.Hash);
            channel.Moving.Clear();
            for (int i = 0; i < delta.Count; i++)
            {
                ref Delta.Entry entry = ref delta.Entries[i];
                ChannelRow? row = entry.Old;
                if (row != null && row.Kind != entry.Kind)
                {
                    channel.Rows.Remove(row.Id);
                    Retire(row);
                    row = null;
                }
                if (entry.Kind == Delta.Gone) continue;
                row ??= Create(channel, entry.Id, entry.Kind);
                Kind kind = kinds[entry.Kind];
                int displacements = 0;
                for (int f = 0, at = i * delta.Stride; f < kind.Width; f++)
                {
                    row.Data[f] = delta.Data[at + f];
                    if (f >= kind.Columns.Length) displacements |= row.Data[f];
                }
                (row.Hash, row.IsMoving) = (entry.Hash, displacements != 0);
                if (row.IsMoving) channel.Moving.Add(row);
                Touch(row);
            }
        }

        private ChannelRow Create(Channel channel, uint id, int kind)
        {
            ChannelRow row = spare.Count > 0 ? spare.Pop() : new ChannelRow(decoder.Stride);
            (row.Id, row.Kind, row.Slot, row.IsGone) = (id, kind, -1, false);
            channel.Rows.Add(id, row);
            return row;
        }

        private void Retire(ChannelRow row)
        {
            row.IsGone = true;
            if (row.Slot >= 0) Touch(row);
            else spare.Push(row); // the history has never seen it; reusing it at once bounds Touched
        }

        private void Touch(ChannelRow row)
        {
            if (!row.IsTouched) Touched.Add(row);
            row.IsTouched = true;
        }

        private void Clear(Channel channel)
        {
            foreach (var pair in channel.Rows) Retire(pair.Value);
            channel.Rows.Clear();
        }

        /// <summary>Brings the other channels to the tick that everybody's channel has reached.</summary>
        private void CompleteTick(uint tick, int frames, bool restart)
        {
            for (int i = Channels.Count - 1; i > 0; i--)
            {
                Channel c = Channels[i];
                if (restart && !(c.Restarted && c.Tick == tick))
                {
                    Clear(c);
                    Channels.RemoveAt(i);
                    continue;
                }
                c.Restarted = false;
                c.NeedsKeyframe |= c.Tick != tick && unchecked(tick - c.Tick) != frames * ticksPerFrame;
                if (c.NeedsKeyframe || c.Tick == tick)
                {
                    foreach (ChannelRow row in c.Moving) Touch(row);
                    continue;
                }
                decoder.Predict(c, frames, delta);
                Commit(c, tick);
            }
        }

        private void Invalidate(uint number)
        {
            foreach (Channel c in Channels) c.NeedsKeyframe |= number == 0 || c.Number == number;
        }

        private Channel? Find(uint number)
        {
            foreach (Channel c in Channels)
            {
                if (c.Number == number) return c;
            }
            return null;
        }

        private Channel Open(uint number)
        {
            if (Channels.Count == Limits.Channels) throw new InvalidDataException("there are too many channels");
            var channel = new Channel(number);
            Channels.Add(channel);
            Channels.Sort((a, b) => a.Number.CompareTo(b.Number));
            return channel;
        }
    }
}
