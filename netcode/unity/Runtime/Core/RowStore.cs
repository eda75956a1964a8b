#nullable enable
using System;
using System.Collections.Generic;

namespace Overtime
{
    /// <summary>
    /// The rows of one kind in all scenes of the history: their newest versions, and an undo log with the version
    /// before each change. Whatever is derived from rows follows <see cref="Changes"/>, and gets the old and new values
    /// from <see cref="At"/>.
    /// <para>
    /// A row keeps its slot until no scene has it, also across keyframes and when it moves to another channel. Its key
    /// is its id and a rank, which tells apart the rows of different channels that have the same id.
    /// </para>
    /// </summary>
    internal sealed class RowStore
    {
        private const int RankBits = 4, SlotBits = 27;
        private const int InitialSlots = 4, InitialLog = 2 * History.Size;

        private readonly Texts texts;
        private readonly Dictionary<long, int> slotByKey = new();
        private readonly Stack<int> free = new();
        private readonly List<int> expired = new(); // slots that Collect looks at
        private readonly RowVersions newest, undo;  // by slot; parallel to log
        private readonly long[] starts = new long[History.Size]; // by scene: the position of its first change
        private Entry[] slots = Array.Empty<Entry>();
        private Change[] log = Array.Empty<Change>(); // a ring of the positions from tail to head
        private long tail, head, scene;

        public RowStore(Kind kind, Texts texts)
        {
            (Kind, this.texts, newest, undo) = (kind, texts, new RowVersions(kind), new RowVersions(kind));
            Overrides = new Overrides(kind);
        }

        public Kind Kind { get; }

        /// <summary>A row keeps its slot while it is overridden, even if no scene has it.</summary>
        public Overrides Overrides { get; }

        /// <summary>The number of slots, used or not.</summary>
        public int Capacity => slots.Length;

        public static uint IdOf(long key) => (uint)(key >> RankBits);

        public static bool IsDuplicate(long key) => (key & ((1 << RankBits) - 1)) != 0;

        /// <summary>Packs a key and its slot into a number that sorts as the key does.</summary>
        public static long Handle(long key, int slot) => (key << SlotBits) + slot;

        public static int SlotOf(long handle) => (int)(handle & ((1 << SlotBits) - 1));

        public long Key(int slot) => slots[slot].Key;

        public RowVersion Newest(int slot) => new(newest, slot);

        /// <summary>A row in a scene that is kept, or in the one before the oldest.</summary>
        public RowVersion At(int slot, long number)
        {
            int found = -1;
            for (long at = slots[slot].LastChange; at >= tail && log[Index(at)].Scene > number;)
            {
                found = Index(at);
                at = log[found].Previous;
            }
            return found < 0 ? new(newest, slot) : new(undo, found);
        }

        /// <summary>
        /// The slots of the rows that the kept scenes from first to last have added, changed or removed, each once per
        /// scene. A row with a displacement counts as changed.
        /// </summary>
        public ChangedSlots Changes(long first, long last) =>
            new(log, starts[first % History.Size], last == scene ? head : starts[(last + 1) % History.Size]);

        /// <summary>Returns the slot of the newest scene's first row, or -1. It looks at every slot.</summary>
        public int First()
        {
            int first = -1;
            for (int slot = 0; slot < slots.Length; slot++)
            {
                if (newest.Exists[slot] && (first < 0 || Key(slot) < Key(first))) first = slot;
            }
            return first;
        }

        /// <summary>Starts a scene, and forgets the changes before the oldest.</summary>
        public void Begin(long number, long oldest)
        {
            (scene, starts[number % History.Size]) = (number, head);
            for (long end = starts[oldest % History.Size]; tail < end; tail++)
            {
                int slot = log[Index(tail)].Slot;
                if (!newest.Exists[slot] && slots[slot].LastChange == tail) Expire(slot);
            }
        }

        /// <inheritdoc cref="History.Collect"/>
        public void Collect()
        {
            Overrides.Settle();
            if (expired.Count == 0) return;
            foreach (int slot in expired)
            {
                slots[slot].IsExpired = false;
                if (newest.Exists[slot] || slots[slot].LastChange >= tail) continue; // the id is in use again
                if (Overrides[slot] != OverrideMode.Interpolated) continue;
                slotByKey.Remove(Key(slot));
                free.Push(slot);
            }
            expired.Clear();
        }

        /// <summary>Returns the slot of the first row with an id, or -1.</summary>
        public int Find(uint id) => slotByKey.TryGetValue((long)id << RankBits, out int slot) ? slot : -1;

        /// <summary>Ends the override of a row, if it has one.</summary>
        public void Release(int slot)
        {
            if (slot < 0 || Overrides[slot] == OverrideMode.Interpolated) return;
            Overrides.Set(slot, OverrideMode.Interpolated);
            Expire(slot);
        }

        /// <summary>Returns the slot for a row, which must be put or overridden next.</summary>
        public int Open(uint id, int rank)
        {
            long key = ((long)id << RankBits) + rank;
            if (slotByKey.TryGetValue(key, out int slot)) return slot;
            if (free.Count == 0) AddSlots();
            slot = slotByKey[key] = free.Pop();
            slots[slot] = new Entry { Key = key, LastChange = -1 };
            return slot;
        }

        /// <summary>Stores a row in its slot.</summary>
        public void Put(ChannelRow row)
        {
            int slot = row.Slot;
            Span<int> data = Newest(slot).Data;
            bool existed = newest.Exists[slot];
            if (existed && !row.IsMoving && data.SequenceEqual(row.Data.AsSpan(0, data.Length))) return;
            Log(slot);
            foreach (int f in Kind.TextFields)
            {
                if (existed && data[f] == row.Data[f]) continue;
                if (existed) texts.Count(data[f], -1);
                texts.Count(row.Data[f], 1);
                newest.Texts[(slot * data.Length) + f] = texts[row.Data[f]];
            }
            for (int i = 0; i < data.Length; i++) data[i] = row.Data[i];
            newest.Exists[slot] = true;
        }

        /// <summary>Removes a row from the newest scene. Returns false if it is not there.</summary>
        public bool Remove(uint id, int rank)
        {
            if (rank >> RankBits != 0 || !slotByKey.TryGetValue(((long)id << RankBits) + rank, out int slot) ||
                !newest.Exists[slot]) return false;
            Log(slot);
            foreach (int f in Kind.TextFields) texts.Count(Newest(slot).Data[f], -1);
            newest.Exists[slot] = false;
            return true;
        }

        /// <summary>Looks up the texts of all rows again.</summary>
        public void ResolveTexts()
        {
            foreach (int f in Kind.TextFields)
            {
                for (int slot = 0, at = f; slot < slots.Length; slot++, at += Kind.Width)
                {
                    if (!newest.Exists[slot] || newest.Texts[at] == texts[newest.Data[at]]) continue;
                    Log(slot);
                    newest.Texts[at] = texts[newest.Data[at]];
                }
            }
        }

        private void Expire(int slot)
        {
            if (!slots[slot].IsExpired) expired.Add(slot);
            slots[slot].IsExpired = true;
        }

        private int Index(long position) => (int)(position & (log.Length - 1));

        /// <summary>Saves a row's version before its first change in this scene.</summary>
        private void Log(int slot)
        {
            long last = slots[slot].LastChange;
            if (last >= starts[scene % History.Size]) return;
            if (head - tail == log.Length) GrowLog();
            log[Index(head)] = new Change { Slot = slot, Scene = scene, Previous = last };
            undo.Copy(Index(head), newest, slot);
            slots[slot].LastChange = head++;
        }

        private void GrowLog()
        {
            int size = log.Length;
            Array.Resize(ref log, Math.Max(InitialLog, 2 * size));
            undo.Resize(log.Length);
            for (long at = tail; at < head; at++)
            {
                int from = (int)(at & (size - 1));
                log[Index(at)] = log[from];
                undo.Copy(Index(at), undo, from);
            }
        }

        private void AddSlots()
        {
            int size = slots.Length;
            Array.Resize(ref slots, Math.Max(InitialSlots, 2 * size));
            newest.Resize(slots.Length);
            for (int slot = slots.Length - 1; slot >= size; slot--)
            {
                slots[slot].LastChange = -1;
                free.Push(slot);
            }
        }

        /// <summary>Enumerates a part of the log.</summary>
        public struct ChangedSlots
        {
            private readonly Change[] log;
            private readonly long end;
            private long at;

            internal ChangedSlots(Change[] log, long start, long end) =>
                (this.log, at, this.end) = (log, start - 1, end);

            public readonly int Current => log[at & (log.Length - 1)].Slot;

            public bool MoveNext() => ++at < end;

            public readonly ChangedSlots GetEnumerator() => this;
        }

        internal struct Change
        {
            public long Scene;
            public long Previous; // the position of the same row's change before this one, or -1
            public int Slot;
        }

        private struct Entry
        {
            public long Key;
            public long LastChange; // a position in the log, or -1
            public bool IsExpired;
        }
    }
}
