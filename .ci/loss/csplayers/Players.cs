// Plays the seats of run.json that are for the C# client, and writes what each screen had to csharp.json.

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Threading;
using Overtime;

JsonNode run = JsonNode.Parse(File.ReadAllText("run.json"))!;
double from = (double)run["from"]!, length = (double)run["to"]! - from;
double Now() => (DateTime.UtcNow - DateTime.UnixEpoch).TotalMilliseconds - from;
short Axis(double phase) => (short)(32767 * Math.Sin(Math.Floor(Now() / 400) + phase));

var players = run["seats"]!.AsArray().Where(seat => (string)seat!["client"]! == "csharp").Select(seat =>
{
    string url = ((string)seat!["url"]!).Replace("127.0.0.1", (string)seat["host"]!);
    var match = new Match(new Place(url, (string)seat["token"]!)) { Controls = () => new Controls(Axis(0), Axis(2)) };
    match.Prediction.Enabled = false;
    var counts = new Dictionary<string, int> { ["frames"] = 0, ["reconnects"] = 0 };
    match.Ticked += _ => counts["frames"] += Now() >= 0 ? 1 : 0;
    match.Welcomed += _ => counts["reconnects"] += Now() >= 0 ? 1 : 0;
    return (Match: match, Result: new { path = (int)seat["path"]!, last = counts, screens = new List<double[]>() });
}).ToList();

for (; Now() < length; Thread.Sleep(16))
{
    foreach (var (match, result) in players)
    {
        match.Poll();
        if (Now() >= 0) result.screens.Add(new[] { Now(), match.Tick, match.DrawnTick });
    }
}
File.WriteAllText("csharp.json", JsonSerializer.Serialize(players.Select(p => p.Result)));
