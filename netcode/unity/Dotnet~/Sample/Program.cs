// Plays the starter game from a console: it chases the nearest coin and prints the result.

using System;
using System.Linq;
using System.Threading;
using Overtime;

var server = new Server(args.Length > 0 ? args[0] : "http://127.0.0.1:8080") { PlayerName = "C#" };
using var match = new Match(await server.EnterWithAsync(new() { OnStatus = s => Console.WriteLine(s.Summary) }));
match.StatusChanged += status => Console.WriteLine(status);
new Mygame.Calls(match).ResultReceived += result => Console.WriteLine($"Winner: {result.Winner}");

Mygame.State state = Mygame.State.Of(match);

match.Controls = () =>
{
    if (state.Me is not { } me || state.Coins.Count == 0) return default;
    Mygame.CoinState coin = state.Coins.OrderBy(c => Math.Pow(c.X - me.X, 2) + Math.Pow(c.Y - me.Y, 2)).First();
    return Mygame.Input(x: (coin.X - me.X) / 20, y: (coin.Y - me.Y) / 20);
};

while (match.Status.Phase != Phase.Ended)
{
    match.Poll();
    Thread.Sleep(16);
}
