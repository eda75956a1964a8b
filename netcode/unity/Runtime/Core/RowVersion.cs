#nullable enable
using System;

namespace Overtime
{
    /// <summary>A row as it is in some scene. It is valid until the next scene is added.</summary>
    internal readonly struct RowVersion
    {
        private readonly RowVersions versions;
        private readonly int index;

        public RowVersion(RowVersions versions, int index) => (this.versions, this.index) = (versions, index);

        public bool Exists => versions.Exists[index];

        /// <summary>The values, then the displacements.</summary>
        public Span<int> Data => new(versions.Data, index * versions.Width, versions.Width);

        public string? Text(int field) => versions.Texts[(index * versions.Width) + field];
    }

    /// <summary>An array of row versions of one kind.</summary>
    internal sealed class RowVersions
    {
        public readonly int Width;
        public bool[] Exists = Array.Empty<bool>();
        public int[] Data = Array.Empty<int>();
        public string?[] Texts = Array.Empty<string>(); // parallel to Data if the kind has text fields

        private readonly int[] textFields;

        public RowVersions(Kind kind) => (Width, textFields) = (kind.Width, kind.TextFields);

        public void Resize(int size)
        {
            Array.Resize(ref Exists, size);
            Array.Resize(ref Data, size * Width);
            if (textFields.Length > 0) Array.Resize(ref Texts, size * Width);
        }

        public void Copy(int index, RowVersions from, int fromIndex)
        {
            (int at, int fromAt) = (index * Width, fromIndex * Width);
            Exists[index] = from.Exists[fromIndex];
            for (int i = 0; i < Width; i++) Data[at + i] = from.Data[fromAt + i];
            foreach (int f in textFields) Texts[at + f] = from.Texts[fromAt + f];
        }
    }
}
