#nullable enable
using System;
using System.Buffers;
using System.Collections.Concurrent;
using System.IO;
using System.Net.WebSockets;
using System.Threading;
using System.Threading.Tasks;

namespace Overtime
{
    /// <summary>
    /// The socket for every platform but the web, on <see cref="ClientWebSocket"/>. Two background tasks move bytes
    /// between it and queues; they never run the game's code.
    /// </summary>
    public sealed class DotNetSocket : ISocket
    {
        private const string Plain = "overtime.v1", Compressed = "overtime.v1.z";
        private const int MaxQueuedBytes = 16 << 20; // beyond it, reading waits and sending drops the connection
        private const int MaxPacked = Limits.ServerMessage + (64 << 10); // with the overhead of compression
        private const int CloseTimeoutMs = 2000, FullQueueWaitMs = 10;

        private readonly ConcurrentQueue<ArraySegment<byte>> incoming = new(), outgoing = new();
        private readonly SemaphoreSlim wakeSender = new(0);
        private readonly CancellationTokenSource abort = new();
        private readonly Inflater inflater = new();
        private volatile SocketState state;
        private volatile bool disposed;
        private int incomingBytes, outgoingBytes;
        private bool compressed;
        private byte[]? lent; // holds the message that TryReceive returned last

        /// <summary>Starts to connect.</summary>
        /// <param name="url">A ws or wss address.</param>
        /// <param name="configure">Changes options, such as the proxy or the validation of certificates.</param>
        public DotNetSocket(Uri url, Action<ClientWebSocketOptions>? configure = null) =>
            Task.Run(() => RunAsync(url, configure));

        /// <inheritdoc/>
        public SocketState State => state;

        /// <inheritdoc/>
        public int CloseCode { get; private set; }

        /// <inheritdoc/>
        public string CloseReason { get; private set; } = "";

        /// <inheritdoc/>
        public void Send(ReadOnlySpan<byte> message)
        {
            if (state != SocketState.Open || disposed) return;
            if (Interlocked.Add(ref outgoingBytes, message.Length) > MaxQueuedBytes) abort.Cancel();
            outgoing.Enqueue(Copy(message));
            wakeSender.Release();
        }

        /// <inheritdoc/>
        public bool TryReceive(out ReadOnlySpan<byte> message)
        {
            if (lent != null) ArrayPool<byte>.Shared.Return(lent);
            lent = null;
            message = default;
            if (disposed || !incoming.TryDequeue(out var next)) return false;
            lent = next.Array;
            Interlocked.Add(ref incomingBytes, -next.Count);
            message = compressed ? inflater.Unpack(next) : next;
            return true;
        }

        /// <inheritdoc/>
        public void Dispose()
        {
            if (disposed) return;
            disposed = true;
            inflater.Dispose();
            abort.CancelAfter(state == SocketState.Open ? CloseTimeoutMs : 0);
            wakeSender.Release();
        }

        private static ArraySegment<byte> Copy(ReadOnlySpan<byte> message)
        {
            byte[] copy = ArrayPool<byte>.Shared.Rent(message.Length);
            message.CopyTo(copy);
            return new ArraySegment<byte>(copy, 0, message.Length);
        }

        private async Task RunAsync(Uri url, Action<ClientWebSocketOptions>? configure)
        {
            try
            {
                using var socket = new ClientWebSocket();
                if (Inflater.IsSupported) socket.Options.AddSubProtocol(Compressed);
                socket.Options.AddSubProtocol(Plain);
                socket.Options.KeepAliveInterval = TimeSpan.Zero; // the client sends its own pings
                configure?.Invoke(socket.Options);
                await socket.ConnectAsync(url, abort.Token).ConfigureAwait(false);
                using var registration = abort.Token.Register(socket.Abort); // cheaper than a token for each operation
                compressed = socket.SubProtocol == Compressed;
                state = SocketState.Open;
                Task sending = SendAsync(socket);
                try
                {
                    await ReceiveAsync(socket).ConfigureAwait(false);
                }
                finally
                {
                    abort.CancelAfter(CloseTimeoutMs);
                    wakeSender.Release();
                }
                await sending.ConfigureAwait(false);
            }
            catch (Exception e) when (state != SocketState.Closed)
            {
                if (state == SocketState.Connecting) CloseReason = $"{url.Authority}: {e.GetBaseException().Message}";
                state = SocketState.Closed;
            }
        }

        private async Task ReceiveAsync(ClientWebSocket socket)
        {
            byte[] buffer = new byte[16 << 10];
            for (int length = 0; ;)
            {
                var part = await socket.ReceiveAsync(buffer.AsMemory(length), default).ConfigureAwait(false);
                if (part.MessageType == WebSocketMessageType.Close) break;
                length += part.Count;
                if (length > MaxPacked) throw new IOException("a message is too large");
                if (length == buffer.Length) Array.Resize(ref buffer, 2 * length);
                if (!part.EndOfMessage) continue;
                if (!disposed)
                {
                    Interlocked.Add(ref incomingBytes, length);
                    incoming.Enqueue(Copy(buffer.AsSpan(0, length)));
                }
                length = 0;
                while (Volatile.Read(ref incomingBytes) > MaxQueuedBytes && !disposed)
                    await Task.Delay(FullQueueWaitMs, abort.Token).ConfigureAwait(false);
            }
            CloseCode = socket.CloseStatus is null or WebSocketCloseStatus.Empty ? 0 : (int)socket.CloseStatus;
            CloseReason = socket.CloseStatusDescription ?? "";
            state = SocketState.Closed;
        }

        private async Task SendAsync(ClientWebSocket socket)
        {
            try
            {
                while (true)
                {
                    await wakeSender.WaitAsync().ConfigureAwait(false);
                    if (!outgoing.TryDequeue(out var next)) break; // woken without a message: the connection ends
                    await socket.SendAsync(next.AsMemory(), WebSocketMessageType.Binary, true, default)
                        .ConfigureAwait(false);
                    Interlocked.Add(ref outgoingBytes, -next.Count);
                    ArrayPool<byte>.Shared.Return(next.Array!);
                }
                await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, "", default).ConfigureAwait(false);
            }
            catch (Exception e) when (e is WebSocketException or IOException or OperationCanceledException
                or InvalidOperationException)
            {
                // The receiving task reports the broken connection, after what has arrived before.
            }
        }
    }
}
