// Plays the physics template for netcode/web/browser/contact-engines.ts, and prints its reports.

using System;
using System.Diagnostics;
using System.Linq;
using System.Text.Json;
using System.Threading;
using Overtime;

using var match = new Match(await new Server(args[0]).EnterAsync());
var (state, latest, clock) = (Mygame.State.Of(match), Mygame.State.Latest(match), Stopwatch.StartNew());
Controls input = default;
match.Controls = () => input;
for (uint tick = 0; match.Status.Phase != Phase.Ended; tick = match.Tick)
{
    const double Frame = 1000 / 60.0;
    Thread.Sleep((int)Math.Ceiling(Frame - (clock.Elapsed.TotalMilliseconds % Frame)));
    double at = clock.Elapsed.TotalMilliseconds;
    match.Poll();
    double cost = clock.Elapsed.TotalMilliseconds - at;
    if (state.Me is not { } me || !match.Prediction.IsActive) continue;
    if (Random.Shared.Next(15) == 0) input = Mygame.Input(Key(me.X, 24), Key(me.Y, 36), true);
    Console.WriteLine(JsonSerializer.Serialize(new
    {
        at, cost, player = match.Player, tick = match.Tick, pitch = Pitch(state),
        latest = tick == match.Tick ? null : Pitch(latest),
        corrections = match.Prediction.GetCorrections()
            .Select(c => new { list = c.List, others = c.IsOfOthers, total = c.Total }),
    }));
}

static int Key(double at, double size) => Math.Sign((Random.Shared.NextDouble() * size) - at);

static object Pitch(Mygame.State s) => new
{
    ball = new { x = s.Ball.X, y = s.Ball.Y, vx = s.Ball.Vx, vy = s.Ball.Vy },
    players = s.Players.Select(p => new { number = p.Number, x = p.X, y = p.Y }),
};
