#nullable enable
namespace Overtime
{
    /// <summary>Whose view the newest state shows. With no member set, it is the receiver's own.</summary>
    public readonly struct Viewpoint
    {
        internal Viewpoint(Table v) => (Player, Team, IsOverview) = (v.U32(0), v.U32(1), v.U8(2) != 0);

        /// <summary>The number of the player who is followed, or 0.</summary>
        public uint Player { get; }

        /// <summary>The team that is followed, or 0.</summary>
        public uint Team { get; }

        /// <summary>Whether it is the overview that the game allows.</summary>
        public bool IsOverview { get; }
    }
}
