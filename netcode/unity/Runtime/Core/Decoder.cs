#nullable enable
using System;
using System.IO;
using System.Linq;

namespace Overtime
{
    /// <summary>
    /// Computes what a frame changes in a channel, and the view hash; see netcode/delta/README.md. It visits only the
    /// rows that move or that the frame mentions.
    /// </summary>
    internal sealed class Decoder
    {
        private readonly Kind[] kinds;

        public Decoder(Kind[] kinds)
        {
            this.kinds = kinds;
            Stride = kinds.Select(k => k.Width).DefaultIfEmpty().Max();
        }

        public int Stride { get; }

        /// <summary>Returns a row's share of the view hash.</summary>
        public static uint Hash(uint id, int kind, ReadOnlySpan<int> data)
        {
            unchecked
            {
                uint h = Mix((id * 0x9e3779b1) + (uint)kind);
                foreach (int value in data)
                {
                    h = (h ^ (uint)value) * 0x7feb352d;
                    h ^= h >> 15;
                }
                return Mix(h);
            }
        }

        /// <summary>Fills a delta from a frame and its base, which lies a number of state frames back.</summary>
        /// <exception cref="InvalidDataException">The frame is malformed.</exception>
        public void Decode(in Table frame, Channel basis, int frames, bool hasDisplacements, Delta delta)
        {
            var reader = new FrameReader(frame);
            var moving = basis.Moving;
            int next = 0; // of the moving rows
            delta.Count = 0;
            for (uint id = 0; reader.HasRows;)
            {
                id = reader.Id(id);
                while (next < moving.Count && moving[next].Id < id) Advance(moving[next++], frames, delta);
                ChannelRow? old;
                if (next < moving.Count && moving[next].Id == id) old = moving[next++];
                else basis.Rows.TryGetValue(id, out old);
                bool isNew = reader.IsNewRow;
                if (!isNew && old == null) throw FrameReader.Malformed("a row changes that does not exist");
                int number = isNew ? reader.Residual() : old!.Kind;
                if (number < 0 || number >= kinds.Length) throw FrameReader.Malformed("a row has an unknown kind");
                Kind kind = kinds[number];
                ulong mask = reader.Mask(1 + (hasDisplacements ? kind.Width : kind.Columns.Length));
                if (delta.Count == 2 * Limits.Rows) throw TooManyRows();
                Span<int> data = isNew || mask == 0
                    ? delta.Add(id, isNew ? number : Delta.Gone, old)
                    : Advance(old!, frames, delta);
                if (isNew) data.Clear();
                AddResiduals(ref reader, mask >> 1, kind, data);
                if (!isNew && mask != 0 && !hasDisplacements) DeriveDisplacements(kind, old!.Data, data);
            }
            while (next < moving.Count) Advance(moving[next++], frames, delta);
            if (!reader.IsUsedUp) throw FrameReader.Malformed("residuals are left over");
            Finish(basis, delta);
        }

        /// <summary>Fills a delta for a channel whose frame was left out.</summary>
        public void Predict(Channel basis, int frames, Delta delta)
        {
            delta.Count = 0;
            foreach (ChannelRow row in basis.Moving) Advance(row, frames, delta);
            Finish(basis, delta);
        }

        private static InvalidDataException TooManyRows() => FrameReader.Malformed("a channel has too many rows");

        private static uint Mix(uint h)
        {
            h = unchecked((h ^ (h >> 16)) * 0x7feb352d);
            h = unchecked((h ^ (h >> 15)) * 0x846ca68b);
            return h ^ (h >> 16);
        }

        private static void AddResiduals(ref FrameReader reader, ulong mask, Kind kind, Span<int> data)
        {
            Field[] fields = kind.Columns;
            for (int i = 0; mask != 0; i++, mask >>= 1)
            {
                if ((mask & 1) == 0) continue;
                int sum = unchecked(data[i] + reader.Residual());
                data[i] = i < fields.Length
                    ? fields[i].Reduce(sum)
                    : fields[kind.Linear[i - fields.Length]].Difference(sum);
            }
        }

        private static void DeriveDisplacements(Kind kind, int[] before, Span<int> data)
        {
            int displacement = kind.Columns.Length;
            foreach (int f in kind.Linear)
            {
                Field field = kind.Columns[f];
                int step = field.Difference(unchecked(data[f] - before[f]));
                data[displacement++] = field.IsTeleport(step) ? 0 : step;
            }
        }

        /// <summary>Appends a row, moved on by its displacements.</summary>
        private Span<int> Advance(ChannelRow row, int frames, Delta delta)
        {
            Kind kind = kinds[row.Kind];
            Span<int> data = delta.Add(row.Id, row.Kind, row);
            for (int i = kind.Width - 1; i >= 0; i--) data[i] = row.Data[i];
            int displacement = kind.Columns.Length;
            foreach (int f in kind.Linear)
            {
                int step = data[displacement++];
                if (step != 0) data[f] = kind.Columns[f].Reduce(unchecked(data[f] + (frames * step)));
            }
            return data;
        }

        /// <summary>Computes the hashes, and checks the number of rows.</summary>
        private void Finish(Channel basis, Delta delta)
        {
            (uint sum, int count) = (basis.Hash, basis.Rows.Count);
            for (int i = 0; i < delta.Count; i++)
            {
                ref Delta.Entry e = ref delta.Entries[i];
                if (e.Old != null) (sum, count) = (unchecked(sum - e.Old.Hash), count - 1);
                if (e.Kind == Delta.Gone) continue;
                e.Hash = Hash(e.Id, e.Kind, delta.Data.AsSpan(i * Stride, kinds[e.Kind].Width));
                (sum, count) = (unchecked(sum + e.Hash), count + 1);
            }
            delta.Hash = count <= Limits.Rows ? sum : throw TooManyRows();
        }
    }
}
