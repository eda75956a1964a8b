#nullable enable
using System.Collections.Generic;

namespace Overtime
{
    /// <summary>A player who has signed in.</summary>
    public sealed class Account
    {
        internal Account(JsonObject o)
        {
            PlayerId = o.Text("player_id");
            StableId = Profile.StableIdOf(o);
            Name = o.Text("name");
            KeptProgress = o.Flag("kept");
        }

        /// <summary>The player's id, which is the same on every device.</summary>
        public string PlayerId { get; }

        /// <inheritdoc cref="Profile.StableId"/>
        public string StableId { get; }

        /// <summary>The name that other players see.</summary>
        public string Name { get; }

        /// <summary>Whether the guest's progress now belongs to the account.</summary>
        public bool KeptProgress { get; }
    }

    /// <summary>What a server offers.</summary>
    public sealed class Features
    {
        internal Features(JsonObject o)
        {
            Guests = o.Flag("guests");
            Rooms = o.Flag("rooms");
            Progress = o.Flag("progress");
            Queues = o.Texts("queues");
            Providers = o.Texts("providers");
        }

        /// <summary>Whether guests may play.</summary>
        public bool Guests { get; }

        /// <summary>Whether players may create rooms.</summary>
        public bool Rooms { get; }

        /// <summary>Whether leaderboards, ratings and saves are stored.</summary>
        public bool Progress { get; }

        /// <summary>The queues that are open to players.</summary>
        public IReadOnlyList<string> Queues { get; }

        /// <summary>The providers for signing in.</summary>
        public IReadOnlyList<string> Providers { get; }
    }
}
