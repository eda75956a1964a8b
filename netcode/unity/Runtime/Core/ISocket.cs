#nullable enable
using System;

namespace Overtime
{
    /// <summary>The state of an <see cref="ISocket"/>.</summary>
    public enum SocketState
    {
        /// <summary>The handshake is in progress.</summary>
        Connecting,

        /// <summary>Messages can be sent.</summary>
        Open,

        /// <summary>No further messages arrive. Those that have arrived can still be received.</summary>
        Closed,
    }

    /// <summary>
    /// A WebSocket that is polled: no method blocks, and it calls nothing back. It offers the subprotocol overtime.v1.
    /// Dispose sends what is queued and closes it.
    /// </summary>
    public interface ISocket : IDisposable
    {
        /// <summary>The current state.</summary>
        SocketState State { get; }

        /// <summary>The code of the server's close frame, or 0.</summary>
        int CloseCode { get; }

        /// <summary>The reason in the server's close frame, or why the connection has failed.</summary>
        string CloseReason { get; }

        /// <summary>Queues a copy of a binary message.</summary>
        void Send(ReadOnlySpan<byte> message);

        /// <summary>Takes the next message, which is valid until the next call.</summary>
        /// <exception cref="System.IO.InvalidDataException">The message cannot be decompressed.</exception>
        bool TryReceive(out ReadOnlySpan<byte> message);
    }
}
