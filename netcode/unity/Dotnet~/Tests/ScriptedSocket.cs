using System;
using System.Collections.Generic;
using Overtime;

/// <summary>An open socket whose messages a test supplies.</summary>
internal sealed class ScriptedSocket : ISocket
{
    public Queue<byte[]> Incoming { get; } = new();

    public uint Acknowledged { get; private set; }

    public string Command { get; private set; } = "";

    public SocketState State { get; set; } = SocketState.Open;

    public int CloseCode => 0;

    public string CloseReason => "";

    public void Send(ReadOnlySpan<byte> message)
    {
        Table table = Table.Root(message);
        Acknowledged = Math.Max(Acknowledged, table.U32(2));
        if (table.Has(4)) Command = table.Text(4);
    }

    public bool TryReceive(out ReadOnlySpan<byte> message)
    {
        bool any = Incoming.TryDequeue(out byte[]? next);
        message = next;
        return any;
    }

    public void Dispose() { }
}
