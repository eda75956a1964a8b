#nullable enable
using System;
using System.Collections.Generic;
using System.IO;
using System.Threading.Tasks;

namespace Overtime
{
    /// <summary>What a connection needs from the match that it serves.</summary>
    internal interface IConnectionOwner
    {
        ReadOnlySpan<byte> Hello(string token, bool resume);

        void Welcomed(Welcome welcome);

        /// <exception cref="InvalidDataException">The message is malformed.</exception>
        void Received(in Table message);

        /// <summary>Asks the server for a sign of life.</summary>
        void Probe();

        /// <summary>Something is wrong, and the connection is dealing with it.</summary>
        void Troubled(int code, string text);

        /// <summary>The player is in another match now; the connection to it follows.</summary>
        void Moved(Place place);

        void Ended(int code, string text);
    }

    /// <summary>
    /// Keeps a player connected to their match: it notices a dead connection, tries all known addresses at once, and
    /// plays on the first that welcomes it. Times are in seconds.
    /// </summary>
    internal sealed class Connection
    {
        private const double WelcomeTimeout = 8;
        private const double LongestSilence = 6, NoFramesWithStandby = 2;
        private const double Stall = 0.3;      // a longer gap between polls says nothing about the server
        private const double Hitch = 0.05;     // a longer gap between polls looks like packet loss
        private const double DoubtUnknown = 3; // after a loss, a node may not know the match yet
        private const double ReplacedEcho = 5; // the loser of a race can briefly replace the winner
        private const int MaxEchoes = 2; // more refusals with 4005 in a row are due to another device
        private const double HeadStart = 0.3, LocateInterval = 2;
        private const double SlowestRate = 2000, LongestTransfer = 300; // of announced bytes; the rate is per second
        private const int MaxLinks = 6;
        private const int MaxTransfers = 8; // without a state in between; more are a loop
        private const string NoHelloReason = "no hello", NotResponding = "the server is not responding";
        private const string Stale = "the match has moved to another server";

        private readonly IConnectionOwner owner;
        private readonly MatchOptions options;
        private readonly Random random = new(Guid.NewGuid().GetHashCode());
        private readonly List<Link> candidates = new();
        private Link? active;
        private Link? retired; // silent, but open until the next welcome, so that the game sees no disconnect
        private Task<string>? locating;
        private bool unlocated; // the issuer has last said that the match does not run
        private Task<Place>? renewing;
        private string standby = "";
        private bool raced, renewed, ended, hasPlayed;
        private int echoes;
        private int ticksPerFrame;
        private int setbacks, transfers; // connections and transfers since state last arrived
        private double now, lostAt, welcomedAt, heardAt, frameAt, locatedAt;
        private double transferUntil; // by when the bytes that the server has announced must have arrived

        public Connection(Place place, MatchOptions options, IConnectionOwner owner)
        {
            (Place, this.options, this.owner, now) = (place, options, owner, double.NaN);
            Silence = new Silence(random.NextDouble);
        }

        public Silence Silence { get; }

        /// <summary>The address and the newest tokens.</summary>
        public Place Place { get; private set; }

        /// <summary>The highest epoch seen. Nodes of an earlier one no longer own the match.</summary>
        public uint Epoch { get; private set; }

        public bool IsOpen => active != null;

        /// <summary>Whether a hello awaits its answer.</summary>
        public bool IsGreeted => candidates.Exists(link => link.Greeted);

        /// <summary>The redundant connections of the current connection.</summary>
        public Redundancy Redundancy { get; private set; } = new(null);

        /// <summary>Silence before this time does not count, because the match is quiet.</summary>
        public double RestUntil { get; set; }

        /// <summary>Silence before this time does not count, because of a quiet match or a large transfer.</summary>
        private double ExcusedUntil => Math.Max(RestUntil, transferUntil);

        private bool HasStandby => standby.Length > 0 && standby != Place.Url;

        /// <summary>What a node has answered explains more than an address that does not respond.</summary>
        private (int Code, string Text)? Refusal => candidates.Find(link => link.Refusal != null)?.Refusal;

        /// <summary>Returns another connection with only the resume token, so that it cannot take a new seat.</summary>
        public Connection Resumed(IConnectionOwner next) =>
            new(new Place(Place.Url, "", Place.Resume), options, next) { standby = standby, Epoch = Epoch };

        public void Send(ReadOnlySpan<byte> message) => active?.Socket!.Send(message);

        /// <summary>Notes that a state frame was applied.</summary>
        public void Progressed(uint tick)
        {
            if (Silence.Frame(now, ExcusedUntil)) owner.Probe();
            (frameAt, transferUntil, setbacks, transfers, renewed) = (now, now, 0, 0, false);
            Redundancy.Policy.NoteFrame(now, tick, ticksPerFrame, Silence.Interval);
        }

        public void Poll(double time)
        {
            if (ended) return;
            double gap = time - now;
            now = time;
            if (double.IsNaN(gap)) Race(lostAt = now);
            if (gap > Hitch) Redundancy.Policy.Excuse(now);
            if (gap > Stall) ExcuseStall(gap - (Stall / 2));
            if (active == null) PollCandidates();
            if (active != null) PollActive(active);
        }

        public void End(int code, string text)
        {
            if (ended) return;
            ended = true;
            CloseAll();
            owner.Ended(code, text.Length > 0 ? text : CloseCode.Describe(code));
        }

        /// <summary>Does not count the time in which the program was loading or suspended.</summary>
        private void ExcuseStall(double gap)
        {
            (heardAt, frameAt, lostAt) = (heardAt + gap, frameAt + gap, lostAt + gap);
            if (RestUntil < now) RestUntil = Math.Min(RestUntil + gap, now);
            foreach (Link link in candidates) link.Due += link.Socket == null ? 0 : gap;
        }

        private void PollActive(Link link)
        {
            ISocket socket = link.Socket!;
            bool closed = socket.State == SocketState.Closed; // read first, so that no last message is missed
            try
            {
                while (active == link && socket.TryReceive(out var bytes))
                {
                    Silence.Heard(heardAt = now);
                    CloseCandidates();
                    Redundancy.Policy.NoteMessage(now, bytes.Length);
                    if (Redundancy.Order.Direct()) Receive(link, bytes);
                }
                if (active == link && !closed) PollRedundant(link);
            }
            catch (InvalidDataException e)
            {
                Lose($"the server sent a malformed message: {e.Message}");
            }
            if (active != link) return;
            double frameLimit = Math.Max(NoFramesWithStandby, 4 * Silence.Interval) + (6 * Silence.Trip);
            if (closed) Lose("");
            else if (now - Math.Max(heardAt, ExcusedUntil) > Math.Max(LongestSilence, frameLimit)) Lose(NotResponding);
            else if (HasStandby && now - Math.Max(frameAt, ExcusedUntil) > frameLimit)
                Lose("the server sends no state");
            else WatchSilence();
        }

        /// <summary>Dials beside a silent connection, and gives it up once another one is open.</summary>
        private void WatchSilence()
        {
            Remedy remedy = Silence.Look(now, ExcusedUntil, HasStandby);
            if (remedy == Remedy.Probe) owner.Probe();
            if (remedy == Remedy.Dial) Try(Place.Url, lostAt = now);
            if (remedy == Remedy.DialAll)
            {
                CloseCandidates();
                Race(lostAt = now);
                owner.Troubled(CloseCode.None, NotResponding);
            }
            bool replaces = false;
            foreach (Link link in candidates) replaces |= PollBeside(link);
            if (!replaces) return;
            (retired, active, lostAt) = (active, null, now);
            Redundancy.Close();
            Race(now + HeadStart);
            owner.Troubled(CloseCode.None, NotResponding);
            PollCandidates();
        }

        /// <summary>Returns whether a link is ready to take the place of the silent connection.</summary>
        private bool PollBeside(Link link)
        {
            SocketState? state = Dial(link)?.State;
            if (state == SocketState.Open) link.GreetAt ??= now + Silence.Grace;
            if (state == SocketState.Closed)
            {
                link.Close();
                link.Due = now + Backoff(++link.Failures);
            }
            return now >= link.GreetAt;
        }

        /// <summary>Returns the link's socket, which it creates when that is due.</summary>
        private ISocket? Dial(Link link)
        {
            if (link.Socket == null && now >= link.Due)
                (link.Socket, link.Due) = (options.CreateSocket(new Uri(link.Url)), now + WelcomeTimeout);
            return link.Socket;
        }

        private void PollRedundant(Link link)
        {
            Redundancy.Poll(now, Place.Resume);
            while (active == link && Redundancy.Order.TryTake(out var copy)) Receive(link, copy);
            Redundancy.Policy.Compared(now, Redundancy.Order.CopiesAhead);
        }

        private void Receive(Link link, ReadOnlySpan<byte> bytes)
        {
            Table message = Table.Root(bytes);
            Note(link, message);
            if (IsStale(message)) Lose(Stale);
            else owner.Received(message);
        }

        private bool IsStale(in Table message)
        {
            if (message.U8(Slot.Keyframe) == 0 || message.U32(Slot.Channel) != 0) return false;
            if (message.U32(Slot.Epoch) < Epoch) return true;
            Epoch = message.U32(Slot.Epoch);
            return false;
        }

        private void Note(Link link, in Table message)
        {
            link.Note(message);
            if (message.Has(Slot.Resume)) KeepToken(message.Text(Slot.Resume));
            if (message.Has(Slot.Move)) KeepToken(message.Child(Slot.Move).Text(1));
            if (message.Has(Slot.Standby)) KeepStandby(message.Child(Slot.Standby).Text(0));
            if (message.Has(Slot.Follows))
                transferUntil = now + Math.Min(message.U32(Slot.Follows) / SlowestRate, LongestTransfer);
        }

        private void KeepToken(string resume)
        {
            if (resume.Length > 0) Place = Place.With(Place.Url, resume);
        }

        /// <summary>A former standby is kept if there is no new one: every node knows the way to the match.</summary>
        private void KeepStandby(string url)
        {
            if (Link.IsAddress(url)) (standby, frameAt) = (url, now);
            Place.Issuer?.NoteNode(Place.MatchId, url);
        }

        /// <summary>Turns to the match that the player was transferred to, if a link has ended for that.</summary>
        private bool Follow(Link link)
        {
            if (link.Onward is not Place onward || transfers == MaxTransfers) return false;
            CloseAll();
            if (link.Url == standby) standby = Place.Url; // every node knows the way to the new match too
            onward.StableId = Place.StableId;
            (onward.Issuer, Place, Epoch, lostAt) = (Place.Issuer, onward, 0, now);
            (locating, unlocated, renewed, setbacks, transfers) = (null, false, false, 0, transfers + 1);
            Try(link.Url, now);
            Try(standby, now + HeadStart);
            owner.Moved(Place);
            return true;
        }

        private void Lose(string why)
        {
            if (active == null || Follow(active)) return;
            (int code, string text) = active.Close();
            Redundancy.Close();
            CloseCandidates(); // they may have left on the old network
            (active, lostAt) = (null, now);
            if (code == CloseCode.Replaced && raced && now - welcomedAt < ReplacedEcho) (code, text) = (0, "");
            if (CloseCode.IsFinal(code))
            {
                End(code, text);
                return;
            }
            bool moved = code == CloseCode.Moved && Link.IsAddress(text);
            if (code is CloseCode.RateLimit or CloseCode.Unavailable) setbacks = Math.Max(setbacks, 4);
            if (moved) Try(text, now);
            Race(now + (moved ? HeadStart : Backoff(setbacks++)));
            if (moved || text.Length == 0) text = code == 0 && why.Length > 0 ? why : CloseCode.Describe(code);
            owner.Troubled(code, text);
        }

        private void Race(double due)
        {
            Try(Place.Url, due);
            Try(standby, due);
        }

        /// <summary>Adds an address to the race, unless it is invalid or takes part already.</summary>
        private void Try(string url, double due)
        {
            if (!Link.IsAddress(url) || candidates.Exists(c => c.Url == url)) return;
            if (candidates.Count == MaxLinks)
            {
                candidates[1].Close();
                candidates.RemoveAt(1);
            }
            candidates.Add(new Link(url, due));
        }

        /// <summary>Exponential back-off with jitter. It stays short while a failover can be under way.</summary>
        private double Backoff(int failures)
        {
            double ceiling = Math.Min(0.02 * (1 << Math.Min(failures, 10)), Math.Min(0.4 + ((now - lostAt) / 8), 10));
            return ceiling * (1 + random.NextDouble()) / 2;
        }

        private void PollCandidates()
        {
            if (now - lostAt > options.GiveUpAfter.TotalSeconds)
            {
                End(CloseCode.None, Refusal?.Text ?? "the server could not be reached in time");
                return;
            }
            if (renewing is { IsCompleted: true }) FinishRenewal(renewing);
            if (locating is { IsCompleted: true })
            {
                if (locating.Exception == null && !locating.IsCanceled && renewing == null) Try(locating.Result, now);
                unlocated = locating.Exception?.InnerException is ServerException { Type: "not-found" };
                locating = null;
            }
            for (int i = 0; i < candidates.Count; i++) PollCandidate(candidates[i]);
        }

        private void PollCandidate(Link link)
        {
            if (Dial(link) == null) return;
            SocketState state = link.Socket!.State;
            if (state == SocketState.Open && !link.Greeted)
            {
                bool resume = Place.Resume.Length > 0;
                link.Socket.Send(owner.Hello(resume ? Place.Resume : Place.Token, resume));
                link.Greeted = true;
            }
            try
            {
                while (link.Socket.TryReceive(out var bytes))
                {
                    Table message = Table.Root(bytes);
                    Note(link, message);
                    if (!message.Has(Slot.Welcome)) continue;
                    var welcome = new Welcome(message.Child(Slot.Welcome));
                    if (welcome.Epoch >= Epoch) Activate(link, welcome);
                    else Fail(link, Stale);
                    return;
                }
                if (state == SocketState.Closed || now > link.Due) Fail(link, NotResponding);
            }
            catch (InvalidDataException e)
            {
                Fail(link, $"the server sent a malformed message: {e.Message}");
            }
        }

        private void Activate(Link link, Welcome welcome)
        {
            (raced, echoes, locating, unlocated) = (candidates.Count > 1, 0, null, false);
            candidates.Remove(link);
            CloseAll();
            (active, Epoch, Place) = (link, welcome.Epoch, Place.With(link.Url, Place.Resume));
            hasPlayed = true;
            RestUntil = transferUntil = welcomedAt = heardAt = frameAt = now;
            Silence.Heard(now);
            Silence.Interval = (double)welcome.TicksPerFrame / welcome.TicksPerSecond;
            ticksPerFrame = welcome.TicksPerFrame;
            bool allowed = options.Redundancy && welcome.Redundancy && !welcome.IsSpectator;
            LossPolicy before = Redundancy.Policy;
            Redundancy = new Redundancy(allowed ? () => options.CreateSocket(new Uri(link.Url)) : null);
            Redundancy.Policy.Inherit(before, now);
            if (Place.Resume.Length == 0 && !Place.IsSpectator) Place.Issuer?.NoteSeated();
            KeepToken(welcome.Resume);
            KeepStandby(welcome.Standby);
            Place.Issuer?.NoteNode(Place.MatchId, link.Url);
            owner.Welcomed(welcome);
        }

        /// <summary>Decides what follows an attempt that was not welcomed.</summary>
        private void Fail(Link link, string why)
        {
            if (Follow(link)) return;
            (int code, string text) = link.Close();
            link.Due = now + Backoff(++link.Failures + (code == CloseCode.Moved ? 4 : 0));
            link.Refusal = null;
            link.DeniesMatch = code == CloseCode.MatchOver;
            link.IsGone = unlocated && code == CloseCode.None;
            // Another device has taken the seat from an earlier run of this program. This client is newer than both.
            bool isInherited = !hasPlayed && Place.Resume.Length > 0 && Place.Token.Length > 0;
            if (code == CloseCode.Replaced && isInherited) code = CloseCode.ResumeToken;
            if (code == CloseCode.Replaced && ++echoes <= MaxEchoes) code = CloseCode.None;
            if (code == CloseCode.Token && text == NoHelloReason) code = CloseCode.None;
            if (code == CloseCode.Moved)
            {
                Try(text, now);
            }
            else if (code is CloseCode.Token or CloseCode.ResumeToken)
            {
                TryAnotherToken(code, text);
            }
            else if (link.DeniesMatch)
            {
                if (candidates.TrueForAll(c => c.DeniesMatch) || now - lostAt > DoubtUnknown) End(code, text);
            }
            else if (CloseCode.IsFinal(code))
            {
                End(code, text);
            }
            else if (candidates.TrueForAll(c => c.IsGone) && now - lostAt > DoubtUnknown)
            {
                End(CloseCode.MatchOver, CloseCode.Describe(CloseCode.MatchOver));
            }
            else
            {
                Locate();
                if (text.Length == 0) text = code == 0 ? why : CloseCode.Describe(code);
                if (code != CloseCode.None) link.Refusal = (code, text);
                (code, text) = Refusal ?? (code, text);
                owner.Troubled(code, text);
            }
        }

        /// <summary>Asks the server that issued the place where the match is now.</summary>
        private void Locate()
        {
            if (locating != null || now - locatedAt < LocateInterval) return;
            (locating, locatedAt) = (Place.Issuer?.RouteAsync(Place.MatchId), now);
        }

        /// <summary>Falls back from the resume token to the player token, and from that to a new one.</summary>
        private void TryAnotherToken(int code, string text)
        {
            if (Place.Resume.Length > 0 && Place.Token.Length > 0)
            {
                Place = Place.With(Place.Url, "");
                foreach (Link link in candidates)
                {
                    link.Close();
                    link.Due = now;
                }
            }
            else if (Place.Issuer != null && !renewed)
            {
                CloseAll();
                renewed = true;
                renewing = Place.Issuer.RenewAsync(Place.MatchId, Place.Options, watch: Place.IsSpectator);
            }
            else
            {
                End(code, text);
            }
        }

        private void FinishRenewal(Task<Place> task)
        {
            renewing = null;
            if (task.Status == TaskStatus.RanToCompletion && task.Result.MatchId != Place.MatchId)
            {
                End(CloseCode.Token, ""); // the player was transferred meanwhile; entering again leads there
            }
            else if (task.Status == TaskStatus.RanToCompletion)
            {
                Place = task.Result;
                Race(now);
            }
            else
            {
                Exception? e = task.Exception?.InnerException;
                bool outdated = e is ServerException { IsOutdated: true };
                End(outdated ? CloseCode.Outdated : CloseCode.Token, e?.Message ?? "");
            }
        }

        private void CloseAll()
        {
            active?.Close();
            retired?.Close();
            active = retired = null;
            Redundancy.Close();
            CloseCandidates();
        }

        private void CloseCandidates()
        {
            foreach (Link link in candidates) link.Close();
            candidates.Clear();
        }
    }
}
