using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;
using Overtime;

/// <summary>Tests waiting in line at a full server.</summary>
internal static class LineTests
{
    private const string Place = "{'match_id':'m','url':'ws://one/v1/play','token':'t'}";
    private static readonly (int, string) Full = (503, "{'type':'full','detail':'no room'}"), Open = (-1, "");
    private static readonly (int, string) InLine =
        (503, "{'type':'full','line':{'token':'a','position':7,'estimate_s':170,'text':'number 7'}}");
    private static readonly (int, string) Ticket = (200, "{'ticket_id':'t','reason':'capacity'}");

    public static async Task Run(Action<bool, string> check)
    {
        var seen = new List<string>();
        void Show(QueueStatus s) => seen.Add($"{s.Reason} {s.Position} {s.Summary}");
        foreach (Func<Server, Task<Place>> call in new Func<Server, Task<Place>>[]
        {
            s => s.EnterWithAsync(new() { OnStatus = Show }),
            s => s.EnterWithAsync(new() { OnStatus = Show, MatchName = "north" }),
            s => s.CreateRoomAsync(new() { OnStatus = Show }),
        })
        {
            var http = new Script(Full, InLine, Full, (429, "{}"), (502, "<html>"), (0, "x"), (0, "x"), (200, Place));
            Place place = await call(http.Server());
            string got = string.Join("|", seen);
            check(place.MatchId == "m" &&
                got == "capacity  no room|capacity 7 number 7 (about 3 min)|capacity  one is not responding",
                $"a wait in line outlasts failures: {got}");
            check(http.Queries.Take(2).All(q => q.StartsWith("?line=new&pending=true", StringComparison.Ordinal)) &&
                http.Queries.Skip(2).All(q => q.StartsWith("?line=a&wait=3s", StringComparison.Ordinal)) &&
                http.Pauses.Distinct().Count() > 3, "it keeps its token, and pauses at random");
            seen.Clear();
        }

        using var stop = new CancellationTokenSource();
        Task wait = new Script(InLine, Open).Server().CreateRoomAsync(null, stop.Token);
        stop.Cancel();
        check((await Task.WhenAny(wait)).IsCanceled, "it can be cancelled during a request");

        Server server = new Script(InLine, Open, (200, Place)).Server();
        wait = server.EnterAsync();
        check((await server.JoinCodeAsync("ABC")).MatchId == "m" && await TypeOf(wait) == "full",
            "a later call ends it");

        wait = new Script(InLine, (500, "{'type':'start-failed'}")).Server().EnterAsync();
        check(await TypeOf(wait) == "start-failed", "a game that cannot start ends it");

        server = new Script((200, "{'ticket_id':'t','reason':'capacity','position':4,'estimate_s':8.2,'text':'full'}"),
            Full, (200, $"{{'place':{Place}}}")).Server();
        await server.QueueAsync("q", new() { OnStatus = Show });
        check(seen.Single() == "capacity 4 full (about 9 s)", "a ticket has its position");

        foreach (bool queue in new[] { false, true })
        {
            await ReportsRefusals(queue, check);
            await EndsWithThePlayer(queue, check);
        }
        var refusing = new Script(Full);
        check(await TypeOf(refusing.Server().JoinCodeAsync("ABC")) == "full" && !refusing.Queries[0].Contains("line"),
            "a join without a status callback does not wait");
        check(await TypeOf(new Script((502, "<html>")).Server().EnterAsync()) == "" &&
            await TypeOf(new Script((502, "<html>"), (200, Place)).Server().JoinAsync("m", Show)) == "",
            "a player who has never been in line learns of an outage at once");

        Task bought = new Script((409, "{'sold':true}")).Server().FetchAsync("buy");
        check((await Task.WhenAny(bought)).Exception?.InnerException?.Message == "one responded with HTTP 409",
            "the refusal of a game's own route is not taken for a proxy's");

        await StoredPlaceExpires(check);
        await ReleasedPlaceIsSent(check);
        await GivesUpWhenBlind(check);
        await DotNetHttpAborts(check);
    }

    private static async Task StoredPlaceExpires(Action<bool, string> check)
    {
        string folder = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        await new Script(InLine, (200, Place)).Server().UseProfile(folder).EnterAsync();
        string file = Directory.GetFiles(folder, "*.line", SearchOption.AllDirectories).Single();
        foreach (var (age, want) in new[] { (0, "?line=a&"), (29, "?line=a&"), (31, "?line=new&") })
        {
            long minute = (DateTimeOffset.UtcNow.ToUnixTimeSeconds() / 60) - age;
            if (age > 0) await File.WriteAllTextAsync(file, FormattableString.Invariant($"{minute} a"));
            var http = new Script((200, Place));
            await http.Server().UseProfile(folder).EnterAsync();
            check(http.Queries[0].StartsWith(want, StringComparison.Ordinal), $"after {age} minutes it sends {want}");
        }
        Directory.Delete(folder, true);
    }

    // The client of v0.8.0 wrote the file while it waited. Only its minute is renewed here.
    private static async Task ReleasedPlaceIsSent(Action<bool, string> check)
    {
        string sample = Directory.GetFiles("netcode/conformance/testdata/40fc204c", "*.line").Single();
        string folder = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        string minute = FormattableString.Invariant($"{DateTimeOffset.UtcNow.ToUnixTimeSeconds() / 60}");
        string profiles = Directory.CreateDirectory(Path.Combine(folder, "overtime")).FullName;
        string dated = (await File.ReadAllTextAsync(sample)).Replace("29985004", minute, StringComparison.Ordinal);
        await File.WriteAllTextAsync(Path.Combine(profiles, Path.GetFileName(sample)), dated);
        var http = new Script((200, Place));
        await http.Server().UseProfile(folder).EnterAsync();
        check(http.Queries[0].StartsWith("?line=a&", StringComparison.Ordinal), "it sends the place of v0.8.0");
        Directory.Delete(folder, true);
    }

    private static async Task GivesUpWhenBlind(Action<bool, string> check)
    {
        using var stop = new CancellationTokenSource();
        foreach (var (blind, call) in new (bool, Func<Server, Task<Place>>)[]
        {
            (true, s => s.EnterAsync()),
            (true, s => s.EnterWithAsync(new() { MatchName = "north" })),
            (true, s => s.CreateRoomAsync()),
            (false, s => s.EnterWithAsync(new() { OnStatus = _ => { } })),
            (false, s => s.CreateRoomAsync(null, stop.Token)),
        })
        {
            var http = new CancellableScript(InLine, Open);
            Task wait = call(http.Server());
            bool waited = !wait.IsCompleted;
            http.FifteenSeconds.SetResult();
            string? type = await TypeOf(wait.WaitAsync(TimeSpan.FromSeconds(blind ? 60 : 0.1)));
            check(waited && type == (blind ? "full" : null) && http.Sent[1].Cancel.IsCancellationRequested == blind,
                $"only a caller who can neither see the line nor cancel leaves it after 15 s (blind {blind})");
        }
    }

    private static async Task ReportsRefusals(bool queue, Action<bool, string> check)
    {
        foreach (bool placed in new[] { false, true })
        {
            var http = new CancellableScript(Enumerable.Repeat((429, "{}"), 50)
                .Prepend(!placed ? Full : queue ? Ticket : InLine)
                .Append((200, queue ? $"{{'place':{Place}}}" : Place)).ToArray());
            int reports = 0;
            await (queue
                ? http.Server().QueueAsync("q", new() { OnStatus = _ => reports++ })
                : http.Server().EnterWithAsync(new() { OnStatus = _ => reports++ }));
            double longest = http.Pauses.Max().TotalSeconds;
            check(placed ? reports == 47 && longest <= 7 : reports == 51 && longest is > 15 and <= 33,
                $"a wait reports {reports} statuses, and pauses for up to {longest} s (queue {queue}, place {placed})");
            check(http.Pauses.Skip(1).Min().TotalSeconds >= 3 && http.Sent[^1].Held == (placed ? 3 : 0),
                "it obeys Retry-After, and gives a held request more time");
        }
    }

    private static async Task EndsWithThePlayer(bool queue, Action<bool, string> check)
    {
        foreach (bool delete in new[] { false, true })
        {
            var http = new CancellableScript(queue ? Ticket : InLine, Open, (204, ""), (204, ""));
            Server server = http.Server();
            server.AccountToken = "account";
            Task wait = queue ? server.QueueAsync("q") : server.EnterAsync();
            if (delete) await server.DeleteProfileAsync();
            else server.SignOut();
            check(await TypeOf(wait.WaitAsync(TimeSpan.FromMinutes(1))) == (queue ? "ticket-expired" : "full") &&
                http.Sent[1].Cancel.IsCancellationRequested && http.Sent.All(r => r.Bearer == "account"),
                $"a wait and its request end with the player (queue {queue}, deleted {delete})");
        }
    }

    private static async Task DotNetHttpAborts(Action<bool, string> check)
    {
        using var client = new HttpClient(new HoldsPosts());
        ICancellableHttp http = new DotNetHttp(client);
        using var stop = new CancellationTokenSource();
        var (_, _, retry) = await http.SendAsync(new("GET", new("http://one"), null, ""), 0, stop.Token);
        Task held = http.SendAsync(new("POST", new("http://one"), null, ""), 3, stop.Token);
        stop.Cancel();
        check(retry.Seconds == 3 && (await Task.WhenAny(held.WaitAsync(TimeSpan.FromMinutes(1)))).IsCanceled,
            "DotNetHttp reads Retry-After, and aborts a request");
    }

    private static async Task<string?> TypeOf(Task call) =>
        ((await Task.WhenAny(call)).Exception?.InnerException as ServerException)?.Type;

    private sealed class HoldsPosts : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.Method == HttpMethod.Post) await Task.Delay(Timeout.Infinite, cancellationToken);
            return new(HttpStatusCode.ServiceUnavailable) { Headers = { { "Retry-After", "3" } } };
        }
    }

    private sealed class CancellableScript : Script, ICancellableHttp
    {
        public CancellableScript(params (int, string)[] answers) : base(answers) { }

        public List<(string Bearer, int Held, CancellationToken Cancel)> Sent { get; } = new();

        public async Task<(int Status, string Body, TimeSpan RetryAfter)> SendAsync(
            HttpHop hop, int heldSeconds, CancellationToken cancel)
        {
            Sent.Add((hop.Bearer, heldSeconds, cancel));
            var (status, body) = await SendAsync(hop.Method, hop.Url, hop.Json, hop.Bearer);
            return (status, body, TimeSpan.FromSeconds(3));
        }
    }

    private class Script : IHttp
    {
        private readonly (int Status, string Body)[] answers;

        public Script(params (int, string)[] answers) => this.answers = answers;

        public List<string> Queries { get; } = new();
        public List<TimeSpan> Pauses { get; } = new();
        public TaskCompletionSource FifteenSeconds { get; } = new(); // all other delays end at once

        public Server Server() => new("http://one", this) { GuestToken = "guest" };

        public Task DelayAsync(TimeSpan time)
        {
            if (time == TimeSpan.FromSeconds(15)) return FifteenSeconds.Task;
            Pauses.Add(time);
            return Task.CompletedTask;
        }

        public Task<(int Status, string Body)> SendAsync(string method, Uri url, string? json, string bearer)
        {
            (int status, string body) = answers[Queries.Count];
            Queries.Add(url.Query);
            return status < 0
                ? new TaskCompletionSource<(int, string)>().Task
                : Task.FromResult((status, body.Replace('\'', '"')));
        }
    }
}
