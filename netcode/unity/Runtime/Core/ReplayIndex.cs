#nullable enable
using System;
using System.Linq;

namespace Overtime
{
    /// <summary>A viewpoint that a replay's link allows.</summary>
    public sealed class ReplayViewpoint
    {
        internal ReplayViewpoint(JsonObject v) =>
            (Id, Name, From, To) = (v.Text("id"), v.Text("name"), v.Number("from"), v.Number("to"));

        /// <summary>One of player-N, screen-N, team-N, sight, overview and public.</summary>
        public string Id { get; }

        /// <summary>The player's name; empty for other viewpoints.</summary>
        public string Name { get; }

        /// <summary>Its first position, in seconds.</summary>
        public double From { get; }

        /// <summary>Its last position, in seconds.</summary>
        public double To { get; }
    }

    /// <summary>What a link allows; see schema/REPLAYS.md. Positions are in seconds.</summary>
    internal sealed class ReplayIndex
    {
        /// <summary>More than the rounding error of a position, and less than half of a tick.</summary>
        public const double Tolerance = 0.001;

        public readonly bool IsLive;
        public readonly double Start;
        public readonly ReplayViewpoint[] Viewpoints;
        public readonly string[] Alternatives;

        private readonly ReplaySpan[] spans;

        /// <exception cref="FormatException">The text is not an index.</exception>
        public ReplayIndex(string json)
        {
            var index = new JsonObject(Json.ParseObject(json));
            (IsLive, Start) = (index.Flag("live"), index.Number("start"));
            Viewpoints = index.List("viewpoints", v => new ReplayViewpoint(v));
            Alternatives = index.Texts("alternatives");
            spans = index.List("spans", s => new ReplaySpan(s));
            if (!index.Has("match_id") || !spans.All(s => s.IsValid)) throw new FormatException("invalid index");
        }

        public double End => spans.Length > 0 ? spans[^1].End : 0;

        /// <summary>Returns the first recorded tick after a position, if any.</summary>
        public ReplayTick? After(double position)
        {
            foreach (ReplaySpan s in spans)
            {
                double tick = s.First + Math.Max(0, Math.Floor((position + Tolerance - s.At) * s.Hz) + 1);
                if (tick <= s.Last) return new ReplayTick(s, (uint)tick);
            }
            return null;
        }

        /// <summary>Returns the last recorded tick up to a position, if any.</summary>
        public ReplayTick? UpTo(double position) =>
            Array.FindLast(spans, s => s.At <= position + Tolerance) is ReplaySpan s
                ? new ReplayTick(s, (uint)Math.Min(s.Last, s.First + ((position + Tolerance - s.At) * s.Hz)))
                : null;
    }

    /// <summary>Consecutive ticks from one owner of the match.</summary>
    internal sealed class ReplaySpan
    {
        public readonly uint Epoch, First, Last, Length, MinClient;
        public readonly double At, Hz;

        public ReplaySpan(JsonObject s)
        {
            (Epoch, First, Last) = ((uint)s.Number("epoch"), (uint)s.Number("first"), (uint)s.Number("last"));
            (Length, MinClient) = ((uint)s.Number("length"), (uint)s.Number("min_client"));
            (At, Hz) = (s.Number("at"), s.Number("hz"));
        }

        public bool IsValid => First > 0 && Last >= First && Length is > 0 and <= ushort.MaxValue &&
            Hz is >= 1 and <= byte.MaxValue && At is >= 0 and <= uint.MaxValue;

        public double End => PositionOf(Last);

        public double PositionOf(uint tick) => At + ((tick - First) / Hz);
    }

    /// <summary>A recorded tick, and the bounds of its segment.</summary>
    internal readonly struct ReplayTick
    {
        public readonly ReplaySpan Span;
        public readonly uint Number, First, Last;

        public ReplayTick(ReplaySpan span, uint number)
        {
            uint before = (number - 1) / span.Length * span.Length;
            (Span, Number) = (span, number);
            (First, Last) = (Math.Max(span.First, before + 1), before + Math.Min(span.Last - before, span.Length));
        }

        public double Position => Span.PositionOf(Number);
    }
}
