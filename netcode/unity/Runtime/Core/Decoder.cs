#nullable enable
using System.Linq;

namespace Overtime
{
    /// <summary>Computes a channel's next snapshot, and view hashes; see netcode/delta/README.md.</summary>
    internal sealed class Decoder
    {
        private readonly Kind[] kinds;

        public Decoder(Kind[] kinds)
        {
            this.kinds = kinds;
            Stride = kinds.Select(k => k.Width).DefaultIfEmpty().Max();
        }

        public int Stride { get; }

        /// <summary>Fills next from a frame and its base, which lies a number of state frames back.</summary>
        /// <exception cref="System.IO.InvalidDataException">The frame is malformed.</exception>
        public void Decode(in Table frame, Snapshot basis, int frames, bool hasDisplacements, Snapshot next)
        {
            var reader = new FrameReader(frame);
            next.Count = 0;
            int done = 0; // rows of the base
            for (uint id = 0; reader.HasRows;)
            {
                id = reader.Id(id);
                int old = done;
                while (old < basis.Count && basis.Ids[old] < id) old++;
                if (old > done) Carry(basis, done, old - done, frames, next);
                bool exists = old < basis.Count && basis.Ids[old] == id, isNew = reader.IsNewRow;
                done = exists ? old + 1 : old;
                if (!isNew && !exists) throw FrameReader.Malformed("a row changes that does not exist");
                int number = isNew ? reader.Residual() : basis.Kinds[old];
                if (number < 0 || number >= kinds.Length) throw FrameReader.Malformed("a row has an unknown kind");
                Kind kind = kinds[number];
                ulong mask = reader.Mask(1 + (hasDisplacements ? kind.Width : kind.Columns.Length));
                if (mask == 0) continue; // the row is gone
                if (isNew) next.Add(id, number);
                else Carry(basis, old, 1, frames, next);
                int at = (next.Count - 1) * Stride;
                AddResiduals(ref reader, mask >> 1, kind, next.Data, at);
                if (!isNew && !hasDisplacements) DeriveDisplacements(kind, basis.Data, old * Stride, next.Data, at);
                if (next.Count > Limits.Rows) throw FrameReader.Malformed("a channel has too many rows");
            }
            Carry(basis, done, basis.Count - done, frames, next);
            if (!reader.IsUsedUp) throw FrameReader.Malformed("residuals are left over");
        }

        /// <summary>Moves the rows from an index on by their displacements.</summary>
        public void Advance(Snapshot s, int first, int frames)
        {
            int[] data = s.Data;
            for (int row = first; row < s.Count; row++)
            {
                Kind kind = kinds[s.Kinds[row]];
                int at = row * Stride, displacement = at + kind.Columns.Length;
                foreach (int f in kind.Linear)
                {
                    int step = data[displacement++];
                    if (step != 0) data[at + f] = kind.Columns[f].Reduce(unchecked(data[at + f] + (frames * step)));
                }
            }
        }

        public uint Hash(Snapshot s)
        {
            unchecked
            {
                uint sum = 0;
                int[] data = s.Data;
                for (int row = 0; row < s.Count; row++)
                {
                    uint h = Mix((s.Ids[row] * 0x9e3779b1) + s.Kinds[row]);
                    for (int i = row * Stride, end = i + kinds[s.Kinds[row]].Width; i < end; i++)
                    {
                        h = (h ^ (uint)data[i]) * 0x7feb352d;
                        h ^= h >> 15;
                    }
                    sum += Mix(h);
                }
                return sum;
            }
        }

        private static uint Mix(uint h)
        {
            h = unchecked((h ^ (h >> 16)) * 0x7feb352d);
            h = unchecked((h ^ (h >> 15)) * 0x846ca68b);
            return h ^ (h >> 16);
        }

        private void Carry(Snapshot basis, int first, int count, int frames, Snapshot next)
        {
            next.Append(basis, first, count);
            Advance(next, next.Count - count, frames);
        }

        private static void AddResiduals(ref FrameReader reader, ulong mask, Kind kind, int[] data, int at)
        {
            Field[] fields = kind.Columns;
            for (int i = 0; mask != 0; i++, mask >>= 1)
            {
                if ((mask & 1) == 0) continue;
                int sum = unchecked(data[at + i] + reader.Residual());
                data[at + i] = i < fields.Length
                    ? fields[i].Reduce(sum)
                    : fields[kind.Linear[i - fields.Length]].Difference(sum);
            }
        }

        private static void DeriveDisplacements(Kind kind, int[] before, int beforeAt, int[] data, int at)
        {
            int displacement = at + kind.Columns.Length;
            foreach (int f in kind.Linear)
            {
                Field field = kind.Columns[f];
                int step = field.Difference(unchecked(data[at + f] - before[beforeAt + f]));
                data[displacement++] = field.IsTeleport(step) ? 0 : step;
            }
        }
    }
}
