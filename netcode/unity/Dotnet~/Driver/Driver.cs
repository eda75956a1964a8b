// The driver with which "overtime conformance" tests the C# client; see netcode/conformance/README.md.

using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Threading;
using Overtime;

var output = TextWriter.Synchronized(
    new StreamWriter(Console.OpenStandardOutput(), new UTF8Encoding(false)) { AutoFlush = true });
var task = Json.ParseObject(Environment.GetEnvironmentVariable("CONFORMANCE_TASK") ?? "");
string Task(string name) => task.GetValueOrDefault(name) as string ?? "";
void Emit(string name, string fields) => output.WriteLine($"{{\"event\":\"{name}\",{fields}}}");

Emit("ready", "\"features\":[\"interpolation\",\"prediction\",\"row-events\",\"state\",\"large-states\"," +
    "\"versions\",\"tree\",\"typed-rows\",\"redundancy\",\"transfers\",\"clock\",\"rejoin\",\"shots\",\"lost\"," +
    "\"line\",\"pending\",\"fallback\",\"unicode\",\"last-commands\",\"refusals\",\"rename\"," +
    "\"large-payloads\"]");

var options = new MatchOptions();
if (Task("ca") != "")
{
    byte[] trusted = new X509Certificate2(Task("ca")).RawData;
    options.CreateSocket = url => new DotNetSocket(url, o => o.RemoteCertificateValidationCallback =
        (_, certificate, _, _) => certificate?.GetRawCertData().SequenceEqual(trusted) == true);
}
uint version = Convert.ToUInt32(task.GetValueOrDefault("client_version"), CultureInfo.InvariantCulture);
int unused = (int)new JsonObject(task).Number("unused");
Server? server = Task("server") != "" ? new(Task("server")) { ClientVersion = version } : null;
using var cancel = new CancellationTokenSource();
var asked = new EnterOptions { Game = "drill", MatchName = Task("match_name"), OnStatus = ShowWait };
foreach (string game in new JsonObject(task).Texts("rejoin")) asked.Rejoin.Add(game);
if (server != null) server.GuestToken = Task("guest");
if (Task("folder") != "") server!.UseProfile(Task("folder"));

void ShowWait(QueueStatus status)
{
    Emit("waiting", $"\"value\":{status.Position ?? 0}");
    if (status.Position == 99) cancel.Cancel();
}

Place place;
try
{
    for (int i = 0; i < unused; i++) await server!.EnterAsync();
    if (server == null) place = new Place(Task("url"), Task("token"));
    else if (Task("match_id") != "") place = await server.JoinAsync(Task("match_id"), ShowWait);
    else if (Task("queue") != "") place = await server.QueueAsync(Task("queue"), new() { OnStatus = ShowWait });
    else if (Task("match_name") != "" || Task("feature") is "line" or "pending")
        place = await server.EnterWithAsync(asked, cancel.Token);
    else place = await server.EnterAsync();
}
catch (OperationCanceledException)
{
    Emit("cancelled", "\"text\":\"\"");
    return;
}
catch (ServerException e)
{
    Emit("status", $"\"phase\":\"ended\",\"text\":{Json.Quote(e.Message)},\"outdated\":{Json.Format(e.IsOutdated)}");
    return;
}
using var match = new Match(place, options);
if (version != 0) match.ClientVersion = version;

string ListRows(Func<Rows, RowList.Enumerator> select)
{
    var list = new List<string>();
    foreach (Kind kind in match.Welcome?.Kinds ?? Array.Empty<Kind>())
    {
        for (var rows = select(match.Rows(kind.Name)); rows.MoveNext();)
        {
            Row row = rows.Current;
            var values = kind.Fields.Select((field, i) =>
                field.IsText ? Json.Quote(row.Text(i)) : row[i].ToString("R", CultureInfo.InvariantCulture));
            list.Add($"{{\"id\":{row.Id},\"kind\":{Json.Quote(kind.Name)},\"values\":[{string.Join(",", values)}]}}");
        }
    }
    return $"\"rows\":[{string.Join(",", list)}]";
}

string Newest() => ListRows(rows => rows.Latest.GetEnumerator());

match.Controls = () => new Controls(16384, -32767, 1, -2, buttons: 0x8001);
match.Welcomed += welcome => Emit("welcome",
    $"\"player\":{welcome.Player},\"game_version\":{welcome.GameVersion},\"match_id\":{Json.Quote(welcome.MatchId)}");
match.Ticked += tick => Emit("frame", $"\"tick\":{tick},{Newest()}");
match.StatusChanged += s => Emit("status",
    $"\"phase\":\"{s.Phase.ToString().ToLowerInvariant()}\",\"code\":{s.Code},\"text\":{Json.Quote(s.Text)}," +
    $"\"outdated\":{Json.Format(s.IsOutdated)}");
match.RosterChanged += members => Emit("roster", "\"members\":[" + string.Join(",", members.Select(m =>
    $"{{\"number\":{m.Number},\"name\":{Json.Quote(m.Name)},\"team\":{m.Team}," +
    $"\"online\":{(m.IsOnline ? "true" : "false")}}}")) + "]");
match.MessageReceived += message =>
{
    string rows = Task("feature") == "state" ? "," + Newest() : "";
    Emit("message", $"\"kind\":{(int)message.Kind},\"text\":{Json.Quote(message.Text)}{rows}");
    if (message.Text.StartsWith("command ", StringComparison.Ordinal)) match.Command(message.Text["command ".Length..]);
    else if (message.Text == "leave") match.Leave();
    else if (message.Text.StartsWith("rename ", StringComparison.Ordinal))
    {
        server!.PlayerName = message.Text["rename ".Length..];
        _ = server.EnterAsync();
    }
};

async System.Threading.Tasks.Task Tell(System.Threading.Tasks.Task call)
{
    await System.Threading.Tasks.Task.WhenAny(call);
    Emit("answered", $"\"text\":{Json.Quote(call.Exception?.InnerException?.Message ?? "")}");
}

if (unused > 0) match.Welcomed += _ => server!.EnterAsync();
if (Task("feature") == "fallback")
{
    match.Welcomed += async welcome =>
    {
        await Tell(server!.ReportAsync(welcome.MatchId, 1, "cheating"));
        await Tell(server.GetReplayLinkAsync(welcome.MatchId));
    };
}

Rows runners = match.Rows("runner");
match.Moved += to => Emit("moved", $"\"match_id\":{Json.Quote(to.MatchId)},\"game\":{Json.Quote(to.Game)}," +
    $"\"rows\":[{(runners.Latest.Count > 0 ? "{}" : "")}]");
if (Task("feature") is "row-events" or "transfers")
{
    runners.Added += row => Emit("added", $"\"id\":{row.Id}");
    runners.Changed += row => Emit("changed", $"\"id\":{row.Id}");
    runners.Removed += row => Emit("removed", $"\"id\":{row.Id}");
}
if (Task("feature") is "prediction" or "clock")
{
    runners.Predict(row => row["number"] == match.Player, (row, _, controls) =>
    {
        row["x"] += controls.Axis0 * 60 / 32767;
        if (match.StepTime != 0) Emit("step", $"\"value\":{(long)row["x"]},\"time\":{match.StepTime}");
    });
}
if (Task("feature") == "state")
{
    match.StatusChanged += _ => Emit("state", Newest());
    match.Rows("ledger").Changed += _ => Emit("state", Newest());
    match.Rows("bag").Added += _ => Emit("state", Newest());
}

short aim = 0;
if (Task("feature") == "shots")
{
    ushort trigger = 0;
    match.MessageReceived += _ => trigger = 1;
    match.Controls = () =>
    {
        var controls = new Controls(aim, buttons: trigger);
        if (trigger != 0) Emit("shot", $"\"value\":{aim}");
        trigger = 0;
        return controls;
    };
}

var tavern = new TavernDriver(match, Task("feature"), Emit);
if (Task("feature") == "unicode") tavern.Say(match, (List<object?>)task["texts"]!);

for (int frame = 0; match.Status.Phase != Phase.Ended; frame++)
{
    match.Poll();
    tavern.Draw();
    if (Task("feature") is "interpolation" or "prediction" or "row-events" or "clock")
        Emit("draw", ListRows(rows => rows.GetEnumerator()));
    if (Task("feature") == "clock") Emit("time", $"\"time\":{match.ServerTime}");
    if (Task("feature") == "state" && frame % 3 == 0) Emit("state", Newest());
    if (Task("feature") == "shots")
    {
        foreach (Row row in runners) aim = (short)(Math.Round(row["x"]) % 30000);
    }
    Thread.Sleep((int)(1000 / (task.GetValueOrDefault("fps") as double? ?? 60)));
}
Thread.Sleep(Task("feature") == "last-commands" ? 10_000 : 500); // the socket sends its last messages in the background
