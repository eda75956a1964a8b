#nullable enable
using System;
using System.Collections.Generic;
using System.Globalization;
using System.Threading.Tasks;

namespace Overtime
{
    /// <summary>Why a command has failed.</summary>
    public enum CommandFailure
    {
        /// <summary>The handler returned an error, or the command was malformed.</summary>
        Refused,

        /// <summary>The command had no effect: its handler panicked, or too many commands were waiting.</summary>
        Dropped,

        /// <summary>
        /// The client ended, lost its seat, was transferred or was offline for too long. The command may have been
        /// applied.
        /// </summary>
        Ended,
    }

    /// <summary>A command has failed. The message can be shown to the player.</summary>
    public sealed class CommandException : Exception
    {
        internal CommandException(string message, CommandFailure failure) : base(message) => Failure = failure;

        /// <summary>The kind of failure.</summary>
        public CommandFailure Failure { get; }
    }

    /// <summary>
    /// The base of the class Calls that "overtime types" generates for a game written with structs. Use it on the
    /// thread that polls the match. Tasks complete and events are raised inside <see cref="Match.Poll"/>.
    /// </summary>
    public abstract class GameCalls
    {
        private const int ReplySeconds = 5; // of a running round, after the server has acknowledged a command

        private static readonly Task<bool> Certain = Task.FromResult(true);

        private readonly Match match;
        private readonly GameTypes? types;
        private readonly List<Pending> pending = new();
        private long nextId = new Random().Next(); // replies to an earlier run may still arrive
        private Welcome? seat;

        /// <summary>Subscribes to a match.</summary>
        protected GameCalls(Match match)
        {
            (this.match, seat) = (match, match.Welcome);
            match.Welcomed += welcome =>
            {
                Welcome? previous = seat;
                seat = welcome;
                if (previous != null && (previous.MatchId, previous.Player) != (welcome.MatchId, welcome.Player))
                    FailAll("the seat was lost");
                foreach (Pending call in pending)
                {
                    call.Due = null; // a reply follows the connection's first state
                    match.CheckCommand(types, call.Command);
                }
            };
            match.StatusChanged += status =>
            {
                if (status.Phase == Phase.Ended) FailAll(status.Text.Length > 0 ? status.Text : "the client has ended");
            };
            match.Moving += () =>
            {
                seat = null;
                FailAll("the player has moved to another match");
            };
            match.Ticked += Expire;
            match.MessageReceived += Receive;
            match.Prediction.Messages.Predicted += ReceivePredicted;
        }

        /// <summary>Also ends the match as outdated instead of sending a command that has changed.</summary>
        protected GameCalls(Match match, GameTypes types) : this(match)
        {
            (this.types = types).Register();
            match.BindTypes();
        }

        /// <summary>
        /// Whether the server has sent the message that is being handled. Read it in the handler, before any await. For
        /// a message of SendPredicted that has come from prediction, it completes in a later Poll: with false if the
        /// prediction was wrong, or has ended. For any other message it is true at once.
        /// </summary>
        public Task<bool> Confirmed { get; private set; } = Certain;

        /// <summary>Handles one of the game's messages.</summary>
        protected virtual void OnMessage(string type, JsonValue json) { }

        /// <summary>Handles the result of a round.</summary>
        protected virtual void OnResult(JsonValue json) { }

        /// <summary>Sends a command and returns its reply.</summary>
        /// <exception cref="ArgumentException">The command is too long; see Welcome.CommandLimit.</exception>
        protected Task<T> Send<T>(string command, JsonValue argument, Func<JsonValue, T> read)
        {
            if (argument.FindNonFinite("the value") is string found)
            {
                return Task.FromException<T>(
                    new CommandException($"malformed command: {found}; send a finite number", CommandFailure.Refused));
            }
            if (match.Replay != null)
            {
                return Task.FromException<T>(
                    new CommandException("a replay takes no commands", CommandFailure.Refused));
            }
            if (match.IsAway(types))
            {
                return Task.FromException<T>(
                    new CommandException("the player is in another game", CommandFailure.Ended));
            }
            if (match.CheckCommand(types, command) is string misfit)
                return Task.FromException<T>(new CommandException(misfit, CommandFailure.Refused));
            string id = (nextId++).ToString(CultureInfo.InvariantCulture);
            if (!match.Command($"{command}#{id} {argument}"))
            {
                return Task.FromException<T>(match.Status.Phase == Phase.Ended
                    ? new CommandException("the client has ended", CommandFailure.Ended)
                    : new CommandException("too many commands are waiting", CommandFailure.Dropped));
            }
            var reply = new TaskCompletionSource<T>();
            pending.Add(new Pending(id, command, match.Outbox.AddedCommands, (json, error) =>
            {
                if (error != null) reply.SetException(error);
                else reply.SetResult(read(json));
            }));
            return reply.Task;
        }

        private void Settle(Pending? call, JsonValue json, CommandException? error)
        {
            if (call != null && pending.Remove(call)) call.Complete(json, error);
        }

        private void FailAll(string text)
        {
            foreach (Pending call in pending.ToArray())
                Settle(call, default, new CommandException(text, CommandFailure.Ended));
        }

        private void Expire(uint tick)
        {
            foreach (Pending call in pending)
            {
                bool counts = match.IsRunning && match.Outbox.IsAnswered(call.Number) &&
                    (!call.IsDeferred || call.IsDoubtful);
                call.Due = counts ? call.Due ?? tick + ((long)ReplySeconds * seat!.TicksPerSecond) : null;
            }
            while (FindOverdue(tick) is Pending call)
            {
                Settle(call, default, call.IsDoubtful
                    ? new("the reply was lost while the player was offline", CommandFailure.Ended)
                    : new("the game did not handle the command", CommandFailure.Dropped));
            }
        }

        private Pending? FindOverdue(uint tick)
        {
            foreach (Pending call in pending)
            {
                if (tick >= call.Due) return call;
            }
            return null;
        }

        private void ReceivePredicted((string Envelope, Task<bool> Confirmed) message)
        {
            if (match.IsAway(types)) return;
            JsonValue json = JsonValue.Parse(message.Envelope);
            Confirmed = message.Confirmed;
            try
            {
                OnMessage(json["type"].Text, json["value"]);
            }
            finally
            {
                Confirmed = Certain;
            }
        }

        private void Receive(Message message)
        {
            if (match.IsAway(types)) return;
            foreach (Pending call in pending) call.IsDoubtful |= message.Missed > 0;
            if (message.WasPredicted) return;
            JsonValue json = default;
            try
            {
                json = JsonValue.Parse(message.Text);
            }
            catch (FormatException)
            {
                // A round without a result, or a message in a format of the game's own.
            }
            if (message.Kind == MessageKind.Result) OnResult(json);
            if (message.Kind != MessageKind.Game) return;
            if (!json["type"].IsNull)
            {
                OnMessage(json["type"].Text, json["value"]);
                return;
            }
            if (pending.Find(call => call.Id == json["pending"].Text) is Pending deferred)
            {
                // The reply follows this message, so it is not among those lost so far.
                (deferred.IsDeferred, deferred.IsDoubtful) = (true, false);
                return;
            }
            Pending? answered = pending.Find(call => call.Id == json["id"].Text);
            string error = json["error"].Text;
            CommandFailure failure = json["dropped"].IsTrue ? CommandFailure.Dropped : CommandFailure.Refused;
            Settle(answered, json["value"], json["error"].IsNull ? null : new(error, failure));
        }

        private sealed class Pending
        {
            public Pending(string id, string command, long number, Action<JsonValue, CommandException?> complete) =>
                (Id, Command, Number, Complete) = (id, command, number, complete);

            public string Id { get; }

            public string Command { get; }

            public long Number { get; } // counts the commands of the outbox

            public Action<JsonValue, CommandException?> Complete { get; }

            public long? Due { get; set; } // the tick from which the reply is overdue

            public bool IsDoubtful { get; set; } // messages were lost while it waited, perhaps its reply

            public bool IsDeferred { get; set; } // the reply will come from a service, however long that takes
        }
    }
}
