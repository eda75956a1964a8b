#nullable enable
using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Threading.Tasks;

namespace Overtime
{
    /// <summary>A replay cannot go on. The message and the close code become the match's last status.</summary>
    internal sealed class ReplayException : Exception
    {
        public ReplayException(string message, int code = CloseCode.None) : base(message) => Code = code;

        public int Code { get; }
    }

    /// <summary>
    /// Fetches a replay's index and one segment at a time, through transient failures. It never blocks: ask again in
    /// each poll. Times are in seconds, and pass only in <see cref="Advance"/>.
    /// </summary>
    internal sealed class ReplaySource
    {
        private const double Timeout = 10, FirstPause = 0.1, LongestPause = 4;
        private const double AwayFor = 60; // then the link's own host is tried again, which may be a cache
        private const double NearEnd = 6, NearInterval = 1, FarInterval = 5; // for fetching a live index
        private const double IdleAfter = 30; // then an end no longer counts as moving
        private const int KeptSegments = 3;

        private readonly string link;
        private readonly Func<Uri, Task<byte[]>> download;
        private readonly double patience;
        private readonly Random random = new(Guid.NewGuid().GetHashCode());
        private readonly List<Request> segments = new(); // the last one may be under way
        private Request index = new("");
        private string host;
        private double now, switchedAt, lastEnd, movedAt;

        public ReplaySource(string link, Func<Uri, Task<byte[]>> download, double patience) =>
            (this.link, host, this.download, this.patience) = (link, link, download, patience);

        public ReplayIndex? Index { get; private set; }

        /// <summary>Why a request is being repeated; otherwise null.</summary>
        public string? Trouble => segments.LastOrDefault()?.Trouble ?? index.Trouble;

        /// <summary>Lets time pass, and fetches a live index again: more often near an end that moves.</summary>
        /// <exception cref="ReplayException">The index cannot be had.</exception>
        public void Advance(double passed, double position, double end)
        {
            if (link == "") throw new ReplayException("this is not a link to a replay");
            now += passed;
            if (now - switchedAt > AwayFor) host = link;
            if (end != lastEnd) (lastEnd, movedAt) = (end, now);
            double interval = end - position < NearEnd && now - movedAt < IdleAfter ? NearInterval : FarInterval;
            if (index.IsDone && Index!.IsLive && now - index.SentAt >= interval) index = new("");
            if (index.IsDone || !Poll(index)) return;
            try
            {
                Index = new ReplayIndex(Encoding.UTF8.GetString(index.Body ?? throw index.Failure!));
            }
            catch (FormatException)
            {
                throw new ReplayException("the replay's index is damaged");
            }
        }

        /// <summary>Starts or continues to fetch the segment of a tick. A failure waits for Get.</summary>
        public void Prefetch(string viewpoint, ReplayTick tick) => Fetch(viewpoint, tick);

        /// <summary>Returns the segment of a tick, or null while it is being fetched.</summary>
        /// <exception cref="ReplayException">It is damaged, or cannot be had.</exception>
        public ReplaySegment? Get(string viewpoint, ReplayTick tick)
        {
            if (Fetch(viewpoint, tick) is not Request request) return null;
            try
            {
                return request.Segment ??= new ReplaySegment(request.Body ?? throw request.Failure!, tick);
            }
            catch (InvalidDataException e)
            {
                throw new ReplayException($"the replay's segment {request.Path[1..]} is damaged: {e.Message}");
            }
        }

        private Request? Fetch(string viewpoint, ReplayTick tick)
        {
            string path = $"/{Uri.EscapeDataString(viewpoint)}/{tick.Span.Epoch}/{tick.First}-{tick.Last}";
            if (segments.Find(r => r.Path == path) is not Request request)
            {
                if (segments.LastOrDefault() is { Task: not null } open && !Poll(open)) return null;
                segments.RemoveAll(r => r.Body == null);
                if (segments.Count == KeptSegments) segments.RemoveAt(0);
                segments.Add(request = new Request(path));
            }
            return Poll(request) ? request : null;
        }

        /// <summary>Returns whether a request is done.</summary>
        private bool Poll(Request r)
        {
            if (r.IsDone || now < r.Due) return r.IsDone;
            if (r.Task == null) (r.Task, r.Host, r.SentAt) = (StartAsync(host + r.Path), host, now);
            if (r.Task.IsCompletedSuccessfully) (r.Body, r.Trouble) = (r.Task.Result, null);
            else if (r.Task.IsCompleted || now - r.SentAt > Timeout) Fail(r, r.Task.Exception?.GetBaseException());
            else return false;
            r.Task = null;
            return r.IsDone;
        }

        private Task<byte[]> StartAsync(string url) => Uri.TryCreate(url, UriKind.Absolute, out Uri? uri)
            ? download(uri)
            : Task.FromException<byte[]>(new IOException("its address is invalid"));

        private void Fail(Request r, Exception? cause)
        {
            var e = cause as ServerException ??
                new($"the server is not responding: {cause?.Message ?? "timeout"}", 0, "");
            // The node that has answered may be behind the one that made the index.
            bool isEarly = e.Status == 404 && r != index && Index!.IsLive;
            r.FailingSince ??= now;
            if ((!e.IsTransient && !isEarly) || e.Type == "replay-damaged" ||
                now - r.FailingSince > (isEarly ? Timeout : patience))
            {
                r.Failure = new ReplayException(e.Message);
                return;
            }
            double pause = Math.Clamp(now - r.FailingSince.Value, FirstPause, LongestPause);
            bool isBusy = e.Status == 429 || (e.Status == 503 && e.Type != "" && now - r.FailingSince < Timeout);
            (r.Trouble, r.Due) =
                (e.Message, now + (isBusy ? e.RetrySeconds : 0) + (pause * (1 + random.NextDouble()) / 2));
            if (r.Host != host || Index == null || isBusy || isEarly) return;
            string[] hosts = Index.Alternatives.Prepend(link).Distinct().ToArray();
            (host, switchedAt) = (hosts[(Array.IndexOf(hosts, host) + 1) % hosts.Length], now);
        }

        private sealed class Request
        {
            public readonly string Path; // below the link
            public Task<byte[]>? Task;
            public string? Host, Trouble;
            public double Due, SentAt;
            public double? FailingSince;
            public byte[]? Body;
            public ReplayException? Failure;
            public ReplaySegment? Segment;

            public Request(string path) => Path = path;

            public bool IsDone => Body != null || Failure != null;
        }
    }
}
