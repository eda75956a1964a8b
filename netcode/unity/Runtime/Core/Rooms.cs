#nullable enable
using System;
using System.Collections.Generic;
using System.Globalization;

namespace Overtime
{
    /// <summary>What kind of room to create.</summary>
    public sealed class RoomOptions
    {
        /// <summary>The game's name; by default the server's first game.</summary>
        public string Game { get; set; } = "";

        /// <summary>Whether the list of public rooms shows the room.</summary>
        public bool IsPublic { get; set; }

        /// <summary>At most the game's own number of seats, which 0 stands for.</summary>
        public int Seats { get; set; }

        /// <summary>JSON that the game's Def.Room accepts; empty for the default settings.</summary>
        public string Settings { get; set; } = "";

        /// <summary>Gets the position and an estimate, every few seconds while the player waits in line.</summary>
        public Action<QueueStatus>? OnStatus { get; set; }
    }

    /// <summary>Which public rooms to list.</summary>
    public sealed class RoomFilter
    {
        /// <summary>The game's name; by default all games.</summary>
        public string Game { get; set; } = "";

        /// <summary>JSON such as {"phase":"lobby"}: keeps the rooms whose listing has these values.</summary>
        public string Listing { get; set; } = "";

        /// <summary>Likewise for the public settings.</summary>
        public string Settings { get; set; } = "";
    }

    /// <summary>A public room with a free seat.</summary>
    public sealed class Room
    {
        internal Room(JsonObject o)
        {
            Code = o.Text("code");
            Host = o.Text("host");
            Game = o.Text("game");
            Players = (int)o.Number("players");
            Seats = (int)o.Number("seats");
            Settings = o.Raw("settings");
            Listing = o.Raw("listing");
            Region = o.Text("region");
        }

        /// <summary>The code for <see cref="Server.JoinCodeAsync(string)"/>.</summary>
        public string Code { get; }

        /// <summary>The name of the player who has been there longest: show it without rich text.</summary>
        public string Host { get; }

        /// <summary>The game's name.</summary>
        public string Game { get; }

        /// <summary>How many seats are taken.</summary>
        public int Players { get; }

        /// <summary>How many seats there are.</summary>
        public int Seats { get; }

        /// <summary>The public settings as JSON; empty if there are none, or more than 256 bytes.</summary>
        public string Settings { get; }

        /// <summary>What the game lists of the room's state, as JSON; empty if it lists nothing.</summary>
        public string Listing { get; }

        /// <summary>The region of the room's node; empty if it has none.</summary>
        public string Region { get; }
    }

    /// <summary>A page of the list of public rooms.</summary>
    public sealed class RoomPage
    {
        internal RoomPage(JsonObject o)
        {
            Rooms = o.List("rooms", room => new Room(room));
            Next = o.Text("next");
        }

        /// <summary>The rooms of this page.</summary>
        public IReadOnlyList<Room> Rooms { get; }

        /// <summary>Pass it as after for the next page; empty on the last page.</summary>
        public string Next { get; }
    }

    /// <summary>A match in which the player has a seat.</summary>
    public sealed class OwnMatch
    {
        internal OwnMatch(JsonObject o)
        {
            MatchId = o.Text("match_id");
            Code = o.Text("code");
            Game = o.Text("game");
            Players = (int)o.Number("players");
            Seats = (int)o.Number("seats");
        }

        /// <summary>The id for <see cref="Server.JoinAsync(string)"/>.</summary>
        public string MatchId { get; }

        /// <summary>The code, if the match is a room; otherwise empty.</summary>
        public string Code { get; }

        /// <summary>The game's name.</summary>
        public string Game { get; }

        /// <summary>How many seats are taken.</summary>
        public int Players { get; }

        /// <summary>How many seats there are.</summary>
        public int Seats { get; }
    }

    /// <summary>A match in which the player had a seat when it ended.</summary>
    public sealed class OwnResult
    {
        internal OwnResult(JsonObject o)
        {
            MatchId = o.Text("match_id");
            Code = o.Text("code");
            Game = o.Text("game");
            Outcome = o.Text("outcome");
            Ended = DateTimeOffset.TryParse(o.Text("ended"), CultureInfo.InvariantCulture, default, out var at)
                ? at
                : default;
            Player = (uint)o.Number("player");
            Team = (uint)o.Number("team");
            Result = new JsonValue(o.Child("result").Value);
        }

        /// <summary>The match's id.</summary>
        public string MatchId { get; }

        /// <summary>The code, if the match was a room; otherwise empty.</summary>
        public string Code { get; }

        /// <summary>The game's name.</summary>
        public string Game { get; }

        /// <summary>finished, or why there is no result: failed, shutdown or lost.</summary>
        public string Outcome { get; }

        /// <summary>When the match ended.</summary>
        public DateTimeOffset Ended { get; }

        /// <summary>The player's number in a finished match.</summary>
        public uint Player { get; }

        /// <summary>The player's team in a finished match.</summary>
        public uint Team { get; }

        /// <summary>The game's result; a base64 string if it is not JSON, and null if there is none.</summary>
        public JsonValue Result { get; }
    }
}
