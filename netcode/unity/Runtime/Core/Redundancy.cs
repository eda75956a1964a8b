#nullable enable
using System;
using System.Collections.Generic;
using System.IO;

namespace Overtime
{
    /// <summary>
    /// The redundant connections of one main connection. A lost TCP packet holds up all that follows it, so while a
    /// connection stalls now and then, three more bring copies of its messages and take copies of its samples, in turn.
    /// The main connection still carries everything: they may fail at any time. Times are in seconds.
    /// </summary>
    internal sealed class Redundancy
    {
        private const int Connections = 3;

        private readonly Func<ISocket>? createSocket;
        private readonly List<Extra> extras = new();
        private Writer? writer;
        private int turn;

        /// <param name="createSocket">Connects to the main connection's address; null if none may be opened.</param>
        public Redundancy(Func<ISocket>? createSocket) => this.createSocket = createSocket;

        public LossPolicy Policy { get; } = new();

        public Reorder Order { get; } = new();

        /// <summary>How many of the connections have brought copies.</summary>
        public int Working { get; private set; }

        /// <summary>Opens or closes the connections as the policy says, and reads what they have brought.</summary>
        /// <param name="now">The current time.</param>
        /// <param name="token">The newest resume token.</param>
        public void Poll(double now, string token)
        {
            if (createSocket == null || !Policy.IsWanted(now))
            {
                Close();
                return;
            }
            writer ??= new Writer();
            while (extras.Count < Connections) extras.Add(new Extra(createSocket()));
            bool failed = false;
            foreach (Extra extra in extras) failed |= !Read(extra, token);
            if (!failed) return;
            Policy.BackOff(now);
            Close();
        }

        /// <summary>Sends, on the connection whose turn it is, the samples that it lacks and the newest tick.</summary>
        public void SendCopy(List<Sample> unanswered, uint ackTick)
        {
            if (Working == 0) return;
            do turn = (turn + 1) % Connections;
            while (!extras[turn].Carries);
            Extra extra = extras[turn];
            int first = 0;
            while (first < unanswered.Count && unanswered[first].Number <= extra.LastSample) first++;
            int count = Math.Min(unanswered.Count - first, Limits.Samples);
            if (count > 0) extra.LastSample = unanswered[first + count - 1].Number;
            extra.Socket.Send(writer!.Samples(unanswered, first, count, ackTick, 0));
        }

        public void Close()
        {
            foreach (Extra extra in extras) extra.Socket.Dispose();
            extras.Clear();
            Working = 0;
        }

        /// <summary>Returns false if the connection has failed.</summary>
        private bool Read(Extra extra, string token)
        {
            SocketState state = extra.Socket.State;
            if (state == SocketState.Open && !extra.Greeted)
            {
                extra.Socket.Send(writer!.RedundantHello(token));
                extra.Greeted = true;
            }
            try
            {
                while (extra.Socket.TryReceive(out var bytes))
                {
                    Table message = Table.Root(bytes);
                    if (!message.Has(Slot.Copies)) continue; // a move or a bye, which the close follows
                    if (!extra.Carries) (extra.Carries, Working) = (true, Working + 1);
                    Order.Copied(message.U32(Slot.FirstCopy), message.Vector(Slot.Copies));
                }
            }
            catch (InvalidDataException)
            {
                return false;
            }
            return state != SocketState.Closed;
        }

        private sealed class Extra
        {
            public readonly ISocket Socket;
            public bool Greeted, Carries;
            public uint LastSample; // the last that was sent on it

            public Extra(ISocket socket) => Socket = socket;
        }
    }
}
