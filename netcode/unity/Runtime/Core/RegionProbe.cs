#nullable enable
using System;
using System.Linq;
using System.Threading.Tasks;

namespace Overtime
{
    /// <summary>
    /// One measurement of all regions, without the game's own long frames. See netcode/conformance/README.md. Times are
    /// in ms.
    /// </summary>
    internal sealed class RegionProbe
    {
        public static readonly TimeSpan Unreachable = TimeSpan.FromMinutes(1);

        private const int Ok = 200;
        private const int Requests = 3; // to each region that span no long frame; the first includes the handshakes
        private const long TimeLimit = 2000, Step = 10, LongFrame = 50;

        private readonly IHttp http;
        private readonly Func<long> now;
        private readonly object gate = new(); // without a synchronization context, tasks continue on any thread
        private long ranAt, stalledUntil = long.MinValue;
        private volatile bool isDone;

        public RegionProbe(IHttp http, Func<long> now) => (this.http, this.now, ranAt) = (http, now, now());

        /// <summary>Whether long frames may have made a result longer.</summary>
        public bool IsInflated { get; private set; }

        public async Task<RegionLatency[]> MeasureAsync(JsonObject[] regions)
        {
            Task deadline = regions.Length > 0 ? WatchFramesAsync() : Task.CompletedTask;
            try
            {
                RegionLatency[] all = await Task.WhenAll(regions.Select(region => ProbeAsync(region, deadline)));
                if (deadline.IsCompleted) await deadline; // throws if the application has quit
                return all;
            }
            finally
            {
                isDone = true;
            }
        }

        /// <summary>Completes at the time limit. Long frames count in part, so that it can outlast loading.</summary>
        private async Task WatchFramesAsync()
        {
            for (long spent = 0; spent < TimeLimit && !isDone;)
            {
                await http.DelayAsync(TimeSpan.FromMilliseconds(Step));
                lock (gate)
                {
                    long frame = now() - ranAt;
                    ranAt += frame;
                    if (frame > LongFrame) stalledUntil = ranAt;
                    spent += Math.Clamp(frame, Step, Math.Clamp(frame / 4, 100, 500));
                }
            }
        }

        private bool HadLongFrame(long since)
        {
            lock (gate) return now() - since > LongFrame && (stalledUntil > since || now() - ranAt > LongFrame);
        }

        private async Task<RegionLatency> ProbeAsync(JsonObject region, Task deadline)
        {
            double best = Unreachable.TotalMilliseconds;
            var (sent, counted, isSure) = (0, 0, false);
            for (; counted < Requests && !deadline.IsCompleted; sent++)
            {
                // A header against caches would cost a WebGL build a preflight request.
                string url = region.Text("url");
                url += $"{(url.Contains('?') ? '&' : '?')}t={Guid.NewGuid():N}";
                if (!Uri.TryCreate(url, UriKind.Absolute, out Uri? uri) || uri.Scheme is not ("http" or "https")) break;
                long began = now();
                Task<(int Status, string Body)> request = http.SendAsync("GET", uri, null, "");
                bool isAnswered = await Task.WhenAny(request, deadline) == request && (await request).Status == Ok;
                if (isAnswered) best = Math.Min(best, now() - began);
                if (HadLongFrame(began)) continue;
                counted++;
                isSure |= sent > 0 && isAnswered;
            }
            if (counted < sent && !isSure) IsInflated = true;
            return new RegionLatency(region.Text("name"), TimeSpan.FromMilliseconds(best));
        }
    }
}
