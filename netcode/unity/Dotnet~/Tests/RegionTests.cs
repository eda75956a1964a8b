using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Overtime;

/// <summary>Tests how the regions are measured, and what the calls send.</summary>
internal static class RegionTests
{
    public static async Task Run(Action<bool, string> check)
    {
        var http = new FakeCluster();
        var server = new Server("http://one", http) { GuestToken = "guest" };
        DateTime now = DateTime.UtcNow;
        server.Regions.Now = () => now;
        server.Regions.Milliseconds = () => 0;
        async Task Expect(Task<Place> call, string want, string what)
        {
            Place place = await call;
            string got = http.TakeRequests();
            check(got == want && place.Region == "us", $"{what}: {got}");
        }

        await Expect(server.EnterAsync(), "quickplay?", "one region costs no request");
        check((await server.ListRoomsAsync()).Rooms[0].Region == "us", "a listed room has its region");
        http.TakeRequests();

        http.Names.Add("eu");
        http.Names.Add("us");
        await Expect(server.EnterAsync(), "quickplay? regions quickplay[eu,us]", "regions are measured on demand");
        check(http.Probes == 6, $"each region is asked three times, without a token: {http.Probes}");
        await Expect(server.CreateRoomAsync(new() { Settings = "{}" }), "rooms[eu,us]?", "the result is remembered");
        await Expect(server.EnterAsync("", "a"), "enter[eu,us]?", "a named match gets it");
        await Expect(server.QueueAsync("q"), "queue[eu,us]?", "a queue gets it");
        await Expect(server.JoinAsync("m"), "join", "a certain match does not");

        http.Names.Insert(0, "silent");
        using var stop = new CancellationTokenSource();
        Task<Place> first = server.EnterAsync(), left = server.QueueAsync("q", null, stop.Token);
        Task<IReadOnlyList<RegionLatency>> menu = server.ListRegionsAsync();
        stop.Cancel();
        await Task.WhenAny(left).WaitAsync(TimeSpan.FromMinutes(1)); // before the measurement ends
        http.EndDelay();
        await Expect(first, "quickplay[eu,us]? regions queue[eu,us]? quickplay[eu,silent!,us]",
            "calls share a measurement, and a cancelled one is not repeated");
        check(left.IsCanceled && (await menu)[2] is { Name: "silent", Latency: { TotalSeconds: 60 } },
            "a silent region is last");
        server.Regions.Forget();
        http.ListStatus = 503;
        await Expect(server.EnterAsync(), "quickplay? regions quickplay", "the list may fail");

        server.Region = "eu";
        await Expect(server.EnterAsync(), "quickplay[eu]", "a chosen region is sent alone");
        await Expect(server.QueueAsync("q", new() { Latency = { ["ap"] = TimeSpan.Zero } }), "queue[ap]",
            "the caller's latencies win");
        server.Region = "EU";
        await Expect(server.QueueAsync("q"), "regions queue[EU]", "a queue is entered although the list fails");
        http.ListStatus = 200;
        http.Names.Remove("silent");
        await Expect(server.QueueAsync("q"), "regions queue[eu]", "a chosen region is measured for a queue");
        await Expect(server.QueueAsync("q"), "queue[eu]", "and only once");

        now = now.AddMinutes(11);
        long ms = 0;
        (server.Region, server.Regions.Milliseconds) = ("", () => ms);
        http.Names.Insert(0, "silent");
        menu = server.ListRegionsAsync();
        ms += 400; // a long frame
        http.EndDelay();
        await menu;
        http.Names.Remove("silent");
        await server.Regions.PostAsync("v1/quickplay?line=t&wait=3s", "{}");
        await Expect(server.EnterAsync(), "regions quickplay[eu,silent!,us]? quickplay? regions quickplay[eu,us]",
            "an inflated result serves polls in line, but no other call");

        await KeepsTheConnection(check);
    }

    private static async Task KeepsTheConnection(Action<bool, string> check)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        string url = $"http://{listener.LocalEndpoint}";
        var server = new Server(url);
        server.Regions.Milliseconds = () => 0; // on a busy machine, requests would be repeated
        Task<IReadOnlyList<RegionLatency>> regions = server.ListRegionsAsync();
        await ServeAsync($"{{\"regions\":[{{\"name\":\"eu\",\"url\":\"{url}/healthz\"}}]}}");
        int requests = await ServeAsync("ok");
        check(requests == 3 && (await regions)[0].Latency.TotalSeconds < 2, $"{requests} probes share a connection");

        // Answers the requests of one connection, and returns their number.
        async Task<int> ServeAsync(string body)
        {
            using TcpClient peer = await listener.AcceptTcpClientAsync().WaitAsync(TimeSpan.FromSeconds(30));
            using var reader = new StreamReader(peer.GetStream());
            byte[] response = Encoding.UTF8.GetBytes($"HTTP/1.1 200 OK\r\nContent-Length: {body.Length}\r\n\r\n{body}");
            int count = 0;
            while (await reader.ReadLineAsync() is { } line)
            {
                if (line.Length > 0) continue;
                count++;
                await peer.GetStream().WriteAsync(response);
            }
            return count;
        }
    }

    /// <summary>A cluster at http://one, whose regions are at http://NAME.</summary>
    private sealed class FakeCluster : IHttp
    {
        private const string Place = "\"url\":\"ws://one/v1/play\",\"token\":\"t\",\"region\":\"us\"";

        private readonly List<string> asked = new();
        private TaskCompletionSource delay = new();

        public List<string> Names { get; } = new();
        public int ListStatus { get; set; } = 200;
        public int Probes { get; private set; }

        /// <summary>Each has the path, the regions (with ! for 60000 ms), and ? for can_measure.</summary>
        public string TakeRequests()
        {
            string all = string.Join(" ", asked);
            asked.Clear();
            return all;
        }

        /// <summary>Ends delays until no further one begins.</summary>
        public void EndDelay()
        {
            while (!delay.Task.IsCompleted) delay.SetResult();
        }

        public Task DelayAsync(TimeSpan time) => (delay = new()).Task;

        public Task<(int Status, string Body)> SendAsync(string method, Uri url, string? json, string bearer)
        {
            if (url.Host == "one") return Task.FromResult(Serve(url.AbsolutePath["/v1/".Length..], json ?? "{}"));
            if (bearer == "" && json == null && url.Query != "") Probes++;
            return url.Host == "silent" ? new TaskCompletionSource<(int, string)>().Task : Task.FromResult((200, "ok"));
        }

        private (int, string) Serve(string path, string json)
        {
            var body = new JsonObject(Json.ParseObject(json));
            Dictionary<string, double> latency = body.Map("latency_ms", (map, name) => map.Number(name));
            bool canMeasure = body.Flag("can_measure");
            string regions = string.Join(",", latency.Select(r => r.Key + (r.Value == 60000 ? "!" : "")).Order());
            asked.Add(path + (body.Has("latency_ms") ? $"[{regions}]" : "") + (canMeasure ? "?" : ""));
            if (path == "regions")
            {
                IEnumerable<string> list = Names.Select(n => $"{{\"name\":\"{n}\",\"url\":\"http://{n}/healthz\"}}");
                return (ListStatus, $"{{\"regions\":[{string.Join(",", list)}]}}");
            }
            if (canMeasure && !Names.All(latency.ContainsKey))
                return (428, "{\"type\":\"urn:overtime:problem:regions-unmeasured\"}");
            return (200, $"{{{Place},\"place\":{{{Place}}},\"rooms\":[{{\"region\":\"us\"}}]}}");
        }
    }
}
