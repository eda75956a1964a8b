#if UNITY_WEBGL && !UNITY_EDITOR
#nullable enable
using System;
using System.Runtime.InteropServices;
using System.Text;

namespace Overtime
{
    /// <summary>The browser's WebSocket. Overtime.jslib queues what arrives, so no callback crosses into C#.</summary>
    internal sealed class BrowserSocket : ISocket
    {
        private const string Library = "__Internal";

        private readonly int handle;
        private byte[] buffer = new byte[16 << 10];

        public BrowserSocket(Uri url) => handle = OvertimeOpen(Encoding.UTF8.GetBytes(url.AbsoluteUri + "\0"));

        public SocketState State => (SocketState)OvertimeState(handle);

        public int CloseCode => OvertimeCloseCode(handle);

        public string CloseReason =>
            Encoding.UTF8.GetString(buffer, 0, OvertimeCloseReason(handle, buffer, buffer.Length));

        public void Send(ReadOnlySpan<byte> message) =>
            OvertimeSend(handle, ref MemoryMarshal.GetReference(message), message.Length);

        public bool TryReceive(out ReadOnlySpan<byte> message)
        {
            int length;
            while ((length = OvertimeReceive(handle, buffer, buffer.Length)) > buffer.Length) buffer = new byte[length];
            message = buffer.AsSpan(0, Math.Max(0, length));
            return length >= 0;
        }

        public void Dispose() => OvertimeClose(handle);

        [DllImport(Library)] private static extern int OvertimeOpen(byte[] url);
        [DllImport(Library)] private static extern int OvertimeState(int handle);
        [DllImport(Library)] private static extern int OvertimeCloseCode(int handle);
        [DllImport(Library)] private static extern int OvertimeCloseReason(int handle, [Out] byte[] buffer, int size);
        [DllImport(Library)] private static extern void OvertimeSend(int handle, ref byte message, int length);
        [DllImport(Library)] private static extern int OvertimeReceive(int handle, [Out] byte[] buffer, int size);
        [DllImport(Library)] private static extern void OvertimeClose(int handle);
    }
}
#endif
