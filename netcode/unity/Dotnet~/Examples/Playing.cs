// Input, commands, messages and worlds, as the manual shows them.

#nullable enable
using System;
using System.Numerics;
using System.Threading.Tasks;
using Overtime;

public static class Playing
{
    public static void Steer(Match match, Func<Vector2> readStick)
    {
        match.Controls = () =>
        {
            Vector2 stick = readStick();
            return Mygame.Input(x: stick.X, y: stick.Y);
        };
    }

    public static async Task<(Match, Sketch.Calls)> EnterSketchAsync(string url)
    {
        var server = new Server(url); // in Unity: new Server(url, new UnityHttp())
        Place place = await server.EnterAsync(Sketch.GameName);
        var match = new Match(place); // in Unity: gameObject.Connect(place)
        var calls = new Sketch.Calls(match); // before the first Poll, so that it misses no message
        return (match, calls);
    }

    public static async Task GuessAsync(Sketch.Calls calls, string text)
    {
        try
        {
            bool correct = await calls.GuessAsync(new Sketch.Guess { Text = text });
            Console.WriteLine(correct ? "Correct!" : "Try again.");
        }
        catch (CommandException e)
        {
            Console.WriteLine($"{e.Failure}: {e.Message}"); // Refused: you cannot guess now
        }
    }

    public static void Listen(Match match, Sketch.Calls calls)
    {
        calls.SolvedReceived += solved => Console.WriteLine($"{solved.Name} guessed {solved.Word}");
        calls.ResultReceived += result => Console.WriteLine(result.Winner == match.Player ? "You win!" : "You lose.");
    }

    public static async Task<Match> EnterIslandAsync(Server server)
    {
        Place place = await server.EnterAsync("island", "north"); // throws a ServerException if it is refused
        var match = new Match(place); // poll it in every frame; in Unity: gameObject.Connect(place)
        match.Moved += next => Console.WriteLine($"Sailing to another {next.Game}");
        return match;
    }
}
