using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.Json;
using System.Threading.Tasks;
using Overtime;

/// <summary>Plays the replays of cmd/overtime/internal/conformance/traces in virtual time.</summary>
internal sealed class ReplayTests
{
    private const double Frame = 1 / 60.0, Latency = 0.1;
    private const string Second = "whole/player-1/1/61-100";

    private readonly Dictionary<string, byte[]> responses;
    private readonly Action<bool, string> check;

    public ReplayTests(string folder, Action<bool, string> check)
    {
        string json = File.ReadAllText(Path.Combine(folder, "responses.json"));
        (responses, this.check) = (JsonSerializer.Deserialize<Dictionary<string, byte[]>>(json)!, check);
    }

    public void Run()
    {
        PlaysSmoothly(0.25);
        PlaysSmoothly(4);
        Seeks();
        ObeysHandlers();
        FollowsALiveEnd(1);
        FollowsALiveEnd(4);
        OutlastsAHost();
        PlaysAWorld();
        SparesTheServer();
        ReportsDamage();
        Fails(new(responses, "renamed"), "has changed too much");
        Fails(new(responses, "later"), "later version", isOutdated: true);
        Fails(new(responses, "chess"), "another game, chess");
        Fails(new(responses, "strict") { Match = { ClientVersion = 2 } }, "too old", isOutdated: true);
        Fails(new(responses, "whole") { Replay = { Viewpoint = "overview" } }, "no viewpoint overview");
        Fails(new(responses, "absent"), "there is no replay");
        Fails(new(responses, "http://one/index.html"), "not a link");
    }

    private void PlaysSmoothly(double speed)
    {
        var v = new Viewer(responses, "whole") { Replay = { Speed = speed } };
        var (props, uneven, misplaced) = (new HashSet<Tavern.PropState>(), 0, 0);
        for (v.Load(); !v.Replay.HasEnded && v.Now < 100;)
        {
            double before = v.Match.DrawnTick;
            v.Poll();
            double tick = v.Match.DrawnTick;
            if (before <= 2 || tick is > 97 and < 105 or > 398 and < 465 or > 597) continue; // a release and a gap
            props.Add(v.State.Props[0]);
            uneven += Math.Abs(tick - before - (speed / 2)) > 0.01 ? 1 : 0;
            misplaced += Math.Abs(v.State.Props[0].X - tick) > 0.01 ? 1 : 0;
        }
        check(uneven + misplaced == 0 && Math.Abs(v.Now - (18 / speed)) < 0.5,
            $"a replay at speed {speed} takes {v.Now:F1} s, with {uneven} uneven and {misplaced} wrong frames");
        check(props.Count == 2 && v.State.Moves == 600 && v.Match.Status.Phase == Phase.Playing,
            $"only a release replaces its elements, and the last state stays: {v.Match.Status}");
        var toasts = Enumerable.Range(1, 60).Where(n => n is <= 40 or > 46).Select(n => $"{n}0");
        check(v.Toasts.SequenceEqual(toasts) && v.Fetched.Distinct().Count() == v.Fetched.Count,
            "each message and each segment comes once");
    }

    private void Seeks()
    {
        var v = new Viewer(responses, "https://page.example/#replay=whole") { Replay = { Paused = true } };
        v.Load();
        foreach (var (to, tick) in new[] { (9.0, 270), (99, 600), (14, 462), (-1, 2), (181 / 30.0, 182), (3, 90) })
        {
            v.Fetched.Clear();
            v.Replay.Seek(to);
            v.Load();
            check(v.Match.Tick == tick && Math.Abs(v.State.Props[0].X - tick) < 2.01 && v.Fetched.Count <= 2,
                $"a paused seek to {to:F2} s shows tick {v.Match.Tick}, with {v.Fetched.Count} segments");
        }
        check(string.Join(' ', v.Toasts) == "270 90", "a seek skips the messages before its tick");
        check(v.State.Moves == 0 && v.State.Corner.Count == 0, "what an earlier version lacks is empty");
        v.Replay.Viewpoint = v.Replay.Viewpoints[1].Id;
        v.Load();
        check(v.State.Me?.Number == 2 && v.Match is { Tick: 90, Viewpoint: { Player: 2 } }, "the viewpoint changes");
        check(!v.Match.Command("buy") && v.Calls.BuyAsync(new()).IsFaulted, "a replay takes no commands");
    }

    private void ObeysHandlers()
    {
        var v = new Viewer(responses, "whole") { Replay = { Speed = 16 } };
        v.Calls.ToastReceived += toast =>
        {
            if (toast.Text == "20") v.Replay.Seek(10);
            v.Replay.Paused = toast.Text == "310";
        };
        while (v.Now < 3) v.Poll();
        check(string.Join(' ', v.Toasts) == "10 20 300 310" && v.Match.Tick == 310, "a handler can seek and pause");
    }

    private void FollowsALiveEnd(double speed)
    {
        var v = new Viewer(responses, "live") { Replay = { Speed = speed } };
        var (stops, wasMoving) = (0, false);
        while (!v.Replay.HasEnded && v.Now < 100)
        {
            // The server stalls for 10 s.
            v.Responses["live"] = responses[$"live@{Math.Min(19, (int)(v.Now - Math.Clamp(v.Now - 20, 0, 10)) / 2)}"];
            double before = v.Match.DrawnTick;
            v.Poll();
            bool moves = v.Match.DrawnTick > before && before > 0;
            (stops, wasMoving) = (stops + (wasMoving && !moves ? 1 : 0), moves);
        }
        check(stops == 1 && v.Toasts.Count == 111 && v.Fetched.Count(path => path == "live") < v.Now,
            $"a live replay at speed {speed} stops only with the server: {stops} stops, {v.Toasts.Count} messages");
    }

    private void OutlastsAHost()
    {
        var v = new Viewer(responses, "http://one/v1/replays/whole");
        v.Load();
        v.Down = "one two";
        while (v.Now < 6) v.Poll();
        check(v.Match.Status.Phase == Phase.Reconnecting, $"a replay waits for its server: {v.Match.Status}");
        for (v.Down = "one"; v.Now < 40;) v.Poll();
        check(v.Replay.HasEnded && v.Match.Status.Phase == Phase.Playing, "and continues on another node");
    }

    private void PlaysAWorld()
    {
        var v = new Viewer(responses, "world");
        while (v.Now < 3) v.Poll();
        check(string.Join(' ', v.Toasts) == "10 20 30 40 30" && v.Replay.HasEnded, "a restored world repeats ticks");
        v.Replay.Seek(99);
        v.Load();
        check(v.Replay.HasEnded && v.State.Moves == 30, $"a span without a state keeps the last: {v.Match.Status}");
    }

    private void SparesTheServer()
    {
        var v = new Viewer(responses, "whole") { Busy = "http://one/v1/replays/" + Second };
        while (v.Now < 9) v.Poll();
        check(v.Match.Tick == 60 && v.Fetched.Count < 12, "a viewer waits for a busy host");
        while (v.Now < 25) v.Poll();
        check(v.Match.Tick > 60, "but not for ever");
        v = new(responses, "live") { Replay = { Viewpoint = "overview" } };
        v.Responses["live"] = responses["live@1"];
        while (v.Now < 60) v.Poll();
        check(v.Match.Status.Phase != Phase.Ended && v.Fetched.Count < 40, "it polls slowly for a later viewpoint");
    }

    private void ReportsDamage()
    {
        byte[] body = responses[Second], wrongSum = body.ToArray();
        wrongSum[^8] ^= 1;
        byte[][] damaged =
        {
            Array.Empty<byte>(), body[..^1], body[..^8], body[..200], body[..200].Concat(body[^8..]).ToArray(),
            body[..200].Concat(new byte[200]).ToArray(), wrongSum, responses["whole/player-1/1/1-60"],
        };
        foreach (byte[] bytes in damaged)
        {
            var v = new Viewer(responses, "whole") { Responses = { [Second] = bytes } };
            Fails(v, "segment player-1/1/61-100 is damaged", tick: 60);
        }
    }

    private void Fails(Viewer v, string text, bool isOutdated = false, uint tick = 0)
    {
        while (v.Now < 3) v.Poll();
        Status s = v.Match.Status;
        check(s.Phase == Phase.Ended && s.Text.Contains(text) && s.IsOutdated == isOutdated && v.Match.Tick == tick,
            $"at tick {v.Match.Tick}, {s}");
    }

    private sealed class Viewer
    {
        private readonly Queue<(double Due, Uri Url, TaskCompletionSource<byte[]> Body)> open = new();

        public Viewer(Dictionary<string, byte[]> responses, string link)
        {
            Responses = new(responses);
            Match = new(new Server("http://one").Replay(link), new() { Now = () => Now, Download = Download });
            (State, Calls) = (Tavern.State.Of(Match), new Tavern.Calls(Match));
            Calls.ToastReceived += toast => Toasts.Add(toast.Text);
        }

        public Dictionary<string, byte[]> Responses { get; }
        public Match Match { get; }
        public Replay Replay => Match.Replay!;
        public Tavern.State State { get; }
        public Tavern.Calls Calls { get; }
        public List<string> Toasts { get; } = new();
        public List<string> Fetched { get; } = new();
        public double Now { get; private set; }
        public string Down { get; set; } = ""; // hosts
        public string Busy { get; set; } = ""; // a URL

        public void Poll()
        {
            for (Now += Frame; open.TryPeek(out var request) && request.Due <= Now; open.Dequeue())
            {
                if (Down.Contains(request.Url.Host)) request.Body.SetException(new IOException("refused"));
                else if ($"{request.Url}" == Busy) request.Body.SetException(new ServerException("busy", 503, "busy"));
                else if (Responses.TryGetValue(PathOf(request.Url), out byte[]? body)) request.Body.SetResult(body);
                else request.Body.SetException(new ServerException("there is no replay", 404, "no-replay"));
            }
            Match.Poll();
        }

        /// <summary>Polls until there is a picture, and for as long as any further request would take.</summary>
        public void Load()
        {
            while ((Replay.IsLoading || open.Count > 0) && Now < 100) Poll();
        }

        private static string PathOf(Uri url) => url.AbsolutePath["/v1/replays/".Length..];

        private Task<byte[]> Download(Uri url)
        {
            var body = new TaskCompletionSource<byte[]>();
            open.Enqueue((Now + Latency, url, body));
            Fetched.Add(PathOf(url));
            return body.Task;
        }
    }
}
