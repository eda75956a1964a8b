#nullable enable
using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;

namespace Overtime
{
    /// <summary>A region, and the player's distance to it.</summary>
    public sealed class RegionLatency
    {
        internal RegionLatency(string name, TimeSpan latency) => (Name, Latency) = (name, latency);

        /// <summary>The name for <see cref="Server.Region"/>.</summary>
        public string Name { get; }

        /// <summary>The round-trip time; a minute if the region did not answer.</summary>
        public TimeSpan Latency { get; }
    }

    /// <summary>Measures the regions, and adds the result to the requests that the server places by latency.</summary>
    internal sealed class RegionMeter
    {
        private static readonly Stopwatch Uptime = Stopwatch.StartNew();

        private readonly Session session;
        private readonly object gate = new();
        private Task<RegionLatency[]>? measuring;
        private RegionLatency[] measured = Array.Empty<RegionLatency>();
        private DateTime expires;
        private (RegionLatency[] All, DateTime Expires) inflated; // the last that long frames may have distorted

        public RegionMeter(Session session) => this.session = session;

        public string Chosen { get; set; } = "";

        /// <summary>The wall clock, which also runs while the device sleeps.</summary>
        public Func<DateTime> Now { get; set; } = () => DateTime.UtcNow;

        /// <summary>The monotonic clock that times the requests.</summary>
        public Func<long> Milliseconds { get; set; } = () => Uptime.ElapsedMilliseconds;

        /// <summary>Has the next request measure again.</summary>
        public void Forget()
        {
            lock (gate) expires = default;
        }

        /// <summary>Measures anew, or joins the measurement that is under way. The nearest region is first.</summary>
        public Task<RegionLatency[]> MeasureAsync()
        {
            lock (gate) return measuring is { IsCompleted: false } ? measuring : measuring = MeasureAllAsync();
        }

        /// <summary>
        /// Posts a JSON object as the player, with the latencies, and measures them if the server asks for that. Once
        /// cancelled, it makes no further request.
        /// </summary>
        public async Task<JsonObject> PostAsync(
            string path, string body, bool once = false, string game = "", bool abortable = true, string about = "",
            CancellationToken cancel = default)
        {
            if (Chosen is { Length: > 0 } chosen)
            {
                RegionLatency? only = Find(Remembered(path), chosen);
                if (path.StartsWith("v1/queue", StringComparison.Ordinal)) // other calls use only its name
                    only ??= Find(await TryMeasureAsync(cancel), chosen);
                return await TellAsync(new[] { only ?? new(chosen, TimeSpan.Zero) }, canMeasure: false);
            }
            try
            {
                return await TellAsync(Remembered(path), canMeasure: true);
            }
            catch (ServerException e) when (e.Type == "regions-unmeasured")
            {
                // Measure, and ask again.
            }
            return await TellAsync(await TryMeasureAsync(cancel), canMeasure: false);

            Task<JsonObject> TellAsync(RegionLatency[] regions, bool canMeasure) =>
                SendAsync(Extend(body, regions, canMeasure));

            Task<JsonObject> SendAsync(string json)
            {
                cancel.ThrowIfCancellationRequested();
                return session.AsPlayerAsync("POST", path, json, once, game, about, abortable ? cancel : default);
            }
        }

        /// <summary>Like the server, it ignores the case of the name.</summary>
        private static RegionLatency? Find(RegionLatency[] regions, string name) =>
            regions.FirstOrDefault(r => string.Equals(r.Name, name, StringComparison.OrdinalIgnoreCase));

        /// <summary>Returns no regions if the server does not list them.</summary>
        private async Task<RegionLatency[]> TryMeasureAsync(CancellationToken cancel)
        {
            try
            {
                return await await Session.UnlessCancelled(MeasureAsync(), cancel);
            }
            catch (ServerException)
            {
                return Array.Empty<RegionLatency>();
            }
        }

        /// <summary>Appends to the text, so that a room's settings stay exactly as the game wrote them.</summary>
        private static string Extend(string body, RegionLatency[] regions, bool canMeasure)
        {
            var added = new Dictionary<string, object?>();
            if (regions.Length > 0)
                added["latency_ms"] = regions.ToDictionary(r => r.Name, r => (object?)r.Latency.TotalMilliseconds);
            if (canMeasure) added["can_measure"] = true;
            if (added.Count == 0) return body;
            return body[..^1] + (body == "{}" ? "" : ",") + Json.Format(added)[1..];
        }

        private RegionLatency[] Remembered(string path)
        {
            lock (gate)
            {
                if (Now() < expires) return measured;
                // A player in line is passed over while they measure, so their polls make do with an inflated result.
                bool isPoll = path.Contains("&wait=");
                return isPoll && Now() < inflated.Expires ? inflated.All : Array.Empty<RegionLatency>();
            }
        }

        private async Task<RegionLatency[]> MeasureAllAsync()
        {
            JsonObject[] listed = (await session.SendAsync("GET", "v1/regions")).List("regions", region => region);
            using HttpClient? kept = session.Http is DotNetHttp { KeepsConnections: false } ? new HttpClient() : null;
            IHttp http = kept != null ? new DotNetHttp(kept) : session.Http;
            var probe = new RegionProbe(http, Milliseconds);
            RegionLatency[] all = (await probe.MeasureAsync(listed)).OrderBy(r => r.Latency).ToArray();
            int minutes = all.Any(r => r.Latency == RegionProbe.Unreachable) ? 1 : 10;
            lock (gate)
            {
                if (probe.IsInflated) inflated = (all, Now().AddMinutes(1));
                else (measured, expires) = (all, Now().AddMinutes(minutes));
            }
            return all;
        }
    }
}
