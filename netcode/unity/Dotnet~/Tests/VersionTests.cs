using System;
using System.IO;
using System.Threading.Tasks;
using Overtime;

/// <summary>What a build with the types of several games states, and which changes it accepts.</summary>
internal static class VersionTests
{
    private const string Contracts = "netcode/conformance/testdata/contracts.json";

    public static async Task Run(Action<bool, string> check)
    {
        foreach (JsonValue c in JsonValue.Parse(File.ReadAllText(Contracts)).ToList(c => c))
        {
            string path = c["path"].Text;
            string? misfit = Contract.Misfit(
                new[] { (path, c["built"].Text) }, c["served"].ToDictionary(t => t.Text), path.Split('.', '[')[0]);
            check(misfit == null == c["fits"].IsTrue, $"{c["built"]} and {c["served"]}: {misfit ?? "fit"}");
        }

        static (int, string) Place(string game) =>
            (200, $"{{\"url\":\"ws://one/v1/play\",\"token\":\"t\",\"game\":\"{game}\"}}");
        var http = new ScriptedHttp(Place(Mygame.GameName), Place(Tavern.GameName));
        var server = new Server("http://one", http) { GuestToken = "guest" };
        using var first = new Match(await server.EnterAsync(Mygame.GameName));
        check(http.Query == "?line=new&pending=true&client_version=1" && first.ClientVersion == 1,
            "a named game is told its own version");
        using var second = new Match(await server.JoinCodeAsync("ABCD"));
        check(http.Query == "?client_version=3" && second.ClientVersion == 3, "so is a game that a code leads to");
        using var third = new Match(new Place("ws://one/v1/play", "t"));
        uint lowest = third.ClientVersion;
        Tavern.State.Of(third);
        check(lowest <= 1 && third.ClientVersion == 3, "an unknown game is told the lowest version in use");
    }
}
