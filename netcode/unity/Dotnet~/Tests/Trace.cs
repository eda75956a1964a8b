using System;
using System.IO;
using System.Text.Json;
using Overtime;

/// <summary>A client in virtual time that replays a file of cmd/overtime/internal/conformance/traces.</summary>
internal sealed class Trace : IDisposable
{
    private static readonly JsonSerializerOptions Format = new(JsonSerializerDefaults.Web);

    private ScriptedSocket socket = new();

    public Trace(Action<Exception>? onException = null)
    {
        var options = new MatchOptions
        {
            Now = () => Now, CreateSocket = _ => Dial(), OnException = onException,
        };
        Match = new Match(new Place("ws://127.0.0.1:1/v1/play", "token"), options) { Controls = () => default };
    }

    public Match Match { get; }

    /// <summary>The client's clock, in seconds.</summary>
    public double Now { get; set; }

    public static Step[] Read(string path) => JsonSerializer.Deserialize<Step[]>(File.ReadAllText(path), Format)!;

    /// <summary>Breaks the connection, if there is one, and polls until the client has opened the next.</summary>
    public void Reconnect(Action poll)
    {
        ScriptedSocket old = socket;
        old.State = SocketState.Closed;
        for (; socket == old; Now += 0.005) poll();
    }

    /// <summary>Lets the messages of a step arrive, for the next Poll.</summary>
    public void Deliver(Step step)
    {
        Now = Math.Max(Now, step.Time);
        foreach (byte[] message in step.Messages) socket.Incoming.Enqueue(message);
    }

    public void Dispose()
    {
        Match.Dispose();
        socket.Dispose();
    }

    /// <summary>A recording answers no probe, so a dial beside its connection is refused.</summary>
    private ScriptedSocket Dial() =>
        Match.Welcome == null || socket.State == SocketState.Closed
            ? socket = new()
            : new() { State = SocketState.Closed };

    internal sealed record Step(double Time, bool Welcome, byte[][] Messages, uint Tick, bool Held, Result[] Rows);

    internal sealed record Result(int Kind, uint Id, int Rank, JsonElement[] Values, int[] Displacements)
    {
        public (uint Id, int Rank) Key => (Id, Rank);
    }
}
