#nullable enable
using System;
using System.Collections.Generic;

namespace Overtime
{
    /// <summary>Where <see cref="Server.EnterWithAsync(EnterOptions)"/> leads.</summary>
    public sealed class EnterOptions
    {
        /// <summary>The game's name; by default the server's first game.</summary>
        public string Game { get; set; } = "";

        /// <summary>The match's name, in a game with Def.Named; by default any match that has room.</summary>
        public string MatchName { get; set; } = "";

        /// <summary>Whether to fail with status 404 if no match has that name, instead of creating one.</summary>
        public bool Existing { get; set; }

        /// <summary>
        /// JSON such as {"mode":"ctf"}: quickplay leads to a match with these settings, in a game with
        /// Def.QuickplaySettings. The game's Def.Room must accept them. A match with a name has its own.
        /// </summary>
        public string Settings { get; set; } = "";

        /// <summary>
        /// Names of games. If the player still has a seat in one, such as after a crash or on another device, the place
        /// is that seat; an earlier name wins. Set it at the start, and not when the player chooses where to go.
        /// </summary>
        public IList<string> Rejoin { get; } = new List<string>();

        /// <summary>Gets the position and an estimate, every few seconds while the player waits in line.</summary>
        public Action<QueueStatus>? OnStatus { get; set; }
    }
}
