#nullable enable
using System.Collections.Generic;

namespace Overtime
{
    /// <summary>The newest rows of one channel.</summary>
    internal sealed class Channel
    {
        public readonly uint Number;
        public readonly Dictionary<uint, ChannelRow> Rows = new();

        /// <summary>The rows with a displacement, ascending by id. They change although no frame names them.</summary>
        public readonly List<ChannelRow> Moving = new();

        public uint Tick, Hash;
        public bool NeedsKeyframe;
        public bool Restarted; // its last frame was a keyframe of the tick that is not complete yet

        public Channel(uint number) => Number = number;
    }

    /// <summary>A row of a channel. It keeps its id and kind until it is gone, and the object is then reused.</summary>
    internal sealed class ChannelRow
    {
        /// <summary>The values, then the displacements.</summary>
        public readonly int[] Data;

        public uint Id, Hash;
        public int Kind;
        public bool IsMoving, IsGone;
        public bool IsTouched; // it is in State.Touched

        /// <summary>Its slot in the <see cref="RowStore"/> of its kind; -1 before its first complete tick.</summary>
        public int Slot;

        public ChannelRow(int stride) => Data = new int[stride];
    }
}
