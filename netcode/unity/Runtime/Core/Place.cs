#nullable enable
using System;
using System.Collections.Generic;
using System.Text;

namespace Overtime
{
    /// <summary>Where a match is played, and the right to play in it.</summary>
    public sealed class Place
    {
        /// <summary>Creates a place from what the game's own backend has issued.</summary>
        /// <param name="url">The WebSocket address, such as wss://play.example.com/v1/play.</param>
        /// <param name="token">A player token.</param>
        /// <param name="resume">The <see cref="Resume"/> token of an earlier run, to take the same seat.</param>
        /// <exception cref="ArgumentException">The address or a token is invalid.</exception>
        public Place(string url, string token, string resume = "")
        {
            if (!Link.IsAddress(url))
                throw new ArgumentException($"\"{url}\" is not an address like wss://example.com/v1/play", nameof(url));
            if (Math.Max(Encoding.UTF8.GetByteCount(token), Encoding.UTF8.GetByteCount(resume)) is 0 or > Limits.Token)
                throw new ArgumentException($"a token has 1 to {Limits.Token} bytes", nameof(token));
            (Url, Token, Resume) = (url, token, resume);
        }

        internal Place(Server issuer, string link, string viewpoint, double? position) =>
            (Issuer, Url, Token, Resume, ReplayStart) = (issuer, link, "", "", (viewpoint, position));

        /// <summary>The WebSocket address, or the link of a replay, which has no tokens.</summary>
        public string Url { get; private set; }

        /// <summary>The player token.</summary>
        public string Token { get; }

        /// <summary>The newest resume token; empty before the first welcome.</summary>
        public string Resume { get; private set; }

        /// <summary>The match's id, if a <see cref="Server"/> or a transfer has led to the place.</summary>
        public string MatchId { get; internal set; } = "";

        /// <summary>The name of the match's game, if a <see cref="Server"/> or a transfer has said it.</summary>
        public string Game { get; internal set; } = "";

        /// <summary>What others type to join, if the match is a room; otherwise empty.</summary>
        public string Code { get; internal set; } = "";

        /// <summary>The player's <see cref="Profile.StableId"/>, if a <see cref="Server"/> has issued it.</summary>
        public string StableId { get; internal set; } = "";

        /// <summary>The match's region, if a <see cref="Server"/> has named it; otherwise empty.</summary>
        public string Region { get; internal set; } = "";

        /// <summary>The player's role, from a queue that has roles; otherwise empty.</summary>
        public string Role { get; internal set; } = "";

        /// <summary>The value of each choice, from a queue that has choices.</summary>
        public IReadOnlyDictionary<string, string> Choices { get; internal set; } = new Dictionary<string, string>();

        internal (string Viewpoint, double? Position)? ReplayStart { get; }

        internal bool IsSpectator { get; set; }

        internal RawJson? Options { get; set; } // that the player has brought, for joining again

        internal Server? Issuer { get; set; }

        internal Place With(string url, string resume)
        {
            var copy = (Place)MemberwiseClone();
            (copy.Url, copy.Resume) = (url, resume);
            return copy;
        }
    }
}
