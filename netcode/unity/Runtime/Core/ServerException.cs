#nullable enable
using System;
using System.IO;

namespace Overtime
{
    /// <summary>
    /// A server has refused a request, or has not answered. The message can be shown to the player. A technical cause,
    /// such as a refused connection, is in the inner exception.
    /// </summary>
    public sealed class ServerException : Exception
    {
        internal ServerException(string message, int status, string type, string? cause = null)
            : base(type == "outdated" ? CloseCode.WithoutPage(message) : message,
                cause == null ? null : new IOException(cause)) =>
            (Status, Type) = (status, type);

        /// <summary>The HTTP status; 0 if there was no answer.</summary>
        public int Status { get; }

        /// <summary>A stable name for the problem, such as not-found; empty if the server gave none.</summary>
        public string Type { get; }

        /// <summary>With the type ticket-expired: why, as a code such as timeout, declined or not_accepted.</summary>
        public string Reason { get; internal set; } = "";

        /// <summary>Whether this build is too old for the server; see <see cref="Server.ClientVersion"/>.</summary>
        public bool IsOutdated => Type == "outdated";

        /// <summary>Whether the same call may succeed in a few seconds.</summary>
        public bool IsTransient => (Status is 0 or 429 or >= 500 && Type != "start-failed") || Type == "player-busy";

        /// <summary>Whether the server works, but has too many players.</summary>
        internal bool IsCrowded => Status == 503 && Type is "full" or "busy";

        /// <summary>Whether it comes from the network or from a proxy, and not from a node.</summary>
        internal bool IsForeign => Type.Length == 0;

        /// <summary>The player's place in line. It has no token if the node was too busy to look that up.</summary>
        internal JsonObject? Line { get; set; }

        /// <summary>The server's Retry-After in seconds; at least 1, also if it is unknown.</summary>
        internal double RetrySeconds { get; set; } = 1;

        /// <summary>What a player reads of a response that gives no reason, such as a proxy's.</summary>
        internal static string Unexplained(Uri url, int status) => status is >= 500 or 429
            ? $"{url.Authority} is not responding (HTTP {status})"
            : $"the game is not available at {url.Authority} (HTTP {status})";

        /// <summary>Returns the exception for a problem document, or for the JSON of a game's own route.</summary>
        internal static ServerException Of(Uri url, int status, JsonObject problem, bool isOwn = false)
        {
            string detail = problem.Text("detail"), type = problem.Text("type");
            if (detail.Length == 0)
                detail = isOwn ? $"{url.Authority} responded with HTTP {status}" : Unexplained(url, status);
            return new(detail, status, type[(type.LastIndexOf(':') + 1)..])
            {
                Line = problem.Has("line") ? problem.Child("line") : null,
            };
        }

        /// <summary>Returns the exception for a failed download, whose body need not be JSON.</summary>
        internal static ServerException Of(Uri url, int status, string body)
        {
            try
            {
                return Of(url, status, new JsonObject(Json.Parse(body)));
            }
            catch (FormatException)
            {
                return Of(url, status, new JsonObject(null));
            }
        }
    }
}
