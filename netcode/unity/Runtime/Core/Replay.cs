#nullable enable
using System;
using System.Collections.Generic;

namespace Overtime
{
    /// <summary>What a replay needs from the match that shows it.</summary>
    internal interface IReplayOwner
    {
        bool HasState { get; }

        /// <summary>Begins a span. After a jump, the state starts over.</summary>
        void Begin(Welcome welcome, uint minClient, bool isJump);

        /// <summary>Takes any other record. Before a seek's target, its reliable messages are left out.</summary>
        void Play(in Table message, bool isSkipped);
    }

    /// <summary>
    /// The controls of a replay; see <see cref="Match.Replay"/>. Positions are seconds since the start of the match.
    /// Use it on the thread that polls the match. Changes take effect in the next Poll.
    /// </summary>
    public sealed class Replay
    {
        private const double Tolerance = ReplayIndex.Tolerance;
        private const double MinSpeed = 0.1, MaxSpeed = 16;
        private const double LongestStep = 0.25; // a longer frame of the program does not skip anything
        private const double LiveMargin = 6; // behind a growing end: a segment, the index's interval, and caches

        private readonly ReplaySource source;
        private readonly IReplayOwner owner;
        private ReplayViewpoint? range; // of the viewpoint; null until the index has it
        private ReplaySegment? segment; // that is being played; null from a seek until its segment is there
        private ReplayTick? played;
        private string viewpoint;
        private double speed = 1;
        private double cursor; // the ticks up to this position are played
        private double skipUntil, wait;
        private bool hasPosition, needsWelcome, isJump, isStarved, isStopped;
        private bool isSeek = true; // the position was chosen, and not reached by playing

        internal Replay(ReplaySource source, IReplayOwner owner, string viewpoint, double? position)
        {
            (this.source, this.owner, this.viewpoint) = (source, owner, viewpoint);
            if (position is double seconds) Seek(seconds);
        }

        /// <summary>Stops the position. Seeking and a change of viewpoint still update the state.</summary>
        public bool Paused { get; set; }

        /// <summary>A factor, clamped to 0.1 to 16. Near a live end, the replay plays no faster than 1.</summary>
        public double Speed
        {
            get => speed;
            set => speed = double.IsNaN(value) ? speed : Math.Clamp(value, MinSpeed, MaxSpeed);
        }

        /// <summary>Where the replay is, or where it is seeking to.</summary>
        public double Position { get; private set; }

        /// <summary>The first position of the viewpoint; 0 until that is known.</summary>
        public double Start => range?.From ?? 0;

        /// <summary>The last position of the viewpoint; 0 until that is known. It grows in a live replay.</summary>
        public double End => Math.Min(range?.To ?? 0, source.Index?.End ?? 0);

        /// <summary>Whether more of the match may follow.</summary>
        public bool IsLive => source.Index is { IsLive: true };

        /// <summary>Whether the viewpoint has reached its end. The state stays, and seeking still works.</summary>
        public bool HasEnded => !IsLoading && !IsGrowing && Position >= End;

        /// <summary>Whether it waits for data, as after a seek. The last state stays meanwhile.</summary>
        public bool IsLoading { get; private set; } = true;

        /// <summary>Those that the link allows; empty until the server has answered.</summary>
        public IReadOnlyList<ReplayViewpoint> Viewpoints => source.Index?.Viewpoints ?? Array.Empty<ReplayViewpoint>();

        /// <summary>The id of one of the <see cref="Viewpoints"/>. Another is an error once not live.</summary>
        public string Viewpoint
        {
            get => viewpoint;
            set
            {
                if (value != viewpoint) (viewpoint, segment, IsLoading) = (value, null, true);
            }
        }

        /// <summary>The tick, with a fraction, that has been played.</summary>
        internal double Tick { get; private set; }

        /// <summary>Why it is loading, if the viewer should be told.</summary>
        internal string? Trouble =>
            !IsLoading ? null : source.Trouble ?? (IsLive && range == null ? "the replay has not begun yet" : null);

        private bool IsGrowing => IsLive && End > source.Index!.End - 1;

        private bool HasState => !isJump && owner.HasState;

        /// <summary>Goes to a position between Start and End. It stays 6 s behind an end that grows.</summary>
        public void Seek(double seconds)
        {
            if (double.IsNaN(seconds)) return;
            (Position, hasPosition, isSeek, segment, IsLoading) = (seconds, true, true, null, true);
        }

        internal void Stop() => isStopped = true;

        /// <summary>Plays what is due after some seconds.</summary>
        /// <exception cref="ReplayException">The replay cannot go on.</exception>
        /// <exception cref="System.IO.InvalidDataException">A record is malformed.</exception>
        internal void Advance(double passed)
        {
            passed = Math.Min(passed, LongestStep);
            source.Advance(passed, Position, End);
            if (source.Index is not ReplayIndex index || !FindRange(index)) return;
            bool jumps = segment == null;
            if (jumps && !Jump(index)) return;
            if (!PlayUntil(index, Position + Step(jumps ? 0 : passed))) return;
            if (played is ReplayTick last) Tick = last.Number + ((Position - last.Position) * last.Span.Hz);
            if (Paused && HasState && !segment!.HasState) return; // the seek has taken two segments already
            if (Next(index, segment!.End) is ReplayTick ahead) source.Prefetch(viewpoint, ahead);
            else if (!HasState && !IsGrowing) throw new ReplayException($"the replay has nothing of {viewpoint}");
        }

        private bool FindRange(ReplayIndex index)
        {
            range = Array.Find(index.Viewpoints, v => v.Id == viewpoint || viewpoint == "");
            IsLoading |= range == null;
            if (range == null && index.IsLive) return false;
            if (range == null) throw new ReplayException($"the replay's link has no viewpoint {viewpoint}");
            (viewpoint, Position, hasPosition) = (range.Id, hasPosition ? Position : index.Start, true);
            return true;
        }

        /// <summary>Finds the segment from which the position is reached. Returns false while it loads.</summary>
        private bool Jump(ReplayIndex index)
        {
            Position = Math.Max(Start, Math.Min(Position, isSeek && IsGrowing ? End - LiveMargin : End));
            ReplayTick tick = index.UpTo(Position) ?? index.After(Position) ??
                throw new ReplayException("the replay is empty");
            if (IsInGap(tick, Position) && Next(index, Position) is ReplayTick later) tick = later;
            segment = source.Get(viewpoint, tick);
            if (segment is { HasState: false } && segment.Start > Start + Tolerance &&
                index.UpTo(segment.Start - (2 * Tolerance)) is ReplayTick earlier)
                segment = source.Get(viewpoint, earlier);
            if (segment == null) return false;
            (cursor, played, isJump) = (segment.Start - (2 * Tolerance), null, true);
            skipUntil = tick.Position - Tolerance;
            (isStarved, isSeek) = (isStarved || isSeek, false);
            return true;
        }

        /// <summary>Returns how far to move. Too near a growing end it waits once, not at each segment.</summary>
        private double Step(double passed)
        {
            double spare = IsGrowing ? End - LiveMargin - Position : double.PositiveInfinity;
            wait = spare >= 0 ? 0 : isStarved ? -spare : wait - passed;
            isStarved = IsGrowing && Position >= End;
            return Paused || wait > 0 ? 0 : Math.Min(passed * speed, Math.Max(passed, spare));
        }

        /// <summary>Plays up to a position, and to the first state. Returns false if a handler intervenes.</summary>
        private bool PlayUntil(ReplayIndex index, double target)
        {
            while (Next(index, cursor) is ReplayTick next)
            {
                if (played is ReplayTick last && IsInGap(last, target)) target = Math.Max(target, next.Position);
                if (next.Position > target + Tolerance && HasState) break;
                if ((next.Position < segment!.End + Tolerance ? segment : source.Get(viewpoint, next)) is not { } found)
                {
                    IsLoading = true;
                    return true;
                }
                segment = found;
                if (!Play(next)) return false;
                if (Paused) target = Position;
            }
            Position = Math.Min(Math.Max(Position, target), End);
            IsLoading = !HasState || isStarved || wait > 0;
            return true;
        }

        private bool Play(ReplayTick tick)
        {
            needsWelcome |= tick.Span.Epoch != played?.Span.Epoch || tick.Number != played?.Number + 1;
            (played, cursor, Position, Tick) = (tick, tick.Position, Math.Max(Position, tick.Position), tick.Number);
            foreach (ReadOnlyMemory<byte> bytes in segment!.Messages[tick.Number])
            {
                Table message = Table.Root(bytes.Span);
                if (!needsWelcome || (HasState && !segment!.HasState && !IsGrowing)) // no state would follow a welcome
                {
                    owner.Play(message, cursor <= skipUntil);
                }
                else if (message.Has(Slot.Welcome))
                {
                    owner.Begin(new Welcome(message.Child(Slot.Welcome)), tick.Span.MinClient, isJump);
                    needsWelcome = isJump = false;
                }
                if (segment == null || isStopped) return false;
            }
            return true;
        }

        /// <summary>Whether a position is beyond the span of a tick.</summary>
        private static bool IsInGap(ReplayTick tick, double position) =>
            position > tick.Span.End + (1 / tick.Span.Hz) && tick.Number == tick.Span.Last;

        private ReplayTick? Next(ReplayIndex index, double position) =>
            index.After(position) is ReplayTick next && next.Position <= End + Tolerance ? next : null;
    }
}
