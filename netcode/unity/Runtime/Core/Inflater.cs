#nullable enable
using System;
using System.IO;
using System.IO.Compression;
using System.Text;

namespace Overtime
{
    /// <summary>Unpacks the messages of the subprotocol overtime.v1.z, which form one deflate stream.</summary>
    internal sealed class Inflater : IDisposable
    {
        private readonly MemoryStream input = new();
        private readonly Stream stream;
        private byte[] output = new byte[16 << 10];

        public Inflater(Func<Stream, Stream>? inflate = null) =>
            stream = inflate?.Invoke(input) ?? new DeflateStream(input, CompressionMode.Decompress);

        /// <summary>
        /// Whether this runtime can unpack more than one message. In the IL2CPP builds of older Unity versions, a
        /// DeflateStream ends for good once its input has run dry.
        /// </summary>
        public static bool IsSupported { get; } = Probe(null);

        /// <summary>The end of a sync flush, which the sender leaves out (RFC 7692, section 7.2.2).</summary>
        private static ReadOnlySpan<byte> Tail => new byte[] { 0, 0, 0xff, 0xff };

        /// <summary>Unpacks two messages, of which the second refers to the first.</summary>
        public static bool Probe(Func<Stream, Stream>? inflate)
        {
            byte[] first = { 1, 0xca, 0x2f, 0x4b, 0x2d, 0x2a, 0xc9, 0xcc, 0x4d, 0x05, 0x00 };
            byte[] second = { 1, 0xca, 0x87, 0xd2, 0x00, 0x00 };
            try
            {
                using var inflater = new Inflater(inflate);
                return Encoding.UTF8.GetString(inflater.Unpack(first)) == "overtime" &&
                    Encoding.UTF8.GetString(inflater.Unpack(second)) == "overtime";
            }
            catch (InvalidDataException)
            {
                return false;
            }
        }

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
