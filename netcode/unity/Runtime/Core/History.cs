#nullable enable
using System;

namespace Overtime
{
    /// <summary>The complete state of one tick. Scenes are numbered consecutively, whatever their ticks.</summary>
    internal readonly struct Scene
    {
        public readonly long Number;
        public readonly uint Tick;

        public Scene(long number, uint tick) => (Number, Tick) = (number, tick);
    }

    /// <summary>The last scenes, with the rows of all channels merged by kind, and their texts resolved.</summary>
    internal sealed class History
    {
        public const int Size = 32; // more than the longest delay of the timeline

        private readonly uint[] ticks = new uint[Size];
        private long newest;

        public History(Kind[] kinds) => Stores = Array.ConvertAll(kinds, kind => new RowStore(kind, Texts));

        public Texts Texts { get; } = new();

        /// <summary>By kind.</summary>
        public RowStore[] Stores { get; }

        /// <summary>The newest scene. Before the first frame it has the tick 0 and no rows.</summary>
        public Scene Newest => At(newest);

        /// <summary>The number of the oldest scene that is kept.</summary>
        public long Oldest { get; private set; }

        /// <summary>Adds a scene with the rows that have been touched since the last.</summary>
        public void Push(State state)
        {
            if (newest == 0 || state.Tick <= Newest.Tick) Oldest = newest + 1; // the match went back in time
            Begin(state.Tick);
            foreach (ChannelRow row in state.Touched)
            {
                if (row.Slot >= 0 && !row.IsGone) Stores[row.Kind].Put(row);
                else Regroup(state, row.Id, row.Kind);
            }
            state.Settle();
            for (int i = 0; Texts.AreStale && i < Stores.Length; i++) Stores[i].ResolveTexts();
            Texts.AreStale = false;
        }

        /// <summary>Repeats the newest state at a later tick, so that the next change takes one frame.</summary>
        public void Hold(uint tick) => Begin(tick);

        /// <summary>Frees the slots of rows that no scene has. Call it when every list is up to date.</summary>
        public void Collect()
        {
            foreach (RowStore store in Stores) store.Collect();
        }

        /// <summary>The last scene at or before a tick, or else the oldest; and the one after it, if any.</summary>
        public (Scene From, Scene? To) Around(double tick)
        {
            long number = newest;
            while (number > Oldest && ticks[number % Size] > tick) number--;
            return (At(number), number < newest ? At(number + 1) : null);
        }

        private Scene At(long number) => new(number, ticks[number % Size]);

        private void Begin(uint tick)
        {
            ticks[++newest % Size] = tick;
            Oldest = Math.Max(Oldest, newest - Size + 1);
            foreach (RowStore store in Stores) store.Begin(newest, Oldest);
        }

        /// <summary>Assigns slots to all rows with an id and a kind, after one of them has come or gone.</summary>
        private void Regroup(State state, uint id, int kind)
        {
            RowStore store = Stores[kind];
            int rank = 0;
            foreach (Channel channel in state.Channels)
            {
                if (!channel.Rows.TryGetValue(id, out ChannelRow? row) || row.Kind != kind) continue;
                row.Slot = store.Open(id, rank++);
                store.Put(row);
            }
            while (store.Remove(id, rank)) rank++;
        }
    }
}
