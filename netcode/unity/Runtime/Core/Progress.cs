#nullable enable
using System;
using System.Collections.Generic;

namespace Overtime
{
    /// <summary>A player's line on a leaderboard.</summary>
    public sealed class BoardEntry
    {
        internal BoardEntry(JsonObject o)
        {
            Rank = (int)o.Number("rank");
            PlayerId = o.Text("player_id");
            StableId = o.Text("stable_id");
            Name = o.Text("name");
            Points = (long)o.Number("points");
            Rounds = (long)o.Number("rounds");
        }

        /// <summary>From 1; 0 for the player's own entry beyond rank 10,000, and for those around it.</summary>
        public int Rank { get; }

        /// <summary>The player's id. Empty, as is the name, for a backend's player who is not public.</summary>
        public string PlayerId { get; }

        /// <summary>The player's <see cref="Profile.StableId"/>.</summary>
        public string StableId { get; }

        /// <summary>Chosen by the player: show it without rich text.</summary>
        public string Name { get; }

        /// <summary>Higher is better. Exact up to 2^53.</summary>
        public long Points { get; }

        /// <summary>How many rounds have counted.</summary>
        public long Rounds { get; }
    }

    /// <summary>A page of a leaderboard.</summary>
    public sealed class Board
    {
        internal Board(JsonObject o)
        {
            Entries = o.List("entries", entry => new BoardEntry(entry));
            Me = o.Has("me") ? new BoardEntry(o.Child("me")) : null;
            Next = o.Text("next");
        }

        /// <summary>The entries of this page, best first.</summary>
        public IReadOnlyList<BoardEntry> Entries { get; }

        /// <summary>The player's own entry; null if they have none.</summary>
        public BoardEntry? Me { get; }

        /// <summary>Pass it as after for the next page; empty on the last page.</summary>
        public string Next { get; }
    }

    /// <summary>What a match has done to the player's rating.</summary>
    public sealed class RatingChange
    {
        internal RatingChange(JsonObject o)
        {
            Queue = o.Text("queue");
            IsRated = o.Text("state") == "rated";
            Round = (int)o.Number("round");
            Before = o.Number("before");
            After = o.Number("after");
            Reason = o.Text("reason");
            Text = o.Text("text");
        }

        /// <summary>The queue whose rating it is.</summary>
        public string Queue { get; }

        /// <summary>Whether the match has counted for the player.</summary>
        public bool IsRated { get; }

        /// <summary>The round that this is about, from 1.</summary>
        public int Round { get; }

        /// <summary>The rating before, if the match is rated.</summary>
        public double Before { get; }

        /// <summary>The rating afterwards, if the match is rated.</summary>
        public double After { get; }

        /// <summary>Why the match is not rated, as a code such as no_show.</summary>
        public string Reason { get; }

        /// <summary>The same in words for the player.</summary>
        public string Text { get; }
    }

    /// <summary>A player's stored progress.</summary>
    public sealed class Profile
    {
        internal Profile(JsonObject o)
        {
            PlayerId = o.Text("player_id");
            StableId = StableIdOf(o);
            Name = o.Text("name");
            IsAccount = o.Flag("account");
            Scores = o.Map("scores", (map, board) => (long)map.Number(board));
            Ratings = o.Map("ratings", (map, queue) => map.Number(queue));
            Saves = o.Map("saves", (map, game) => Convert.FromBase64String(map.Text(game)));
        }

        /// <summary>The player's id.</summary>
        public string PlayerId { get; }

        /// <summary>The player's id, except for an account of an earlier release.</summary>
        public string StableId { get; }

        /// <summary>The name that other players see.</summary>
        public string Name { get; }

        /// <summary>False for a guest.</summary>
        public bool IsAccount { get; }

        /// <summary>Points by leaderboard.</summary>
        public IReadOnlyDictionary<string, long> Scores { get; }

        /// <summary>Ratings by queue.</summary>
        public IReadOnlyDictionary<string, double> Ratings { get; }

        /// <summary>Saves by game.</summary>
        public IReadOnlyDictionary<string, byte[]> Saves { get; }

        internal static string StableIdOf(JsonObject o) =>
            o.Text(o.Text("stable_id") != "" ? "stable_id" : "player_id");
    }
}
