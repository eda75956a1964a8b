// What "overtime conformance" cannot see from outside. Run it in the root of the repository.
//
//   Tests TRACES         runs the tests; TRACES has the folders random, bench, trees and replay from "traces"
//   Tests TRACES bench   runs the benchmark
//   Tests FOLDER claim   exits with the number of the instance that it gets in that folder

using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.IO.Compression;
using System.Linq;
using System.Threading.Tasks;
using Overtime;
using Object = System.Collections.Generic.Dictionary<string, object?>;

if (args.Last() == "claim") return TokenFile.ClaimInstance(args[0]).Number;
if (args.Length == 2)
{
    Benchmark.Run(args[0]);
    return 0;
}

int failures = 0;
void Check(bool ok, string what)
{
    if (!ok) failures++;
    Console.WriteLine($"{(ok ? "ok  " : "FAIL")}  {what}");
}

Redirects.Run(Check);
TimelineTests.Run(Check);
TimingTests.Run(Check);
PredictionTests.Run(args[0], Check);
await VersionTests.Run(Check);
await LineTests.Run(Check);
await RegionTests.Run(Check);
TreeTests.Run(Path.Combine(args[0], "trees"), Check);
new ReplayTests(Path.Combine(args[0], "replay"), Check).Run();

static IEnumerable<Object> Items(Object parent, string name) => ((List<object?>)parent[name]!).Cast<Object>();

Object vectors = Json.ParseObject(File.ReadAllText("netcode/delta/testdata/mistakes.json"));
Kind[] kinds = Items(vectors, "kinds").Select(k => new Kind((string)k["name"]!,
    Items(k, "fields").Select(f => new Field(
    (string)f["name"]!, (int)(double)f["bits"]!,
    ((bool)f["signed"]! ? 1 : 0) | ((bool)f["wraps"]! ? 2 : 0) | ((bool)f["linear"]! ? 4 : 0),
    (int)(double)f["jump"]!)).ToArray())).ToArray();
byte[][] frames = Items(vectors, "steps").Select(s => Convert.FromHexString((string)s["frame"]!)).ToArray();

void DecodingAllocatesNothing()
{
    const int Valid = 19; // a keyframe and its deltas
    var state = new State(kinds, 2);
    var history = new History(kinds);
    long before = 0, ticks = 0;
    for (int round = 0; round < 100; round++)
    {
        if (round == 10) before = GC.GetAllocatedBytesForCurrentThread();
        for (int i = 0; i < Valid; i++)
        {
            if (state.Apply(Table.Root(frames[i])) == Applied.Tick) ticks++;
            history.Push(state);
            history.Collect();
        }
    }
    long allocated = GC.GetAllocatedBytesForCurrentThread() - before;
    Check(ticks == 100 * Valid && allocated == 0, $"decoding {ticks} ticks allocates {allocated} bytes");
}

void DamagedFramesAreRefused()
{
    var random = new Random(1);
    var state = new State(kinds, 2);
    int refused = 0;
    for (int round = 0; round < 300; round++)
    {
        foreach (byte[] original in frames)
        {
            byte[] frame = original[..(random.Next(10) == 0 ? random.Next(1, original.Length) : original.Length)];
            if (random.Next(3) == 0) frame[random.Next(frame.Length)] = (byte)random.Next(256);
            try
            {
                state.Apply(Table.Root(frame));
            }
            catch (InvalidDataException) // any other exception fails the test
            {
                refused++;
            }
        }
    }
    Check(refused > 1000, $"{refused} damaged frames are refused as malformed");
}

void CommandsArePaced()
{
    var (outbox, writer, sent) = (new Outbox(), new Writer(), 0u);
    for (int frame = 0; frame < 2400; frame++)
    {
        outbox.TryAdd(new byte[1024]);
        while (!outbox.TakeCommand(writer, frame / 240.0).IsEmpty) sent++;
        outbox.Acknowledge(0, sent);
    }
    Check(sent is > 140 and < 165, $"of one command of 1 KiB per frame at 240 Hz, {sent} are sent in 10 s");

    var (large, accepted) = (new Outbox(), 0);
    while (large.TryAdd(new byte[Limits.LargePayload])) accepted++;
    Check(accepted == 4, $"{accepted} commands of 16 KiB may be unanswered");
}

void StepFunctionsAreChecked()
{
    string starter = File.ReadAllText("netcode/conformance/testdata/starter-steps.json");
    string? mistake = Mygame.State.CheckSteps(starter, Movement.Step);
    Check(mistake == null, $"the sample moves as the starter game does {mistake}");
    mistake = StepVectors.Check(starter, (row, _, controls) =>
    {
        row["x:10"] += Math.Round(controls.Axis0 / 32767.0 * 100);
        row["y:10"] += Math.Round(controls.Axis1 / 32767.0 * 100);
    });
    Check(mistake != null, $"a step function without walls is found out: {mistake}");

    string fleet = File.ReadAllText("cluster/internal/tools/rowtypes/testdata/fleet.json");
    mistake = StepVectors.Check(fleet, (ref Fleet.ShipsRow s, in Fleet.ShipsRow _, Controls c) =>
    {
        (s.X, s.Aim, s.Alive) = (s.X + (c.Axis0 / 32767.0 / 4), 1, (c.Buttons & 2) != 0);
        (s.Mass, s.Fuel, s.Gold, s.Seed) = (-s.Mass, s.Fuel * -1.25, s.Gold + (1L << 31), s.Seed + (1UL << 31));
    });
    Check(mistake == null, $"generated types read and write every encoding of a structs game {mistake}");
    Controls input = Fleet.Input(thrust: -1, aim: Math.PI / 2, @lock: true, slot: 3);
    Check((input.Axis0, input.Axis1, input.Axis2, input.Buttons) == (-32767, 16384, 3, 2),
        "generated input is encoded");
}

async Task ServerReplacesExpiredGuest()
{
    var http = new ScriptedHttp(
        (401, "{\"type\":\"urn:overtime:problem:unauthorized\"}"),
        (200, "{\"token\":\"new\"}"),
        (200, "{\"match_id\":\"m\\u00e9\",\"url\":\"ws://127.0.0.1:1/v1/play\",\"token\":\"t\",\"more\":[1,{}]}"),
        (503, "{\"type\":\"urn:overtime:problem:unreachable\",\"detail\":\"no lobby\"}"),
        (403, "{\"type\":\"urn:overtime:problem:outdated\",\"detail\":\"update the game or reload the page.\"}"),
        (200, "<html>"));
    var server = new Server("http://127.0.0.1:1", http) { GuestToken = "old" };
    Place place = await server.EnterAsync();
    Check(place.MatchId == "mé" && server.GuestToken == "new", "an expired guest is replaced");
    foreach (string want in new[] { "no lobby", "update the game.", "the game is not available at" })
    {
        Exception? e = await server.EnterAsync().ContinueWith(t => t.Exception?.InnerException, TaskScheduler.Default);
        Check(e is ServerException && e.Message.Contains(want, StringComparison.Ordinal),
            $"a refusal says: {e?.Message}");
    }
}

async Task QueueOutlastsFailures()
{
    var http = new ScriptedHttp(
        (0, "timeout"),
        (200, "{\"ticket_id\":\"t\",\"state\":\"waiting\"}"),
        (502, "<html>"),
        (200, "{\"ticket_id\":\"t\",\"state\":\"expired\",\"text\":\"too late\"}"),
        (404, "{}"));
    Exception? e = await new Server("http://127.0.0.1:1", http) { GuestToken = "g" }.QueueAsync("duel")
        .ContinueWith(t => t.Exception?.InnerException, TaskScheduler.Default);
    Check(e is ServerException { Type: "ticket-expired", Message: "too late" } && http.Requests.Count == 5,
        $"a queue outlasts failures until its ticket expires: {string.Join(", ", http.Requests)}");
}

void HopelessConnectionEnds()
{
    double now = 0;
    int dials = 0, reported = 0;
    using var match = new Match(new Place("ws://127.0.0.1:1/v1/play", "token"), new MatchOptions
    {
        Now = () => now,
        CreateSocket = _ => new HangingSocket(++dials % 2 == 0),
        OnException = _ => reported++,
    });
    match.StatusChanged += _ => throw new InvalidOperationException("a mistake in the game");
    for (; now < 400 && match.Status.Phase != Phase.Ended; now += 0.05) match.Poll();
    Check(now is > 299 and < 301 && match.Status.Next == NextStep.Join && dials is > 10 and < 100 && reported > 0,
        $"a client gives up after {now:F0} s and {dials} attempts, although its callback throws");
}

async Task ServerWaitsOutRateLimits()
{
    var http = new ScriptedHttp((429, "{}"), (429, "slow down"), (200, "{\"guests\":true}"));
    Check((await new Server("http://one", http).GetFeaturesAsync()).Guests, "a call waits out status 429");
    http = new ScriptedHttp(Enumerable.Repeat((429, "{}"), 100).ToArray());
    Task call = new Server("http://one", http).GetFeaturesAsync();
    await Task.WhenAny(call);
    Check(call.Exception?.InnerException is ServerException { Status: 429 }, "but not for ever");
}

void RefusedDownloadDoesNotThrow()
{
    using var s = new ScriptedMatch(options => options.Download = _ => throw new InvalidOperationException("insecure"));
    Check(s.Match.DownloadMapAsync().IsFaulted, "a download that throws at once fails like any other");
}

void EventsSeeWholeTicks()
{
    using var s = new ScriptedMatch();
    var (bag, chest, seen) = (s.Match.Rows("bag"), s.Match.Rows("chest"), new List<string>());
    void Note(string what) => seen.Add($"{what} {bag.Latest.Count}+{chest.Latest.Count}");
    s.Match.StatusChanged += _ => Note("status");
    s.Match.MessageReceived += _ => Note("message");
    bag.Removed += _ => Note("left bag");
    chest.Removed += _ => Note("left chest");
    s.Play(10);
    s.Play(1, inBag: false);
    s.Say(1, "moved");
    Check(string.Join(", ", seen) == "status 1+0, left bag 0+1, message 0+1",
        $"events see whole ticks, and a message comes last: {string.Join(", ", seen)}");

    Check(chest.Count == 1, "the first enumeration has the rows that exist");
    s.Play(10, inBag: false);
    s.Play(1);
    bool waits = chest.Count == 1 && seen.Count == 3;
    s.Play(10);
    Check(waits && chest.Count == 0 && seen[^1] == "left chest 1+0", "a row that is drawn is removed off screen");
}

void PollingAllocatesNothing()
{
    using var s = new ScriptedMatch();
    var (bag, _) = (s.Match.Rows("bag"), s.Match.Rows("chest"));
    s.Match.Controls = () => new Controls(1, 0, 0, 0);
    _ = s.Calls.BuyAsync();
    for (int round = 0; round < 100; round++)
    {
        if (round == 50) s.Allocated = 0;
        s.Play(5, inBag: bag.Count == 0);
    }
    Check(s.Allocated == 0, $"polling with a pending call allocates {s.Allocated} bytes");
}

void LargeMessagesAreAcknowledgedAtOnce()
{
    using var s = new ScriptedMatch();
    s.Play(2);
    s.Say(1, new string('x', 10_000));
    uint early = s.Acknowledged;
    s.Say(2, new string('x', 10_000));
    Check(early == 0 && s.Acknowledged == 2, "16 KiB of messages are acknowledged at once");
}

void OnlyCallsWithoutEffectAreDropped()
{
    const int Long = 6 * ScriptedMatch.Hz;
    static CommandException? Error(Task call) => call.Exception?.InnerException as CommandException;

    using var s = new ScriptedMatch();
    s.Play(1, ScriptedMatch.BetweenRounds);
    Task call = s.Calls.BuyAsync();
    string reply = $"{{\"id\":\"{s.LastCall}\"}}";
    s.Reconnect(1, command: 1);
    s.Play(Long, ScriptedMatch.BetweenRounds);
    Check(!call.IsCompleted, "a call waits for the next round, also after a reconnect");
    s.Play(1, command: 1);
    s.Reconnect(10, command: 1);
    s.Play(1, command: 1);
    s.Say(1, reply);
    Check(call.IsCompletedSuccessfully, "a reply that follows the first state after an outage counts");

    using var other = new ScriptedMatch();
    Task lost = other.Calls.BuyAsync();
    other.Say(3, "after a gap");
    Task unanswered = other.Calls.BuyAsync();
    other.Play(Long, command: 2);
    Check(Error(lost)?.Failure == CommandFailure.Ended && Error(unanswered)?.Failure == CommandFailure.Dropped,
        "a call whose reply may have been lost is not reported as dropped");

    JsonValue prices = JsonValue.From(new List<double> { 1, double.PositiveInfinity }, JsonValue.From);
    CommandException? error = Error(s.Calls.BuyAsync(JsonValue.FromMembers(("prices", prices))));
    Check(error is { Failure: CommandFailure.Refused } &&
        error.Message.Contains("prices is Infinity", StringComparison.Ordinal), $"a call says: {error?.Message}");
}

void RowsEqualThePlainModel()
{
    foreach (string path in Directory.GetFiles(Path.Combine(args[0], "random")).Order())
    {
        Trace.Step[] steps = Trace.Read(path);
        int compared = Enumerable.Range(1, 2).Sum(seed => RowsModel.Check(steps, seed));
        Check(compared > 1000, $"{compared} rows of {Path.GetFileName(path)} equal the plain computation");
    }
}

void RestingRowsCostNothing()
{
    foreach (string path in Directory.GetFiles(Path.Combine(args[0], "bench")).Order())
    {
        Trace.Step[] steps = Trace.Read(path);
        int asked = 0;
        double bytes = Benchmark.Measure(steps, () => asked++).Bytes;
        Check((bytes == 0 || path.Contains("replaced")) && asked < 21_000 + steps.Length,
            $"{Path.GetFileName(path)}: {bytes:F0} bytes per frame, and {asked} rows tested for the player's");
    }
}

void LateSubscribersGetExistingRows()
{
    using var s = new ScriptedMatch();
    var (first, second) = (new List<uint>(), new List<uint>());
    s.Match.Rows("bag").Added += row => first.Add(row.Id);
    s.Match.Rows<Bag>();
    s.Play(3);
    s.Match.Rows("bag").Added += row => second.Add(row.Id);
    s.Match.Rows<Bag>().Added += bag => second.Add(bag.Id);
    s.Play(3);
    Check(first.Count == 1 && second.SequenceEqual(new uint[] { 1, 1 }), "a late subscriber gets existing rows once");
}

void PredictionCanBeStopped()
{
    using var trace = new Trace();
    Rows things = trace.Match.Rows("thing");
    things.Predict(row => row["n"] != 0, (row, _, _) => row["x"] = 5000);
    trace.Reconnect(trace.Match.Poll);
    var shown = new List<double>();
    foreach (Trace.Step step in Trace.Read(Path.Combine(args[0], "bench", "1-16-moving.json"))[..10])
    {
        if (shown.Count == 9) things.StopPredicting();
        trace.Deliver(step);
        trace.Match.Poll();
        shown.Add(things[things.Count - 1]["x"]);
    }
    Check(shown[8] > 1000 && shown[9] < 1000, "prediction ends on request");
}

void LostSeatsAreAnnounced()
{
    using var s = new ScriptedMatch();
    var lost = new List<uint>();
    s.Match.SeatLost += () => lost.Add(s.Match.Player);
    foreach (uint player in new uint[] { 1, 3, 3 })
    {
        s.Player = player;
        s.Reconnect(1, command: 0);
    }
    Check(lost.SequenceEqual(new uint[] { 3 }), "a lost seat is announced, and a kept one is not");
}

async Task ProfilesAreStored()
{
    string folder = Directory.CreateTempSubdirectory().FullName;
    string Guest(string url, string profile = "default", bool perInstance = false) =>
        new Server(url).UseProfile(folder, profile, perInstance).GuestToken;

    var http = new ScriptedHttp((200, "{\"token\":\"first\"}"), (200, "{\"guest_token\":\"renewed\"}"));
    await new Server("http://one", http).UseProfile(folder).ListMatchesAsync();
    Check(Guest("http://one/") == "renewed", "a profile is stored");
    Check(Guest("http://one", "other") + Guest("http://two") == "", "another profile or server is another player");
    using (FileStream? running = TokenFile.ClaimInstance(Path.Combine(folder, "overtime")).Lock)
    {
        Check(Guest("http://one", perInstance: true) == "", "a second instance is another player");
    }
    using (FileStream? running = TokenFile.ClaimInstance(folder).Lock)
    {
        var start = new ProcessStartInfo("dotnet", new[] { typeof(Bag).Assembly.Location, folder, "claim" });
        start.Environment["DOTNET_SYSTEM_IO_DISABLEFILELOCKING"] = "1"; // as in Mono and IL2CPP
        using Process other = Process.Start(start)!;
        await other.WaitForExitAsync();
        Check(other.ExitCode == 2, $"a process that ignores FileShare is instance {other.ExitCode}");
    }
    TokenFile.Page = new PageStorage();
    Check(Guest("http://one") == "renewed", "a web build finds the file of an earlier release");
    _ = new Server("http://two") { GuestToken = "from PlayerPrefs" }.UseProfile(folder);
    Directory.Delete(folder, true);
    Check((Guest("http://one"), Guest("http://two"), Guest("http://three")) == ("renewed", "from PlayerPrefs", ""),
        "a web build keeps its players without its files");
    TokenFile.Page = null;
    Directory.Delete(folder, true);
}

void BrokenInflatersAreFoundOut()
{
    Check(Inflater.IsSupported, "this runtime inflates a stream of messages");
    Check(!Inflater.Probe(input => new EndingDeflateStream(input)), "one that ends with its input is found out");
}

void ConsoleProgramsCanWait()
{
    using var s = new ScriptedMatch();
    int polls = 0;
    Task<double> call = s.Calls.BuyAsync();
    s.Match.Controls = () =>
    {
        if (++polls == 3) s.Say(1, $"{{\"id\":\"{s.LastCall}\",\"value\":7}}"); // arrives in the next Poll
        return default;
    };
    Check(s.Match.PollUntil(call) == 7 && polls == 4, "PollUntil polls until the reply has come");
}

RowsEqualThePlainModel();
RestingRowsCostNothing();
DecodingAllocatesNothing();
LossTests.Run(Check);
PollingAllocatesNothing();
RefusedDownloadDoesNotThrow();
EventsSeeWholeTicks();
LargeMessagesAreAcknowledgedAtOnce();
OnlyCallsWithoutEffectAreDropped();
DamagedFramesAreRefused();
CommandsArePaced();
StepFunctionsAreChecked();
await ServerReplacesExpiredGuest();
await QueueOutlastsFailures();
await ServerWaitsOutRateLimits();
HopelessConnectionEnds();
LateSubscribersGetExistingRows();
PredictionCanBeStopped();
LostSeatsAreAnnounced();
await ProfilesAreStored();
BrokenInflatersAreFoundOut();
ConsoleProgramsCanWait();
return Math.Min(failures, 1);

internal struct Bag : IRow
{
    public uint Id;

    public readonly string KindName => "bag";

    public readonly string[] FieldNames() => Array.Empty<string>();

    public void Read(Row row) => Id = row.Id;

    public readonly void Write(Row row) { }
}

internal sealed class ScriptedHttp : IHttp
{
    private readonly Queue<(int, string)> answers;

    public ScriptedHttp(params (int, string)[] answers) => this.answers = new(answers);

    public List<string> Requests { get; } = new();

    /// <summary>Of the last request.</summary>
    public string Query { get; private set; } = "";

    public Task<(int Status, string Body)> SendAsync(string method, Uri url, string? json, string bearer)
    {
        Requests.Add($"{method} {url.AbsolutePath}");
        Query = url.Query;
        return Task.FromResult(answers.Dequeue());
    }

    public Task DelayAsync(TimeSpan time) => Task.CompletedTask;
}

/// <summary>Returns nothing more once its input has run dry, as in older IL2CPP builds.</summary>
internal sealed class EndingDeflateStream : DeflateStream
{
    private bool ended;

    public EndingDeflateStream(Stream input) : base(input, CompressionMode.Decompress) { }

    public override int Read(byte[] buffer, int offset, int count)
    {
        int n = ended ? 0 : base.Read(buffer, offset, count);
        ended = n == 0;
        return n;
    }
}

/// <summary>Never connects, or connects and never answers.</summary>
internal sealed class HangingSocket : ISocket
{
    public HangingSocket(bool opens) => State = opens ? SocketState.Open : SocketState.Connecting;

    public SocketState State { get; }

    public int CloseCode => 0;

    public string CloseReason => "";

    public void Send(ReadOnlySpan<byte> message) { }

    public bool TryReceive(out ReadOnlySpan<byte> message)
    {
        message = default;
        return false;
    }

    public void Dispose() { }
}

internal sealed class PageStorage : Dictionary<string, string>, IPageStorage
{
    public string Load(string key) => this.GetValueOrDefault(key, "");

    public void Save(string key, string value) => this[key] = value;
}
