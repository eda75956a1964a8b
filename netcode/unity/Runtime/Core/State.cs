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

    /// <summary>The newest state of all channels that the player receives.</summary>
    internal sealed class State
    {
        private readonly Decoder decoder;
        private readonly uint ticksPerFrame;
        private readonly List<Channel> channels = new(); // ascending by number
        private readonly Snapshot empty;
        private Snapshot spare;
        private bool resuming;

        public State(Kind[] kinds, int ticksPerFrame)
        {
            decoder = new Decoder(kinds);
            this.ticksPerFrame = (uint)ticksPerFrame;
            (empty, spare) = (NewSnapshot(), NewSnapshot());
        }

        /// <summary>The tick of the last complete state; 0 if deltas cannot continue from it.</summary>
        public uint Tick => Find(0) is { NeedsKeyframe: false } all ? all.Rows.Tick : 0;

        /// <summary>The view hash of everybody's channel.</summary>
        public uint Hash => Find(0) is { NeedsKeyframe: false } all ? decoder.Hash(all.Rows) : 0;

        public Snapshot NewSnapshot() => new(decoder.Stride);

        /// <summary>Notes a new connection: channels that it does not restart are no longer the player's.</summary>
        public void Resume() => resuming = true;

        public void Reset() => channels.Clear();

        /// <summary>Applies a frame. One that is refused or malformed changes no rows.</summary>
        /// <exception cref="InvalidDataException">The frame is malformed.</exception>
        public Applied Apply(in Table frame)
        {
            uint number = frame.U32(Slot.Channel);
            bool keyframe = frame.U8(Slot.Keyframe) != 0, valid = false;
            int back = frame.U8(Slot.Base), frames = back == 0 ? 1 : back;
            Channel? channel = Find(number);
            if (!keyframe && channel is not { NeedsKeyframe: false }) return Applied.Refused;
            try
            {
                if (back == 1 || (keyframe && back != 0)) throw new InvalidDataException($"a frame has base {back}");
                Snapshot basis = keyframe ? empty : channel!.Rows;
                decoder.Decode(frame, basis, frames, keyframe || back != 0, spare);
                spare.Tick = keyframe ? frame.U32(Slot.Tick) : unchecked(basis.Tick + ((uint)frames * ticksPerFrame));
                valid = Matches(frame, spare, keyframe);
            }
            finally
            {
                if (!valid) Invalidate(number);
            }
            if (!valid) return Applied.Refused;

            channel ??= Open(number);
            (channel.Rows, spare) = (spare, channel.Rows);
            (channel.NeedsKeyframe, channel.Restarted) = (false, keyframe);
            if (number != 0) return Applied.Part;
            CompleteTick(channel.Rows.Tick, frames, keyframe || resuming);
            resuming = false;
            return Applied.Tick;
        }

        /// <summary>Merges the rows of all channels into one snapshot.</summary>
        public void CopyTo(Snapshot merged)
        {
            (merged.Count, merged.Tick) = (0, Tick);
            foreach (Channel c in channels) c.Merged = 0;
            while (true)
            {
                Channel? lowest = null;
                long limit = long.MaxValue; // the next id of any other channel
                foreach (Channel c in channels)
                {
                    if (c.NextId < (lowest?.NextId ?? long.MaxValue)) (lowest, limit) = (c, lowest?.NextId ?? limit);
                    else if (c.NextId < limit) limit = c.NextId;
                }
                if (lowest == null) return;
                int first = lowest.Merged++;
                while (lowest.NextId < limit) lowest.Merged++;
                merged.Append(lowest.Rows, first, lowest.Merged - first);
            }
        }

        private bool Matches(in Table frame, Snapshot rows, bool keyframe)
        {
            uint hash = decoder.Hash(rows), tick = frame.U32(Slot.Tick);
            if (((rows.Tick ^ hash) & 0xffff) != BinaryPrimitives.ReadUInt16LittleEndian(frame.Struct(Slot.Head, 2)))
                return false;
            return (tick == 0 && !keyframe) || (tick == rows.Tick && hash == frame.U32(Slot.Hash));
        }

        /// <summary>Brings the other channels to the tick that everybody's channel has reached.</summary>
        private void CompleteTick(uint tick, int frames, bool restart)
        {
            for (int i = channels.Count - 1; i > 0; i--)
            {
                Channel c = channels[i];
                if (restart && !(c.Restarted && c.Rows.Tick == tick))
                {
                    channels.RemoveAt(i);
                }
                else if (!c.NeedsKeyframe && c.Rows.Tick != tick)
                {
                    c.NeedsKeyframe = unchecked(tick - c.Rows.Tick) != frames * ticksPerFrame;
                    if (c.NeedsKeyframe) continue;
                    decoder.Advance(c.Rows, 0, frames);
                    c.Rows.Tick = tick;
                }
                c.Restarted = false;
            }
        }

        private void Invalidate(uint number)
        {
            foreach (Channel c in channels) c.NeedsKeyframe |= number == 0 || c.Number == number;
        }

        private Channel? Find(uint number)
        {
            foreach (Channel c in channels)
            {
                if (c.Number == number) return c;
            }
            return null;
        }

        private Channel Open(uint number)
        {
            if (channels.Count == Limits.Channels) throw new InvalidDataException("there are too many channels");
            var channel = new Channel(number, NewSnapshot());
            channels.Add(channel);
            channels.Sort((a, b) => a.Number.CompareTo(b.Number));
            return channel;
        }

        private sealed class Channel
        {
            public readonly uint Number;
            public Snapshot Rows;
            public bool NeedsKeyframe;
            public bool Restarted; // its last frame was a keyframe of the tick that is not complete yet
            public int Merged;     // rows that CopyTo has taken

            public Channel(uint number, Snapshot rows) => (Number, Rows) = (number, rows);

            public long NextId => Merged < Rows.Count ? Rows.Ids[Merged] : long.MaxValue;
        }
    }
}
