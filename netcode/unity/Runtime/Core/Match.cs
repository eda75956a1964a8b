#nullable enable
using System;
using System.Collections.Generic;
using System.IO;
using System.Text;
using System.Threading;
using System.Threading.Tasks;

namespace Overtime
{
    /// <summary>
    /// A player's seat in a match, across as many connections as it takes. Call <see cref="Poll"/> once per frame:
    /// events are raised and rows change only there. Use a match from one thread only.
    /// </summary>
    public sealed partial class Match : IDisposable, IConnectionOwner
    {
        private const double PingInterval = 1, KeyframeInterval = 1; // seconds
        private const double InputAfterLoss = 1; // seconds for which the player moves on, as a failover is that quick
        private const double AckDelay = 0.04;    // seconds that an acknowledgement waits for a sample to carry it
        private const double QuietPingInterval = 15; // seconds, after the first pings of a connection
        private const int AckTicks = 2;          // the server paces a client that leaves more unacknowledged
        private const int AckBytes = 16 << 10;   // of messages; the server takes no commands at twice as many
        private const int FirstPings = 3;
        private const int WaitPollMs = 5;
        private const int Running = 1, Paused = 3; // states in the row overtime.match

        private readonly MatchOptions options;
        private readonly Connection connection;
        private Leaver? leaver;
        private readonly Writer writer = new();
        private readonly InputLatch latch = new();
        private readonly List<Rows> watched = new();
        private readonly Dictionary<Type, object> typed = new();
        private Roster roster = new();
        private State? state;
        private Timeline? timeline;
        private Clock? clock;
        private Quiet quiet = new(1, 1);
        private int ackKind, matchKind, unackedBytes, pings;
        private uint lastMessage, ackedMessage, ackedTick, sampledTick;
        private double ackedAt, pingedAt, frameAt, keyframeAskedAt;
        private bool polling, ackDue;
        private uint? chosenVersion;

        /// <summary>Creates a client, which starts to connect at the first <see cref="Poll"/>.</summary>
        public Match(Place place, MatchOptions? options = null)
        {
            this.options = options ?? new MatchOptions();
            Callbacks = new Callbacks(this.options.OnException);
            Prediction = new ModulePrediction(this);
            connection = new Connection(place ?? throw new ArgumentNullException(nameof(place)), this.options, this);
            if (place.Issuer is { ChosenVersion: > 0 } issuer) ClientVersion = issuer.ChosenVersion;
            if (this.options.Replaces is Match old) Replace(old);
            if (place.ReplayStart is not var (viewpoint, position)) return;
            var source = new ReplaySource(place.Url, DownloadAsync, this.options.GiveUpAfter.TotalSeconds);
            Replay = new Replay(source, this, viewpoint, position);
        }

        /// <summary>The server has let the player in, for the first time or again.</summary>
        public event Action<Welcome>? Welcomed;

        /// <summary>
        /// The seat expired while the client was away, and the server has given it a new one: <see cref="Player"/> has
        /// changed, and the game has dropped what the old player had. <see cref="Welcomed"/> follows.
        /// </summary>
        public event Action? SeatLost;

        /// <summary>
        /// The game has transferred the player to another match, which may be of another game. The client has dropped
        /// the state and the unanswered commands of the old match, and connects to the new place by itself.
        /// </summary>
        public event Action<Place>? Moved;

        /// <summary>Precedes the game's own events of a transfer.</summary>
        internal event Action? Moving;

        /// <summary>
        /// The state of a tick is complete; see <see cref="Overtime.Rows.Latest"/>. It is also raised for the unchanged
        /// frames that a quiet match leaves out.
        /// </summary>
        public event Action<uint>? Ticked;

        /// <summary>
        /// A reliable message has arrived. <see cref="Overtime.Rows.Latest"/> already has the state of its tick.
        /// </summary>
        public event Action<Message>? MessageReceived;

        /// <summary>Somebody has joined, left or changed.</summary>
        public event Action<IReadOnlyList<Member>>? RosterChanged;

        /// <summary>The status has changed. The last one always has the phase Ended.</summary>
        public event Action<Status>? StatusChanged;

        /// <summary>
        /// Returns the player's input. It is called at every Poll, and one result per tick is sent. A button that is
        /// down for only one Poll still counts once.
        /// </summary>
        public Func<Controls>? Controls { get; set; }

        /// <summary>
        /// The version of the game that this build was made for; by default a <see cref="Server.ClientVersion"/> that
        /// was set on the server that has issued the place, or that of the generated types of the match's game. Set it
        /// before the first Poll.
        /// </summary>
        public uint ClientVersion { get => chosenVersion ?? GeneratedVersion(); set => chosenVersion = value; }

        /// <summary>The current status.</summary>
        public Status Status { get; private set; } = new(Phase.Connecting, NextStep.Connect);

        /// <summary>The last welcome; null before the first, and from a transfer until the next.</summary>
        public Welcome? Welcome { get; private set; }

        /// <summary>The player's number in the match; 0 before the welcome.</summary>
        public uint Player => Welcome?.Player ?? 0;

        /// <summary>Whom a spectator, a dead player or a replay follows. It does not change Player.</summary>
        public Viewpoint Viewpoint { get; private set; }

        /// <summary>Everybody in the match, ascending by number.</summary>
        public IReadOnlyList<Member> Roster => roster.Members;

        /// <summary>The tick of the newest state. It goes on while a quiet match sends nothing.</summary>
        public uint Tick => Math.Max(ReceivedTick, quiet.Tick);

        /// <summary>
        /// The date and time in the match, in ms since 1970, for countdowns to a game.Time. It does not depend on the
        /// device's date, runs on between frames, and does not go back within a match. It is 0 until the match's first
        /// state, and in a game without Def.Clock. In a replay, it is the time of the tick at the position.
        /// </summary>
        public long ServerTime => Replay != null ? Time.OfTick((long)Replay.Tick) : Time.At(options.Now());

        /// <summary>In a step function: Tick.Now of the tick that it computes, or 0 without Def.Clock.</summary>
        public long StepTime { get; internal set; }

        /// <summary>The shortest recent round-trip time.</summary>
        public TimeSpan RoundTrip => TimeSpan.FromSeconds(clock?.RoundTrip ?? 0);

        /// <summary>How many redundant connections hide packet loss now, from 0 to 3.</summary>
        public int RedundantConnections => connection.Redundancy.Working;

        /// <summary>The address and the newest tokens, with which a later run takes the same seat.</summary>
        public Place Place => connection.Place;

        internal Callbacks Callbacks { get; }

        internal Outbox Outbox { get; } = new();

        internal MatchTime Time { get; private set; } = new();

        internal History? History { get; private set; }

        /// <summary>The time of the current Poll, in seconds.</summary>
        internal double Now { get; private set; }

        /// <summary>The input that the next sample would have.</summary>
        internal Controls Input => latch.Peek().Input;

        /// <summary>The tick, with a fraction, at which interpolated elements are drawn in this frame.</summary>
        public double DrawnTick =>
            Status.Phase == Phase.Ended || timeline == null ? ReceivedTick
            : Replay != null ? ReplayedTick
            : timeline.Tick;

        /// <summary>The tick that prediction runs to; null while the game logic does not run.</summary>
        internal double? InputTick => IsRunning && Status.Phase != Phase.Ended ? clock?.InputTick : null;

        /// <summary>The tick up to which the newest state is known to hold in a quiet match; otherwise 0.</summary>
        internal uint RestingTick => IsResting ? quiet.Tick : 0;

        /// <summary>Whether the game logic runs: a round is under way, and the match is not paused.</summary>
        internal bool IsRunning { get; private set; }

        private uint ReceivedTick => History?.Newest.Tick ?? 0;

        /// <summary>Whether the match is quiet and the server owes no answer.</summary>
        private bool IsResting => quiet.Heartbeat > 0 && (Outbox.IsEmpty || Welcome!.IsSpectator);

        /// <summary>The rows of a kind, with fields by name. An unknown kind is empty and causes a warning.</summary>
        public Rows Rows(string kind)
        {
            foreach (Rows rows in watched)
            {
                if (rows.KindName == kind && !rows.IsTyped && !rows.IsOfTree) return rows;
            }
            return Watch(kind, null);
        }

        /// <summary>The rows of a kind, as a type from "overtime types --lang csharp".</summary>
        public Rows<T> Rows<T>()
            where T : struct, IRow
        {
            if (typed.TryGetValue(typeof(T), out object? rows)) return (Rows<T>)rows;
            GameTypes? types = (default(T) as IGenerated)?.Types;
            types?.Register();
            BindTypes();
            Rows untyped = Watch(default(T).KindName, default(T).FieldNames(), types);
            typed[typeof(T)] = rows = new Rows<T>(untyped, Callbacks);
            return (Rows<T>)rows;
        }

        /// <summary>
        /// Sends a command, which the game applies exactly once and in order, even across a failover.
        /// </summary>
        /// <returns>
        /// False if it was not sent: 64 commands or 64 KiB are unanswered, or this has ended or is a replay.
        /// </returns>
        /// <exception cref="ArgumentException">
        /// The command is longer than <see cref="Welcome.CommandLimit"/>, or than 1,024 bytes before the welcome.
        /// </exception>
        public bool Command(ReadOnlySpan<byte> data)
        {
            int limit = Welcome?.CommandLimit ?? Limits.Command;
            if (data.Length > limit)
            {
                throw new ArgumentException(
                    $"a command has {data.Length} bytes, but at most {limit} are allowed", nameof(data));
            }
            if (Status.Phase == Phase.Ended || Replay != null || !Outbox.TryAdd(data)) return false;
            Flush();
            return true;
        }

        /// <summary>Sends a text, in UTF-8, as a command.</summary>
        public bool Command(string text) => Command(Encoding.UTF8.GetBytes(text));

        /// <summary>
        /// Sends the commands that are unanswered, gives up the seat, and ends the client, which gets no replies. If
        /// there are such commands, it tries to deliver them and the leave for up to a minute, also after Dispose.
        /// Otherwise, without a connection, the seat expires by itself. So it does if the process exits at once.
        /// </summary>
        public void Leave()
        {
            if (Status.Phase == Phase.Ended) return;
            if (Outbox.HasCommands && connection.Place.Resume.Length > 0)
                leaver = new Leaver(connection, options, Outbox, Welcome, lastMessage, ClientVersion);
            Outbox.SendLeave(connection, writer);
            connection.End(CloseCode.Normal, "you have left the match");
        }

        /// <summary>Ends the client. The server keeps the seat for a while, one minute by default.</summary>
        public void Dispose() => connection.End(CloseCode.Normal, "the client was closed");

        /// <summary>
        /// Processes all that has arrived, raises events, moves rows and sends input. It never blocks.
        /// </summary>
        public void Poll()
        {
            if (polling) return;
            polling = true;
            try
            {
                leaver?.Poll();
                Now = options.Now();
                EndIfMisfit();
                if (Replay != null) PollReplay(Replay);
                else if (!AwaitsReplaced()) connection.Poll(Now);
                Now = options.Now();
                while (connection.IsOpen && quiet.Advance(Now)) Callbacks.Raise(Ticked, Tick);
                clock?.Advance(Now);
                Sample(); // before the timeline advances: the input answers the frame that was drawn last
                timeline?.Advance(Now);
                Flush();
                for (int i = 0; i < watched.Count; i++) watched[i].Update(); // those that the game has just asked for
                Prediction.Draw();
                for (int i = 0; i < watched.Count; i++) watched[i].AddPredicted();
                for (int i = 0; i < watched.Count; i++) watched[i].Show();
                UpdateTrees(latest: false);
                RaiseTreeEvents();
                for (int i = 0; i < watched.Count; i++) watched[i].Sweep();
                Prediction.Messages.Raise(Callbacks);
                EndIfMisfit();
                History?.Collect();
            }
            finally
            {
                polling = false;
            }
            Callbacks.ThrowFirst();
        }

        /// <summary>
        /// Blocks and polls until a task, such as a call, is complete, and throws its exception. It is for programs
        /// without a frame loop, where nothing would poll during an await. In Unity, use await.
        /// </summary>
        /// <exception cref="InvalidOperationException">It was called from an event of this match.</exception>
        public void PollUntil(Task task)
        {
            if (polling) throw new InvalidOperationException("PollUntil cannot be called from an event; use await");
            for (Poll(); !task.IsCompleted; Poll()) Thread.Sleep(WaitPollMs);
            task.GetAwaiter().GetResult();
        }

        /// <summary>Like <see cref="PollUntil(Task)"/>, and returns the task's result.</summary>
        public T PollUntil<T>(Task<T> task)
        {
            PollUntil((Task)task);
            return task.Result;
        }

        ReadOnlySpan<byte> IConnectionOwner.Hello(string token, bool resume) =>
            writer.Hello(
                token, resume, connection.Epoch, state?.Tick ?? 0, state?.Hash ?? 0, lastMessage, ClientVersion);

        void IConnectionOwner.Welcomed(Welcome welcome) => Begin(welcome, Welcome);

        private void Begin(Welcome welcome, Welcome? previous)
        {
            (Welcome, game, Viewpoint) = (welcome, welcome.Game, default);
            hasPlayed |= welcome.Sample > 0 || welcome.Command > 0; // in an earlier run
            if (!WasMoved) homeGame = game;
            bool sameSeat = previous?.MatchId == welcome.MatchId && previous.Player == welcome.Player;
            if (!sameSeat) lastMessage = welcome.Message;
            if (!sameSeat && previous != null) Outbox.ClearCommands();
            if (!sameSeat) latch.Discard();
            Outbox.Restart(welcome, sameSeat);
            bool sameLayout = previous != null && welcome.SameLayout(previous);
            Prediction.Welcomed(sameLayout);
            if (!sameLayout) Rebuild(welcome);
            else if (welcome.Epoch != previous!.Epoch) state!.Reset(); // another node starts with keyframes
            BindTypes(); // also with the same tables: the description may be another
            state!.Resume();
            timeline!.Restart();
            clock!.Restart(welcome.Tick, options.Now());
            History!.Texts.Clear();
            (ackedMessage, ackedTick, sampledTick, pings) = (0, 0, 0, 0);
            quiet = new Quiet(welcome.TicksPerSecond, welcome.TicksPerFrame);
            pingedAt = keyframeAskedAt = double.NegativeInfinity;
            EndIfMisfit();
            if (Status.Phase == Phase.Ended) return;
            RetireReplaced(welcome.MatchId);
            if (!sameSeat && previous != null) Callbacks.Raise(SeatLost);
            Callbacks.Raise(Welcomed, welcome);
            EndIfMisfit();
        }

        void IConnectionOwner.Received(in Table message)
        {
            Now = options.Now(); // a slow callback must not make later messages look early
            if (message.Has(Slot.Head))
            {
                ApplyFrame(message);
                return;
            }
            if (message.Has(Slot.Quiet)) quiet.Heartbeat = message.U16(Slot.Quiet) / 1000.0;
            if (message.Has(Slot.Viewpoint)) Viewpoint = new Viewpoint(message.Child(Slot.Viewpoint));
            if (message.Has(Slot.Pong))
            {
                clock!.Pong(message.Struct(Slot.Pong, 16), Now);
                connection.Silence.Trip = clock.RoundTrip;
            }
            for (int i = 0, n = message.Count(Slot.Texts, Limits.Messages); i < n; i++)
            {
                Table text = message.Element(Slot.Texts, i);
                History!.Texts.Define(text.U32(0), text.Text(1, Limits.LargePayload));
            }
            if (message.Has(Slot.Rules)) Prediction.TakeRules(message.Child(Slot.Rules));
            if (roster.Apply(message)) Callbacks.Raise(RosterChanged, Roster);
            for (int i = 0, n = message.Count(Slot.Messages, Limits.Messages); i < n && connection.IsOpen; i++)
            {
                Deliver(message.Element(Slot.Messages, i));
            }
        }

        void IConnectionOwner.Moved(Place place)
        {
            bool isOtherGame = game != null && game != place.Game;
            (Welcome, game, WasMoved, misfit, Viewpoint) = (null, place.Game, true, null, default);
            (state, History, timeline, clock, quiet, roster) = (null, null, null, null, new(1, 1), new());
            (lastMessage, unackedBytes, ackDue, IsRunning, Time) = (0, 0, false, false, new());
            Outbox.Clear();
            Prediction.Stop();
            BindTypes();
            foreach (StateTree tree in trees) tree.Clear();
            foreach (Rows rows in watched)
            {
                if (isOtherGame && rows.Types == null) rows.StopPredicting();
            }
            Callbacks.Raise(Moving);
            Rebind();
            RaiseTreeEvents();
            Callbacks.Raise(RosterChanged, Roster);
            Callbacks.Raise(Moved, place);
            Tell(new Status(Phase.Connecting, NextStep.Connect));
        }

        void IConnectionOwner.Probe() => pingedAt = double.NegativeInfinity;

        void IConnectionOwner.Troubled(int code, string text)
        {
            Phase phase = connection.IsOpen ? Status.Phase : Welcome == null ? Phase.Connecting : Phase.Reconnecting;
            Tell(new Status(phase, NextStep.Connect, text, code));
        }

        void IConnectionOwner.Ended(int code, string text)
        {
            Prediction.Stop();
            Replay?.Stop();
            if (code == CloseCode.Outdated) text = CloseCode.WithoutPage(text);
            Tell(new Status(Phase.Ended, CloseCode.AllowsJoin(code) ? NextStep.Join : NextStep.Stop, text, code));
            Prediction.Messages.Raise(Callbacks); // no Poll may follow
        }

        internal void Warn(string text) =>
            Callbacks.Call(options.OnWarning ?? Console.Error.WriteLine, "overtime: " + text);

        private void Rebuild(Welcome welcome)
        {
            state = new State(welcome.Tables, welcome.TicksPerFrame);
            History = new History(welcome.Tables);
            timeline = new Timeline(welcome.TicksPerSecond, welcome.TicksPerFrame);
            clock = new Clock(welcome.TicksPerSecond);
            (ackKind, matchKind) = (welcome.IndexOf("overtime.ack"), welcome.IndexOf("overtime.match"));
            Rebind();
        }

        private void Deliver(in Table message)
        {
            uint number = message.U32(0);
            if (number <= lastMessage) return;
            byte[] data = message.Bytes(2, Limits.MessageData).ToArray();
            var delivered = new Message((MessageKind)message.U8(1), data, number - lastMessage - 1);
            (lastMessage, unackedBytes) = (number, unackedBytes + data.Length);
            ackDue |= unackedBytes >= AckBytes;
            delivered.WasPredicted = delivered.Kind == MessageKind.Game && Prediction.TakeMessage(data);
            Callbacks.Raise(MessageReceived, delivered);
        }

        private void ApplyFrame(in Table frame)
        {
            Applied applied = state!.Apply(frame);
            if (applied == Applied.Refused && Replay != null) throw new InvalidDataException("a state is inconsistent");
            if (applied == Applied.Refused && Now - keyframeAskedAt >= KeyframeInterval)
            {
                keyframeAskedAt = Now;
                connection.Send(writer.Keyframe());
                ExpectFrame();
            }
            if (applied != Applied.Tick) return;

            (frameAt, hasPlayed) = (Now, true);
            connection.Progressed(state.Tick);
            bool report = quiet.Arrived(state.Tick, Now);
            Prediction.TakeState(quiet.Resumed);
            if (quiet.Resumed) History!.Hold(state.Tick - (uint)Welcome!.TicksPerFrame);
            History!.Push(state);
            timeline!.Arrived(state.Tick, Now);
            clock!.Arrived(state.Tick, Now, timeline.Delay);
            Outbox.Acknowledge(BuiltIn(ackKind, "sample") ?? 0, BuiltIn(ackKind, "command") ?? 0);
            uint phase = BuiltIn(matchKind, "state") ?? Running;
            IsRunning = phase == Running;
            ReadClock();
            ackDue |= unchecked(state.Tick - ackedTick) >= AckTicks;
            connection.RestUntil = Now + (IsResting ? quiet.Heartbeat : 0);
            foreach (Rows rows in watched) rows.Take(); // all of them, before an event can read another kind
            UpdateTrees(latest: true);
            Tell(phase == Paused
                ? new Status(Phase.Playing, NextStep.Wait, "the match is paused")
                : new Status(Phase.Playing, NextStep.Play));
            for (int i = 0; i < watched.Count; i++) watched[i].Update();
            RaiseTreeEvents();
            if (report) Callbacks.Raise(Ticked, Tick);
        }

        private void ReadClock()
        {
            if (BuiltIn(matchKind, "clockTick") is not uint tick) return;
            long time = ((long)(BuiltIn(matchKind, "clockHigh") ?? 0) << 32) | (BuiltIn(matchKind, "clockLow") ?? 0);
            Time.Anchor = (tick, time, Welcome!.TicksPerSecond);
            Time.Arrived(state!.Tick, Now);
        }

        /// <summary>The player has acted: the answer must come as soon as in an active match.</summary>
        private void ExpectFrame() => connection.RestUntil = Math.Min(connection.RestUntil, options.Now());

        /// <summary>A field of one of the two rows that the server adds to every game.</summary>
        private uint? BuiltIn(int kind, string name)
        {
            if (kind < 0) return null;
            RowStore rows = History!.Stores[kind];
            int slot = rows.First(), field = rows.Kind.IndexOf(name);
            return slot < 0 || field < 0 ? null : unchecked((uint)rows.Newest(slot).Data[field]);
        }

        private void Sample()
        {
            if (Welcome is not { IsSpectator: false } || Status.Phase == Phase.Ended) return;
            if (Controls == null && !quiet.IsRepeating) return;
            if (Controls != null) Observe(Callbacks.Read(Controls));
            if (clock!.InputTick is not double tick || tick < sampledTick + 1) return;
            if (Controls == null) quiet.StopRepeating(); // with one last sample
            if (!connection.IsOpen && Now - frameAt > InputAfterLoss)
            {
                latch.Discard();
                return;
            }
            sampledTick = (uint)Math.Min(clock.SampleTick(tick, sampledTick), uint.MaxValue - 1);
            bool wasRepeating = quiet.IsRepeating;
            Sample sample = latch.Take(sampledTick);
            quiet.Sampled(sample.Input);
            if (quiet.IsRepeating && connection.IsOpen)
            {
                if (!wasRepeating) connection.Send(writer.Repeat(Outbox.NewestSample));
                (sample.Number, sample.Controls) = (Outbox.NewestSample, Outbox.ForServer(sample.Input));
                Prediction.TakeSample(sample);
                return;
            }
            ExpectFrame();
            if (Outbox.Add(sample)) Prediction.TakeSample(Outbox.Samples[^1]);
        }

        private void Observe(Controls input)
        {
            (Scene from, Scene? to) = History!.Around(DrawnTick);
            double frames = Math.Max(0, DrawnTick - from.Tick) / Welcome!.TicksPerFrame; // some may be left out
            if (to == null) frames = Math.Min(frames, Interpolator.MaxExtrapolation(Welcome));
            uint shown = from.Tick + ((uint)frames * (uint)Welcome.TicksPerFrame);
            latch.Observe(new Sample { Shown = shown, Fraction = (byte)(frames % 1 * 256), Input = input });
        }

        private void Flush()
        {
            if (!connection.IsOpen) return;
            double interval = IsResting && pings >= FirstPings ? QuietPingInterval : PingInterval;
            if (Now - pingedAt >= interval)
            {
                (pingedAt, pings) = (Now, pings + 1);
                connection.Send(writer.Ping(Clock.Ping(options.Now()))); // the game's callbacks may have been slow
            }
            while (Outbox.HasUnsentSamples || ackDue || (ackedMessage != lastMessage && Now - ackedAt >= AckDelay))
            {
                connection.Send(Outbox.TakeSamples(writer, state!.Tick, lastMessage));
                connection.Redundancy.SendCopy(Outbox.Samples, state.Tick);
                (ackDue, unackedBytes, ackedTick, ackedMessage, ackedAt) = (false, 0, state.Tick, lastMessage, Now);
            }
            for (var next = Outbox.TakeCommand(writer, Now); !next.IsEmpty; next = Outbox.TakeCommand(writer, Now))
            {
                connection.Send(next);
                ExpectFrame();
            }
        }

        private void Tell(Status status)
        {
            if (status.SameAs(Status) || Status.Phase == Phase.Ended) return;
            Status = status;
            Callbacks.Raise(StatusChanged, status);
        }
    }
}
