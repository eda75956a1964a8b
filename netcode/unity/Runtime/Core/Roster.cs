#nullable enable
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;

namespace Overtime
{
    /// <summary>Everybody in the match, kept up to date from whole rosters and from changes.</summary>
    internal sealed class Roster
    {
        private readonly SortedDictionary<uint, Member> byNumber = new();

        public IReadOnlyList<Member> Members { get; private set; } = System.Array.Empty<Member>();

        /// <summary>Applies a message and returns whether it had anything about the roster.</summary>
        public bool Apply(in Table message)
        {
            bool whole = message.Has(Slot.Roster);
            if (!whole && !message.Has(Slot.RosterChanges) && !message.Has(Slot.RosterGone)) return false;
            int slot = whole ? Slot.Roster : Slot.RosterChanges, count = message.Count(slot, Limits.Roster);
            if (whole) byNumber.Clear();
            for (int i = 0; i < count; i++)
            {
                var member = new Member(message.Element(slot, i));
                byNumber[member.Number] = member;
            }
            for (var gone = message.Vector(Slot.RosterGone, 4); !gone.IsEmpty; gone = gone[4..])
            {
                byNumber.Remove(BinaryPrimitives.ReadUInt32LittleEndian(gone));
            }
            Members = byNumber.Values.ToArray();
            return true;
        }
    }
}
