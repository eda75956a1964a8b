#nullable enable
using System;
using System.Globalization;
using System.Text.RegularExpressions;

namespace Overtime
{
    /// <summary>The right to watch a replay, for anybody who has it. See <see cref="Server.Replay"/>.</summary>
    public sealed class ReplayLink
    {
        internal ReplayLink(JsonObject answer)
        {
            _ = DateTimeOffset.TryParse(answer.Text("expires"), CultureInfo.InvariantCulture, default, out var expires);
            (Url, Token, Expires) = (answer.Text("url"), answer.Text("token"), expires);
        }

        /// <summary>The link.</summary>
        public string Url { get; }

        /// <summary>Its last part, which works on every node.</summary>
        public string Token { get; }

        /// <summary>When it stops working.</summary>
        public DateTimeOffset Expires { get; }

        /// <summary>Returns the URL for what a player has pasted; empty if that is no link.</summary>
        internal static string Resolve(Uri server, string link)
        {
            link = link.Trim();
            if (Regex.IsMatch(link, @"^https?://[^\s?#]+/v1/replays/[\w.~=-]+$"))
                return Uri.TryCreate(link, UriKind.Absolute, out _) ? link : "";
            Group token = Regex.Match(link, @"(?:^|[#&]replay=)([\w.~=-]+)(?:&|$)").Groups[1];
            return token.Success ? $"{server.AbsoluteUri}v1/replays/{token.Value}" : "";
        }
    }
}
