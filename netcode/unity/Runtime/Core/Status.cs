#nullable enable
namespace Overtime
{
    /// <summary>Where a client stands.</summary>
    public enum Phase
    {
        /// <summary>No state has arrived yet.</summary>
        Connecting,

        /// <summary>State is arriving.</summary>
        Playing,

        /// <summary>The connection is lost, and the client is restoring it.</summary>
        Reconnecting,

        /// <summary>The client has stopped for good.</summary>
        Ended,
    }

    /// <summary>What happens next.</summary>
    public enum NextStep
    {
        /// <summary>All is well.</summary>
        Play,

        /// <summary>The connection works, but the match stands still. Nothing needs to be done.</summary>
        Wait,

        /// <summary>The client connects again by itself.</summary>
        Connect,

        /// <summary>This seat is lost; the player can enter another match.</summary>
        Join,

        /// <summary>Trying again would not help.</summary>
        Stop,
    }

    /// <summary>The state of a client, with a reason that can be shown to the player.</summary>
    public readonly struct Status
    {
        private readonly string? text;

        internal Status(Phase phase, NextStep next, string text = "", int code = 0) =>
            (Phase, Next, this.text, Code) = (phase, next, text, code);

        /// <summary>Where the client stands.</summary>
        public Phase Phase { get; }

        /// <summary>What happens next.</summary>
        public NextStep Next { get; }

        /// <summary>What is wrong, in the server's words if it gave any; empty while all is well.</summary>
        public string Text => text ?? "";

        /// <summary>The WebSocket close code, or 0.</summary>
        public int Code { get; }

        /// <summary>
        /// Whether the client has ended because this build is too old for the server. Ask the player to update.
        /// </summary>
        public bool IsOutdated => Code == CloseCode.Outdated;

        /// <inheritdoc/>
        public override string ToString() =>
            IsOutdated ? $"Outdated: {Text}" : Text.Length == 0 ? Phase.ToString() : $"{Phase}: {Text}";

        internal bool SameAs(Status o) => (Phase, Next, Text, Code) == (o.Phase, o.Next, o.Text, o.Code);
    }
}
