using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using Overtime;
using Fields = System.Collections.Generic.Dictionary<int, object>;

/// <summary>A client in virtual time, and its server. The game has the kinds bag and chest.</summary>
internal sealed class ScriptedMatch : IDisposable
{
    public const int Running = 1, BetweenRounds = 2, Hz = 30;

    private static readonly Kind[] Kinds = new[]
    {
        ("bag", "n"), ("chest", "n"), ("overtime.match", "state"), ("overtime.ack", "command"),
    }.Select(k => new Kind(k.Item1, new[] { new Field(k.Item2, 8, 0, 0) })).ToArray();

    private readonly string game;
    private ScriptedSocket socket = new();
    private uint tick = 100;

    public ScriptedMatch(Action<MatchOptions>? configure = null, string game = "")
    {
        this.game = game;
        var options = new MatchOptions { Now = () => tick / (double)Hz, CreateSocket = _ => socket = new() };
        configure?.Invoke(options);
        Match = new Match(new Place("ws://127.0.0.1:1/v1/play", "token"), options);
        Calls = new RawCalls(Match);
        Match.Poll();
        Welcome(0);
    }

    public Match Match { get; }

    public RawCalls Calls { get; }

    /// <summary>The number that the next welcome gives the player.</summary>
    public uint Player { get; set; } = 1;

    /// <summary>Bytes that the client has allocated while it processed the server's messages.</summary>
    public long Allocated { get; set; }

    /// <summary>The last reliable message that the client has acknowledged.</summary>
    public uint Acknowledged => socket.Acknowledged;

    /// <summary>The id of the last call that the client has sent.</summary>
    public string LastCall => socket.Command.Split('#', ' ')[1];

    /// <summary>Breaks the connection, and lets the client in again after some seconds.</summary>
    public void Reconnect(uint seconds, uint command)
    {
        socket.State = SocketState.Closed;
        Match.Poll();
        tick += seconds * Hz;
        Match.Poll();
        Welcome(command);
    }

    /// <summary>Sends keyframes, in which the only item is in the bag or in the chest.</summary>
    public void Play(int ticks, int state = Running, int command = 0, bool inBag = true)
    {
        for (int i = 0; i < ticks; i++)
        {
            var rows = new[] { (Kind: inBag ? 0 : 1, Value: 1), (Kind: 2, Value: state), (Kind: 3, Value: command) };
            uint hash = 0, id = 0;
            foreach (var (kind, value) in rows) hash += Overtime.Decoder.Hash(++id, kind, new[] { value });
            Send(new()
            {
                [Slot.Tick] = ++tick, [Slot.Hash] = hash, [Slot.Head] = (tick ^ hash) & 0xffff, [Slot.Keyframe] = 1u,
                [Slot.Rows] = rows.SelectMany(_ => new byte[] { 1, 0b11 }).ToArray(), // the next id; new, with a value
                [Slot.Small] = rows.SelectMany(r => new[] { (byte)r.Kind, (byte)r.Value }).ToArray(),
            });
        }
    }

    public void Say(uint number, string text) =>
        Send(new() { [Slot.Messages] = new Fields[] { new() { [0] = number, [2] = text } } });

    public void Dispose()
    {
        Match.Dispose();
        socket.Dispose();
    }

    private void Welcome(uint command)
    {
        Fields[] kinds = Kinds.Select(k => new Fields
        {
            [0] = k.Name, [1] = new Fields[] { new() { [0] = k.Fields[0].Name, [1] = 8u } },
        }).ToArray();
        Fields welcome = new() { [0] = "m", [1] = Player, [8] = (uint)Hz, [9] = 1u, [11] = kinds, [16] = command };
        welcome[10] = game;
        Send(new() { [Slot.Welcome] = welcome });
    }

    private void Send(Fields message)
    {
        var bytes = new List<byte>(new byte[4]);
        Write(bytes, 0, message);
        socket.Incoming.Enqueue(bytes.ToArray());
        long before = GC.GetAllocatedBytesForCurrentThread();
        Match.Poll();
        Allocated += GC.GetAllocatedBytesForCurrentThread() - before;
    }

    /// <summary>Appends a FlatBuffers table, vector or string, and points the offset at a position to it.</summary>
    private static void Write(List<byte> bytes, int pointer, object value)
    {
        void Append(int number, int size) => bytes.AddRange(BitConverter.GetBytes(number)[..size]);

        int vtable = bytes.Count;
        if (value is Fields table)
        {
            List<int> ids = table.Keys.ToList();
            Append(6 + (2 * ids.Max()), 2);
            Append(4 + (4 * ids.Count), 2);
            for (int id = 0; id <= ids.Max(); id++) Append(ids.Contains(id) ? 4 + (4 * ids.IndexOf(id)) : 0, 2);
        }
        int start = bytes.Count;
        for (int i = 0; i < 4; i++) bytes[pointer + i] = (byte)((start - pointer) >> (8 * i));
        if (value is string text) value = Encoding.UTF8.GetBytes(text);
        if (value is byte[] data)
        {
            Append(data.Length, 4);
            bytes.AddRange(data);
            return;
        }
        object[] items = value is Fields fields ? fields.Values.ToArray() : (Fields[])value;
        Append(value is Fields ? start - vtable : items.Length, 4);
        foreach (object item in items) Append(item is uint number ? unchecked((int)number) : 0, 4);
        for (int i = 0; i < items.Length; i++)
        {
            if (items[i] is not uint) Write(bytes, start + 4 + (4 * i), items[i]);
        }
    }

    internal sealed class RawCalls : GameCalls
    {
        public RawCalls(Match match) : base(match) { }

        public Task<double> BuyAsync(JsonValue argument = default) => Send("buy", argument, json => json.Number);
    }
}
