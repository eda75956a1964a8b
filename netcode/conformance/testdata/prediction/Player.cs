// Plays game.go as the operator's messages say. It prints events as text, and what it would draw as JSON.
// After the address, "watch ID" makes it a spectator, and "tag" plays that game on rows.

using System;
using System.Linq;
using System.Text.Json;
using System.Threading;
using Overtime;

const uint Provisional = 1u << 31;
var server = new Server(args[0]);
using var match = new Match(await (args switch
{
    [_, "watch", var id] => server.WatchAsync(id),
    [_, "tag"] => server.EnterAsync("tag"),
    _ => server.EnterAsync("gallery", "hall"),
}));
if (args is [_, "tag"])
{
    PlayTag();
    return;
}
var (state, latest, calls) = (Gallery.State.Of(match), Gallery.State.Latest(match), new Gallery.Calls(match));
Rows rows = match.Rows("state/shots[]");
(bool runs, string press) = (false, "");
int sincePress = 0;

match.Controls = () =>
{
    (string p, press) = (press, "");
    sincePress = p == "" ? sincePress + 1 : 0;
    return Gallery.Input(runs, p == "fire", p == "dud", p == "slip", p == "trap", p == "win", pace: new(0, -1));
};
match.MessageReceived += message =>
{
    if (message.Kind != MessageKind.Operator) return;
    press = message.Text;
    if (press is "run" or "stop") runs = press == "run";
    if (press is "on" or "off") match.Prediction.Enabled = press == "on";
    if (press == "step") state.Predict((me, _, _) => me.X -= 100);
    if (press == "module") state.StopPredicting();
    if (press == "travel") _ = calls.TravelAsync();
};
calls.FiredReceived += async fired =>
{
    if (fired.Player != match.Player) return;
    Console.WriteLine($"message: {(HasShot() ? "late" : "early")}");
    Console.WriteLine($"message: {(await calls.Confirmed ? "confirmed" : "withdrawn")}");
};
state.Shots.ItemAdded += (shot, _) =>
{
    if (shot.Owner != match.Player) return;
    Console.WriteLine($"shot: added {Origin(shot.Id)}");
    shot.Removed += () => Console.WriteLine($"shot: removed {Origin(shot.Id)}{(HasShot() ? " early" : "")}");
    shot.Sparks.ItemAdded += (_, _) => Console.WriteLine("spark: added");
    shot.Sparks.ItemRemoved += (_, _) => Console.WriteLine("spark: removed");
};
rows.Added += row => PrintRow("added", row);
rows.Removed += row => PrintRow("removed", row);

for (; match.Status.Phase != Phase.Ended; Thread.Sleep(33))
{
    match.Poll();
    bool watches = match.Welcome is { IsSpectator: true };
    if ((watches ? state.Players.FirstOrDefault() : state.Me) is not { } me) continue;
    if ((watches ? latest.Players.FirstOrDefault() : latest.Me) is not { } newest) continue;
    Console.WriteLine(JsonSerializer.Serialize(new
    {
        active = match.Prediction.IsActive,
        lead = me.X - newest.X,
        x = newest.X,
        sincePress,
        drawn = me.X,
        hasShot = state.Shots.Any(shot => shot.Owner == match.Player),
        reports = newest.Reports,
        ticks = new[] { match.PredictedTick - match.Tick, match.DrawnTick - match.Tick },
        drones = state.Drones.Zip(latest.Drones, (a, b) => a.Age - b.Age),
        buoys = state.Buoys.Zip(latest.Buoys, (a, b) => a.X - b.X),
        title = me.Title,
        shots = state.Shots.Count + rows.Count,
        corrections = match.Prediction.GetCorrections().Where(c => c.List == "players").Sum(c => c.Total),
        match = match.Welcome!.MatchId,
        version = match.Welcome.GameVersion,
        url = match.Place.Url,
    }));
}
Console.WriteLine(match.Status);

// Runs to and fro.
void PlayTag()
{
    Rows runners = match.Rows("player");
    int way = 1;
    match.Controls = () => Controls.Stick(way, 0);
    for (; match.Status.Phase != Phase.Ended; Thread.Sleep(33))
    {
        match.Poll();
        double drawn = -1, x = -1;
        foreach (Row row in runners) drawn = row["number"] == match.Player ? row["x"] : drawn;
        foreach (Row row in runners.Latest) x = row["number"] == match.Player ? row["x"] : x;
        if (drawn < 0 || x < 0) continue;
        way = x < 100 ? 1 : x > 700 ? -1 : way;
        Console.WriteLine(JsonSerializer.Serialize(new { active = match.Prediction.IsActive, lead = drawn - x, x }));
    }
}

bool HasShot() => latest.Shots.Any(shot => shot.Owner == match.Player);

static string Origin(uint id) => id >= Provisional ? "provisional" : "real";

void PrintRow(string what, Row row)
{
    if (row["owner"] != match.Player) return;
    Console.WriteLine($"row: {what} {Origin(row.Id)} {Origin(rows.ServerId(row.Id))}");
}
