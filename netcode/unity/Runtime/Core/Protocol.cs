#nullable enable
namespace Overtime
{
    /// <summary>The field ids of ServerMessage in schema/protocol.fbs.</summary>
    internal static class Slot
    {
        public const int Head = 0, Rows = 1, Small = 2, Wide = 3, Channel = 4, Base = 5, Tick = 6, Hash = 7;
        public const int Keyframe = 8, Epoch = 9, Messages = 10, Roster = 11, Pong = 12, Welcome = 13, Resume = 14;
        public const int Move = 15, Bye = 16, Standby = 17, Texts = 18, RosterChanges = 19, RosterGone = 20;
        public const int Rules = 21, Copies = 22, FirstCopy = 23, Quiet = 24, Follows = 25, Viewpoint = 26;
    }

    /// <summary>The protocol's limits, in bytes or elements.</summary>
    internal static class Limits
    {
        public const int Samples = 32, Command = 1024, Token = 1024, ClientMessage = 4096, ServerMessage = 4 << 20;
        public const int Text = 1024, Kinds = 256, Fields = 32, Roster = 4096, Messages = 1024, MessageData = 1 << 16;
        public const int Rows = 1 << 16, Channels = 16;

        /// <summary>Replaces Command, and Text for the texts of rows, in a game with Def.LargePayloads.</summary>
        public const int LargePayload = 16 << 10;
    }

    /// <summary>The WebSocket close codes that the client tells apart.</summary>
    internal static class CloseCode
    {
        public const int None = 0, Normal = 1000, MatchFailed = 4000, Token = 4001, MatchOver = 4004, Replaced = 4005;
        public const int ResumeToken = 4006, RateLimit = 4008, Moved = 4010, Outdated = 4012, Unavailable = 4013;

        /// <summary>Whether connecting again with the same token would be pointless.</summary>
        public static bool IsFinal(int code) =>
            code is 1002 or 1003 or 1007 or 1009 or (>= MatchFailed and <= ResumeToken) or Outdated or 4014;

        /// <summary>Whether the player can look for another match.</summary>
        public static bool AllowsJoin(int code) => code is None or MatchFailed or Token or MatchOver or ResumeToken;

        public static string Describe(int code) => code switch
        {
            None => "the connection was lost",
            MatchFailed => "the match has failed",
            Token => "the token is missing, wrong or expired",
            MatchOver => "the match is over or unknown",
            Replaced => "replaced by a newer connection",
            ResumeToken => "the seat is no longer reserved",
            RateLimit => "the client has sent too much",
            Moved => "the match has moved to another node",
            Outdated => "this version of the game is too old: update the game",
            Unavailable => "the server is full or shutting down",
            4014 => "removed from the match",
            _ => $"the server closed the connection with code {code}",
        };

        /// <summary>Rewords a server's advice to an outdated client, which is meant for a page in a browser.</summary>
        public static string WithoutPage(string text) =>
#if UNITY_WEBGL && !UNITY_EDITOR
            text;
#else
            text.Replace(" or reload the page", "").Replace("reload the page", "update the game");
#endif
    }
}
