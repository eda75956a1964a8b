// Plays game.ts: it visits a place, prints its hero, and walks until that has become a ghost.

using System;
using System.Threading;
using Overtime;

using var match = new Match(await new Server(args[0]).EnterAsync());
Den.State state = Den.State.Of(match);

void Await(Func<bool> condition)
{
    for (match.Poll(); !condition(); match.Poll()) Thread.Sleep(16);
}

Await(() => state.Me != null);
match.PollUntil(new Den.Calls(match).VisitAsync(new() { Place = "cellar", Preferences = "{\"volume\":3}" }));
var hero = state.Me!.AsHero!;
Await(() => hero.Visited.Count > 0);
var pet = state.Entities[hero.Pet!.Value].AsRat!;
Console.WriteLine($"{state.Me.Kind}: pet {pet.Hp}, visited {string.Join(' ', hero.Visited)}, {hero.Preferences}");

match.Controls = () => Den.Input(x: 1);
Await(() => state.Me?.AsGhost != null);
Console.WriteLine(state.Me!.Kind);
