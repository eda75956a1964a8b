#nullable enable
using System;
using System.IO;
using System.IO.Compression;

namespace Overtime
{
    /// <summary>Unpacks the messages of the subprotocol overtime.v1.z, which form one deflate stream.</summary>
    internal sealed class Inflater : IDisposable
    {
        private readonly MemoryStream input = new();
        private readonly DeflateStream stream;
        private byte[] output = new byte[16 << 10];

        public Inflater() => stream = new DeflateStream(input, CompressionMode.Decompress);

        /// <summary>The end of a sync flush, which the sender leaves out (RFC 7692, section 7.2.2).</summary>
        private static ReadOnlySpan<byte> Tail => new byte[] { 0, 0, 0xff, 0xff };

        /// <summary>Returns the content of a message. It is valid until the next call.</summary>
        public ReadOnlySpan<byte> Unpack(ReadOnlySpan<byte> message)
        {
            if (message.IsEmpty || message[0] > 1) throw new InvalidDataException("the compression mark is invalid");
            if (message[0] == 0) return message[1..];
            input.SetLength(0);
            input.Write(message[1..]);
            input.Write(Tail);
            input.Position = 0;
            int length = 0;
            for (int n; (n = Read(length)) > 0;)
            {
                length += n;
                if (length > Limits.ServerMessage) throw new InvalidDataException("a message is too large");
                if (length == output.Length) Array.Resize(ref output, 2 * length);
            }
            return output.AsSpan(0, length);
        }

        public void Dispose()
        {
            stream.Dispose();
            input.Dispose();
        }

        private int Read(int at)
        {
            try
            {
                return stream.Read(output, at, output.Length - at);
            }
            catch (IOException e) // as Mono reports corrupt data
            {
                throw new InvalidDataException(e.Message, e);
            }
        }
    }
}
