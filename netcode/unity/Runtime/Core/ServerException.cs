#nullable enable
using System;

namespace Overtime
{
    /// <summary>A server has refused a request, or has not answered. The message can be shown to the player.</summary>
    public sealed class ServerException : Exception
    {
        internal ServerException(string message, int status, string type) : base(message) =>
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

        /// <summary>The player's place in line, if the server has given one.</summary>
        internal JsonObject? Line { get; set; }

        /// <summary>The server's Retry-After in seconds; at least 1, also if it is unknown.</summary>
        internal double RetrySeconds { get; set; } = 1;

        /// <summary>Returns the exception for a problem document.</summary>
        internal static ServerException Of(Uri url, int status, JsonObject problem)
        {
            string detail = problem.Text("detail"), type = problem.Text("type");
            if (detail.Length == 0) detail = $"{url.Authority} responded with HTTP {status}";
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
