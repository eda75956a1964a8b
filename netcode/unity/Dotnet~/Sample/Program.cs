// Plays the starter game from a console: it chases the nearest coin and prints the result.

using System;
using System.Threading;
using Overtime;

var server = new Server(args.Length > 0 ? args[0] : "http://127.0.0.1:8080") { PlayerName = "C#" };
using var match = new Match(await server.EnterAsync());
match.StatusChanged += status => Console.WriteLine(status);
match.MessageReceived += message => Console.WriteLine($"{message.Kind}: {message.Text}");

var coins = match.Rows<Mygame.CoinsRow>();
var players = match.Rows<Mygame.PlayersRow>();
players.Predict(p => p.Number == match.Player, Movement.Step);

match.Controls = () =>
{
    (double X, double Y, double Distance) way = (0, 0, double.MaxValue);
    foreach (var me in players)
    {
        if (me.Number != match.Player) continue;
        foreach (var coin in coins.Latest)
        {
            double x = coin.X - me.X, y = coin.Y - me.Y, distance = Math.Sqrt((x * x) + (y * y));
            if (distance < way.Distance) way = (x, y, distance);
        }
    }
    return Mygame.Input(way.X / 20, way.Y / 20);
};

while (match.Status.Phase != Phase.Ended)
{
    match.Poll();
    Thread.Sleep(16);
}
