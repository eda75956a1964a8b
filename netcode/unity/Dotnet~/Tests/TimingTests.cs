using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Overtime;
using Packets = System.Collections.Generic.List<(int At, System.Action<int> Arrive)>;
using Seen = System.Collections.Generic.List<(string Name, double Value)>;

/// <summary>Replays the traces that netcode/conformance/README.md describes. Times are in ms.</summary>
internal static class TimingTests
{
    public static void Run(Action<bool, string> check)
    {
        JsonObject clocks = Read("clock.json");
        foreach (JsonObject trace in clocks.List("traces", t => t))
        {
            foreach (int hz in Integers(trace, "hz"))
                Replay(trace, "phases", $", at {hz} Hz", new ClockReplay(hz, clocks.Child("defaults")).Play);
        }
        JsonObject silences = Read("silence.json");
        foreach (JsonObject trace in silences.List("traces", t => t))
        {
            for (int random = 0; random <= 1; random++)
                Replay(trace, "phases", $", with {random}", new SilenceReplay(random, silences.Child("defaults")).Play);
        }
        foreach (JsonObject trace in Read("regions.json").List("traces", t => t))
            Replay(trace, "calls", "", new RegionReplay().Play);

        void Replay(JsonObject trace, string steps, string suffix, Func<JsonObject, Seen> play)
        {
            var (faults, number) = ("", 0);
            foreach (JsonObject step in trace.List(steps, s => s))
            {
                ILookup<string, double> seen = play(step).ToLookup(s => s.Name, s => Math.Round(s.Value));
                number++;
                foreach (var (name, bounds) in step.Map("expect", Integers))
                {
                    double[] values = seen[name].DefaultIfEmpty(double.NaN).ToArray();
                    if (!values.All(v => v >= bounds[0] && v <= bounds[1]))
                        faults += $"; step {number}: {name} is {values.Min()} to {values.Max()}";
                }
            }
            check(faults == "", trace.Text("name") + suffix + faults);
        }
    }

    private static JsonObject Read(string name) =>
        new(Json.Parse(File.ReadAllText("netcode/conformance/testdata/" + name)));

    private static int[] Integers(JsonObject o, string name) =>
        ((List<object?>)o.Child(name).Value!).Select(n => (int)Json.ToDouble(n)).ToArray();

    private sealed class SilenceReplay
    {
        private readonly Silence rule;
        private readonly Dictionary<string, object?> settings;
        private double now, pongAt, excusedUntil;

        public SilenceReplay(double random, JsonObject defaults) =>
            (rule, settings) = (new Silence(() => random), new((Dictionary<string, object?>)defaults.Value!));

        public Seen Play(JsonObject phase)
        {
            foreach (var (name, value) in (Dictionary<string, object?>)phase.Value!) settings[name] = value;
            var (c, seen, probes) = (new JsonObject(settings), new Seen(), 0);
            (rule.Interval, rule.Trip) = (c.Number("interval") / 1000, c.Number("round_trip") / 1000);
            if (c.Flag("excused")) excusedUntil = now + c.Number("ms");
            for (double ms = c.Number("look"); ms <= c.Number("ms"); ms += c.Number("look"))
            {
                now += c.Number("look");
                bool framed = c.Number("frames") > 0 && ms % c.Number("frames") == 0;
                if ((framed && !c.Flag("copies")) || (c.Flag("answers") && now == pongAt)) rule.Heard(now / 1000);
                if (framed && rule.Frame(now / 1000, excusedUntil / 1000)) probes++;
                Remedy remedy = rule.Look(now / 1000, excusedUntil / 1000, c.Flag("standby"));
                if (remedy == Remedy.Probe) (probes, pongAt) = (probes + 1, now + c.Number("round_trip"));
                else if (remedy != Remedy.Wait) seen.Add((remedy == Remedy.Dial ? "early" : "all", ms));
            }
            return new Seen(seen) { ("dials", seen.Count), ("probes", probes), ("grace", rule.Grace * 1000) };
        }
    }

    private sealed class ClockReplay
    {
        private readonly int hz;
        private readonly Clock clock;
        private readonly Dictionary<string, object?> settings;
        private readonly JsonObject conditions;
        private readonly Packets up = new(), down = new();
        private readonly Seen seen = new();
        private readonly List<short> late = new();
        private int now, seed = 1, pingDue, lastAt, jumps;
        private double server = 100_000, lastInput;
        private uint stepped, sampled;
        private short lateness;

        public ClockReplay(int hz, JsonObject defaults)
        {
            (this.hz, clock, stepped) = (hz, new Clock(hz), (uint)(100 * hz));
            conditions = new JsonObject(settings = new((Dictionary<string, object?>)defaults.Value!));
        }

        private double Seconds => 1 + ((now + 0.001) / 1000); // not 0, and no ping is rounded down

        public Seen Play(JsonObject phase)
        {
            foreach (var (name, value) in (Dictionary<string, object?>)phase.Value!) settings[name] = value;
            seen.Clear();
            late.Clear();
            jumps = 0;
            var (busy, speed) = (Integers(conditions, "busy"), conditions.Number("server_speed"));
            for (double end = now + phase.Number("ms"); now < end; now++)
            {
                uint tick = (uint)((server += speed) * hz / 1000);
                if (tick > stepped) Send(down, _ => clock.Arrived(tick, Seconds, conditions.Number("screen") / 1000));
                stepped = tick;
                if (speed > 0) Deliver(up);
                if (now % 5 == 0 && now % busy[1] >= busy[0]) RunClient();
            }
            if (late.Count > 0) seen.Add(("late", late.Order().ElementAt((int)(late.Count * 0.99))));
            seen.Add(("jumps", jumps));
            return seen;
        }

        private void RunClient()
        {
            Deliver(down);
            clock.Advance(Seconds);
            if (clock.InputTick >= sampled + 1)
            {
                sampled = (uint)clock.SampleTick(clock.InputTick.Value, sampled);
                double begins = sampled * 1000.0 / hz;
                Send(up, _ => late.Add(lateness = (short)(server + conditions.Number("input_extra") - begins)));
            }
            if (now >= pingDue)
            {
                uint ping = Clock.Ping(Seconds);
                pingDue = now + 1000;
                Send(up, held => Answer(ping, held));
            }
            if (clock.InputTick is not double tick) return;
            double input = (tick - 1) * 1000 / hz;
            seen.Add(("margin", input - server - conditions.Number("up")));
            seen.Add(("round_trip", clock.RoundTrip * 1000));
            if (lastAt > 0 && Math.Abs(((input - lastInput) / (now - lastAt)) - 1) > 0.051) jumps++;
            (lastAt, lastInput) = (now, input);
        }

        private void Answer(uint ping, int held)
        {
            byte[] pong = new byte[16];
            using var writer = new BinaryWriter(new MemoryStream(pong));
            writer.Write(ping);
            writer.Write(stepped);
            writer.Write((uint)((server * 1000) - (stepped * 1e6 / hz)));
            writer.Write(lateness);
            writer.Write((ushort)(Math.Min(held, 65) * 1000));
            Send(down, _ => clock.Pong(pong, Seconds));
        }

        private void Send(Packets link, Action<int> arrive)
        {
            seed = seed * 75 % 65537;
            int[] hold = Integers(conditions, "hold");
            int jitter = seed % ((int)conditions.Number("jitter") + 1);
            int at = now + (int)conditions.Number(link == up ? "up" : "down") + jitter;
            link.Add((Math.Max(at + Math.Max(0, hold[0] - (at % hold[1])), link.LastOrDefault().At), arrive));
        }

        private void Deliver(Packets link)
        {
            for (; link.Count > 0 && link[0].At <= now; link.RemoveAt(0)) link[0].Arrive(now - link[0].At);
        }
    }

    /// <summary>A cluster at http://one, whose regions are at http://NAME. Tasks continue only within Play.</summary>
    private sealed class RegionReplay : IHttp
    {
        private const string Place = "\"url\":\"ws://one/v1/play\",\"token\":\"t\"";
        private const string Ticket = "\"ticket_id\":\"t\",\"state\":\"waiting\"";

        private readonly Server server;
        private readonly PriorityQueue<TaskCompletionSource, double> timers = new();
        private readonly List<string> probed = new();
        private Dictionary<string, int[]> regions = new();
        private Dictionary<string, double> latency = new();
        private int now, measurements, tickets, polls;
        private bool hasTicket;

        public RegionReplay()
        {
            server = new Server("http://one", this) { GuestToken = "guest" };
            server.Regions.Now = () => DateTime.UnixEpoch.AddMilliseconds(now);
            server.Regions.Milliseconds = () => now;
        }

        public Seen Play(JsonObject call)
        {
            int began = now += (int)call.Number("after"), refusals = 0;
            int[] loading = call.Has("loading") ? Integers(call, "loading") : new int[2];
            if (call.Has("regions")) regions = call.Map("regions", Integers);
            (measurements, tickets, polls, hasTicket, latency) = (0, 0, 0, false, new());
            probed.Clear();
            QueueOptions options = new() { Party = call.Text("party") };
            options.OnStatus = status => refusals += status.IsHopeless ? 1 : 0;
            Task task = call.Flag("queue") ? server.QueueAsync("q", options) : server.EnterAsync();
            while (!task.IsCompleted && timers.Count > 0)
            {
                now += now - began >= loading[0] && now - began < loading[1] ? 400 : 10;
                while (timers.TryPeek(out _, out double due) && due <= now) timers.Dequeue().SetResult();
            }
            task.GetAwaiter().GetResult();
            return new Seen(latency.Select(r => (r.Key, r.Value)))
            {
                ("took", now - began), ("measurements", measurements), ("probes", probed.Count),
                ("tickets", tickets), ("refusals", refusals),
            };
        }

        public Task DelayAsync(TimeSpan time)
        {
            var timer = new TaskCompletionSource();
            timers.Enqueue(timer, now + time.TotalMilliseconds);
            return timer.Task;
        }

        public async Task<(int Status, string Body)> SendAsync(string method, Uri url, string? json, string bearer)
        {
            if (url.Host == "one") return Serve(method, url.AbsolutePath, new JsonObject(Json.Parse(json ?? "{}")));
            probed.Add(url.Host);
            int delay = regions[url.Host].Take(probed.Count(name => name == url.Host)).Last();
            await DelayAsync(TimeSpan.FromMilliseconds(delay));
            return (200, "ok");
        }

        private (int, string) Serve(string method, string path, JsonObject body)
        {
            if (body.Flag("can_measure") && !body.Has("latency_ms"))
                return (428, "{\"type\":\"urn:overtime:problem:regions-unmeasured\"}");
            if (body.Has("latency_ms") && !hasTicket) latency = body.Map("latency_ms", (map, name) => map.Number(name));
            if (method == "DELETE") hasTicket = false;
            if (path == "/v1/regions")
            {
                measurements++;
                IEnumerable<string> list = regions.Keys.Select(n => $"{{\"name\":\"{n}\",\"url\":\"http://{n}/\"}}");
                return (200, $"{{\"regions\":[{string.Join(",", list)}]}}");
            }
            if (path == "/v1/queue")
            {
                (tickets, hasTicket) = (tickets + (hasTicket ? 0 : 1), true);
                return (200, $"{{{Ticket}}}");
            }
            return hasTicket && latency.Values.Min() > 300 && ++polls <= 30
                ? (200, $"{{{Ticket},\"reason\":\"ping\",\"hopeless\":true}}")
                : (200, $"{{{Place},\"place\":{{{Place}}}}}");
        }
    }
}
