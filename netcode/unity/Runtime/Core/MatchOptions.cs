#nullable enable
using System;
using System.Diagnostics;
using System.Threading.Tasks;

namespace Overtime
{
    /// <summary>Optional settings of a <see cref="Match"/>.</summary>
    public sealed class MatchOptions
    {
        /// <summary>How long the client tries to connect or reconnect; five minutes by default.</summary>
        public TimeSpan GiveUpAfter { get; set; } = TimeSpan.FromMinutes(5);

        /// <summary>
        /// Starts to connect to an address; by default with a <see cref="DotNetSocket"/>. After
        /// <see cref="Match.Leave"/>, in a program without a synchronization context, another thread may call this and
        /// <see cref="Now"/>.
        /// </summary>
        public Func<Uri, ISocket> CreateSocket { get; set; } = url => new DotNetSocket(url);

        /// <summary>
        /// Downloads the game's map and replays; by default with the <see cref="DotNetHttp"/> of the server that
        /// has issued the place, or a new one. A replay takes any exception of your own function for a network failure.
        /// </summary>
        public Func<Uri, Task<byte[]>>? Download { get; set; }

        /// <summary>Whether the client opens redundant connections when it sees packet loss; by default true.</summary>
        public bool Redundancy { get; set; } = true;

        /// <summary>
        /// The match that the player comes from. It ends and gives up its seat once the new match has let them in, and
        /// plays on if they are refused. Of several quick replacements, the last one wins. Do not dispose of it first.
        /// </summary>
        public Match? Replaces { get; set; }

        /// <summary>Receives hints for the developer, such as outdated types; by default standard error.</summary>
        public Action<string>? OnWarning { get; set; }

        /// <summary>A monotonic clock in seconds. Tests can supply their own.</summary>
        public Func<double> Now { get; set; } = () => (double)Stopwatch.GetTimestamp() / Stopwatch.Frequency;

        /// <summary>
        /// Receives what the game's callbacks throw. By default <see cref="Match.Poll"/> throws the first such
        /// exception after it has finished its work, so that the client stays consistent.
        /// </summary>
        public Action<Exception>? OnException { get; set; }

        /// <summary>Waits between two polls of a <see cref="Leaver"/>. The default needs a thread.</summary>
        internal Func<Task> NextPoll { get; set; } = () => Task.Delay(10);
    }
}
