#nullable enable
using System.Collections.Generic;

namespace Overtime
{
    // The part of a match that takes the place of earlier ones; see MatchOptions.Replaces. A world takes a player who
    // joins it out of the other matches that have their save. So if two hellos are under way at once, the earlier one
    // can end the later one's seat.
    public sealed partial class Match
    {
        private const double HandoverWait = 8; // seconds: the timeout of a welcome

        private readonly List<Match> replaced = new();
        private double? waitsUntil;

        private bool IsJoining => Welcome == null && connection.IsGreeted;

        private void Replace(Match old)
        {
            replaced.AddRange(old.replaced);
            old.replaced.Clear();
            replaced.Add(old);
            if (old.Welcome == null && !old.IsJoining) old.Dispose();
        }

        /// <summary>Whether the client must not connect yet, because an earlier one awaits its welcome.</summary>
        private bool AwaitsReplaced()
        {
            if (replaced.Count == 0 || Now >= (waitsUntil ??= Now + HandoverWait)) return false;
            foreach (Match old in replaced.FindAll(m => m.IsJoining)) old.Poll();
            foreach (Match old in replaced.FindAll(m => m.Welcome == null && !m.IsJoining)) old.Dispose();
            if (replaced.Exists(m => m.IsJoining)) return true;
            waitsUntil = Now;
            return false;
        }

        private void RetireReplaced(string matchId)
        {
            Match[] all = replaced.ToArray();
            replaced.Clear();
            foreach (Match old in all)
            {
                if (old.Welcome?.MatchId == matchId || Replay != null) old.Dispose();
                else old.Leave();
            }
        }
    }
}
