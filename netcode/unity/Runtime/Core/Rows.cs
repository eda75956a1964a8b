#nullable enable
using System;
using System.Collections.Generic;
using System.Linq;

namespace Overtime
{
    /// <summary>
    /// The rows of one kind. Enumerate it to draw them: linear fields are interpolated, slightly behind the newest
    /// state. For each id the events are Added, any number of Changed, and Removed, also across a failover, and the
    /// enumeration has a row only between Added and Removed.
    /// </summary>
    public sealed class Rows
    {
        private readonly Match match;
        private readonly string[]? fieldNames;
        private readonly GameTypes? types; // that the field names are from
        private readonly HashSet<string> smoothed = new();
        private readonly List<long> changed = new(); // handles of the rows whose Added or Changed is due
        private readonly List<long> gone = new();    // handles of known rows that have left the newest state
        private RowStore? store; // null if the match has no such kind
        private RowList latest = null!;
        private Interpolator screen = null!;
        private bool[] known = null!; // by slot: the row is between Added and Removed
        private Action<Row>? added;
        private RowPredictor? predictor;
        private bool isMisfitReported;
        private bool hasOverrides; // it has taken those that the store had before
        private bool updated;
        private bool drawn; // the game has asked for the rows on screen

        internal Rows(Match match, string kind, string[]? fieldNames, GameTypes? types)
        {
            (this.match, KindName, this.fieldNames, this.types) = (match, kind, fieldNames, types);
            Bind();
        }

        /// <summary>
        /// A row has appeared. A new handler is called at once for the rows that were added before it subscribed.
        /// </summary>
        public event Action<Row>? Added
        {
            add
            {
                added += value;
                Replay(value);
            }
            remove => added -= value;
        }

        /// <summary>The server has changed a row. It is passed as it is in the newest state.</summary>
        public event Action<Row>? Changed;

        /// <summary>
        /// A row has left the newest state and, if the game enumerates this kind, the screen. It is passed with its
        /// last values.
        /// </summary>
        public event Action<Row>? Removed;

        /// <summary>The name of the kind.</summary>
        public string KindName { get; }

        /// <summary>
        /// The rows of the newest state, neither interpolated nor predicted. In every event, all kinds are of the same
        /// tick. For a message, reply or result, that is its own tick or a later one.
        /// </summary>
        public RowList Latest => latest;

        /// <summary>The number of rows on screen.</summary>
        public int Count => OnScreen.Count;

        internal GameTypes? Types => types;

        internal bool IsTyped => fieldNames != null;

        /// <summary>Whether a tree of the state owns this list.</summary>
        internal bool IsOfTree { get; private set; }

        internal bool HasStepFunction => predictor != null && store != null;

        internal RowStore? Store => store;

        internal RowList OnScreen
        {
            get
            {
                if (!drawn) screen.Start(latest, known);
                drawn = true;
                return screen.Rows;
            }
        }

        /// <summary>A row on screen by its position; they ascend by id.</summary>
        public Row this[int index] => OnScreen[index];

        /// <summary>Enumerates the rows on screen.</summary>
        public RowList.Enumerator GetEnumerator() => OnScreen.GetEnumerator();

        /// <summary>Also interpolates a field that is not linear, such as an angle.</summary>
        public void Smooth(string field)
        {
            if (smoothed.Add(field)) screen.Smooth(smoothed);
        }

        /// <summary>
        /// Returns the id by which the server knows a row, for a command. It differs only for a row that prediction has
        /// created and the server has confirmed, which keeps its provisional id until it is removed.
        /// </summary>
        public uint ServerId(uint id)
        {
            if (latest.Aliases == null) return id;
            foreach (var (slot, alias) in latest.Aliases)
            {
                if (alias == id) return RowStore.IdOf(store!.Key(slot));
            }
            return id;
        }

        /// <summary>Predicts the player's own row with a step function, in place of the game's module.</summary>
        /// <param name="isMine">Recognizes that row.</param>
        /// <param name="step">The game logic's movement for one tick; check it with <see cref="StepVectors"/>.</param>
        public void Predict(Func<Row, bool> isMine, StepFunction step) =>
            predictor = new RowPredictor(match, isMine, step);

        /// <summary>Drops the step function, for example before the scene that owns its functions ends.</summary>
        public void StopPredicting() => predictor = null;

        /// <summary>Hands the list to a tree, and returns the newest rows or those on screen.</summary>
        internal RowList Follow(bool isLatest)
        {
            RowList list = isLatest ? latest : OnScreen;
            IsOfTree = true;
            list.Follow();
            return list;
        }

        /// <summary>Returns the rows on screen, of which the caller overwrites one until the next Show.</summary>
        internal RowList Overwrite(int slot)
        {
            screen.Invalidate(slot);
            screen.Rows.Touch(slot);
            return screen.Rows;
        }

        /// <summary>Starts over after a welcome with other field tables.</summary>
        internal void Rebind()
        {
            RowList old = latest;
            int[] slots = KnownSlots();
            Bind();
            foreach (int slot in slots) Raise(Removed, old, slot);
        }

        /// <summary>Calls a handler for the rows that are between Added and Removed.</summary>
        internal void Replay(Action<Row>? handler)
        {
            foreach (int slot in KnownSlots()) Raise(handler, latest, slot);
        }

        /// <summary>Takes in the changes of the newest state, without calling the game.</summary>
        internal void Take()
        {
            updated = false;
            if (store == null) return;
            long scene = match.History!.Newest.Number;
            Reserve();
            for (int i = 0; latest.IsEdited && i < latest.Count; i++)
            {
                int slot = latest.SlotAt(i);
                latest.Load(slot, store.Key(slot), store.At(slot, scene - 1));
            }
            latest.IsEdited = false;
            foreach (int slot in store.Changes(scene, scene)) Take(slot);
            latest.Commit();
        }

        /// <summary>Raises the events of the newest state, unless that has been done.</summary>
        internal void Update()
        {
            if (updated || store == null) return;
            updated = true;
            changed.Sort();
            predictor?.Reconcile(store, latest, changed);
            for (int i = 0; i < changed.Count; i++)
            {
                int slot = RowStore.SlotOf(changed[i]);
                if (!latest.Has(slot) || (i > 0 && changed[i] == changed[i - 1])) continue;
                bool isNew = !known[slot];
                known[slot] = true;
                if (isNew && drawn) screen.Invalidate(slot);
                Raise(isNew ? added : Changed, latest, slot);
            }
            changed.Clear();
            if (!drawn) Sweep();
        }

        /// <summary>Has a new row of the server continue one that prediction has created.</summary>
        internal void Confirm(uint provisional, uint id)
        {
            if (store == null || IsOfTree) return;
            (int from, int to) = (store.Find(provisional), store.Open(id, 0));
            Reserve();
            if (from < 0 || !known[from] || known[to]) return;
            (known[from], known[to]) = (false, true);
            screen.Rows.Aliases = latest.Aliases ??= new Dictionary<int, uint>();
            latest.Aliases[to] = provisional;
            screen.Invalidate(to);
        }

        /// <summary>Raises Added for the rows that prediction has created in this frame.</summary>
        internal void AddPredicted()
        {
            if (!drawn || store == null || IsOfTree) return;
            Reserve();
            for (int slot = 0; !hasOverrides && slot < store.Capacity; slot++) AddPredicted(slot);
            hasOverrides = true;
            foreach (int slot in store.Overrides.Changed) AddPredicted(slot);
        }

        /// <summary>Computes the rows on screen.</summary>
        internal void Show()
        {
            if (!drawn || store == null) return;
            Reserve();
            screen.Show(match.History!, store, known, match.DrawnTick, match.Welcome!);
            if (predictor?.Show(screen.Rows) is >= 0 and int slot) screen.Invalidate(slot);
        }

        /// <summary>Removes the rows that are neither in the newest state nor on screen.</summary>
        internal void Sweep()
        {
            ReportMisfit(store == null ? null : latest.Map?.Misfit); // a value was beyond the range of its type
            if (gone.Count == 0) return;
            gone.Sort();
            int kept = 0;
            for (int i = 0; i < gone.Count; i++)
            {
                int slot = RowStore.SlotOf(gone[i]);
                if (!known[slot] || latest.Has(slot) || (kept > 0 && gone[kept - 1] == gone[i])) continue;
                known[slot] = screen.Rows.Has(slot);
                if (known[slot]) gone[kept++] = gone[i];
                else Remove(slot);
            }
            gone.RemoveRange(kept, gone.Count - kept);
        }

        private void AddPredicted(int slot)
        {
            if (store!.Overrides[slot] != OverrideMode.Shown || latest.Has(slot)) return;
            latest.LoadOverride(slot, store); // for its events
            if (known[slot]) return;
            known[slot] = true;
            gone.Add(RowStore.Handle(store.Key(slot), slot)); // so it lasts while it is on screen
            screen.Invalidate(slot);
            Raise(added, latest, slot);
        }

        private void Remove(int slot)
        {
            Raise(Removed, latest, slot);
            latest.Aliases?.Remove(slot);
        }

        private int[] KnownSlots() =>
            Enumerable.Range(0, known.Length).Where(slot => known[slot]).OrderBy(slot => latest.Keys[slot]).ToArray();

        private void Raise(Action<Row>? handler, RowList list, int slot)
        {
            if (!RowStore.IsDuplicate(list.Keys[slot])) match.Callbacks.Raise(handler, list.At(slot));
        }

        private void Take(int slot)
        {
            RowVersion row = store!.Newest(slot);
            long key = store.Key(slot);
            if (!row.Exists)
            {
                latest.Include(slot, false);
                if (known[slot]) gone.Add(RowStore.Handle(key, slot));
            }
            else if (latest.Load(slot, key, row) || !known[slot])
            {
                changed.Add(RowStore.Handle(key, slot));
            }
        }

        private void Reserve()
        {
            latest.Reserve(store!.Capacity);
            if (known.Length < store.Capacity) Array.Resize(ref known, store.Capacity);
        }

        private void Bind()
        {
            Welcome? welcome = match.IsAway(types) ? null : match.Welcome;
            int index = welcome == null ? -1
                : fieldNames == null ? welcome.IndexOf(KindName) : FieldMap.FindKind(welcome, KindName, fieldNames);
            store = index < 0 ? null : match.History!.Stores[index];
            Kind kind = store?.Kind ?? new Kind(KindName, Array.Empty<Field>());
            FieldMap? map = fieldNames == null ? null : new FieldMap(kind, fieldNames);
            (latest, known, isMisfitReported) = (new RowList(kind, map), Array.Empty<bool>(), false);
            screen = new Interpolator(new RowList(kind, map));
            screen.Smooth(smoothed);
            changed.Clear();
            gone.Clear();
            if (welcome == null) return;
            string? misfit = store == null ? $"the game has no kind {KindName}"
                : map == null ? null : map.Misfit ?? FieldMap.CheckWidth(kind, fieldNames!);
            if (store == null && types == null)
                misfit += ", only " + string.Join(", ", welcome.Kinds.Select(k => k.Name));
            // After a transfer, a kind that is missing may be that of another game.
            if (store != null || !match.WasMoved || types != null) ReportMisfit(misfit);
            if (misfit != null && types?.Game == welcome.Game) store = null;
            if (store == null) return;
            Reserve();
            for (int slot = 0; slot < store.Capacity; slot++) Take(slot);
            latest.Commit();
        }

        private void ReportMisfit(string? reason)
        {
            if (reason == null || isMisfitReported) return;
            isMisfitReported = true;
            match.Misfit(types, reason);
        }
    }
}
