#nullable enable
using System;
using System.Runtime.InteropServices;
using System.Text;

namespace Overtime
{
    /// <summary>Reads an answer of the prediction module, which is valid until the next request.</summary>
    internal ref struct ModuleAnswer
    {
        private ReadOnlySpan<int> rest;

        public ModuleAnswer(ReadOnlySpan<int> words) => rest = words;

        public ReadOnlySpan<int> Words(int count)
        {
            ReadOnlySpan<int> words = rest[..count];
            rest = rest[count..];
            return words;
        }

        public int Int() => Words(1)[0];

        public uint Id() => unchecked((uint)Int());

        public double Double() => BitConverter.Int64BitsToDouble(Id() | ((long)Int() << 32));

        public string Text()
        {
            int length = Int();
            return Encoding.UTF8.GetString(MemoryMarshal.AsBytes(Words((length + 3) / 4))[..length]);
        }
    }
}
