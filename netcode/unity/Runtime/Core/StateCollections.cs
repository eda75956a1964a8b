#nullable enable
using System;
using System.Collections;
using System.Collections.Generic;
using System.Linq;

#pragma warning disable CA1710, CA1711 // "list" and "map" are the manual's terms

namespace Overtime
{
    /// <summary>A list or a map of the state.</summary>
    public abstract class StateCollection : StateNode
    {
        private protected Handlers added, removed, replaced;

        private protected StateCollection() { }

        internal void Report(StateEvents events, StateEventKind kind, StateValue key, StateValue value) =>
            events.Add(this, kind == StateEventKind.Added ? added : removed, kind, key, value, default);

        /// <summary>Reports another plain value at a key. Such values have no identity.</summary>
        internal void ReportReplaced(StateEvents events, StateValue key, StateValue value, StateValue old)
        {
            Report(events, StateEventKind.Removed, key, old);
            Report(events, StateEventKind.Added, key, value);
            events.Add(this, replaced, StateEventKind.Changed, key, value, old);
        }

        /// <summary>Reports each element as removed, because the collection leaves the state. It keeps them.</summary>
        internal abstract void ReportAllRemoved(StateEvents events);

        /// <summary>Sets the element at an index or a key, or removes it if the value is none.</summary>
        internal abstract void Set(StateValue key, StateValue value);
    }

    /// <summary>The part of <see cref="StateList{T}"/> that does not depend on the type of its elements.</summary>
    public abstract class StateList : StateCollection
    {
        internal readonly List<StateValue> Items = new();
        internal bool IsArray; // values are identified by their indexes too

        private readonly StateType element;
        private Dictionary<int, StateValue>? former; // the values that this update has overwritten or dropped
        private int formerCount = -1; // -1 if this update has not edited the list, or nobody listens

        private protected StateList(StateType element) => this.element = element;

        /// <summary>The number of elements.</summary>
        public int Count => Items.Count;

        /// <summary>Returns the elements as JSON, for debugging.</summary>
        public override string ToString() => "[" + string.Join(",", Items.Select(element.Format)) + "]";

        internal override StateValue At(int index) => Items[index];

        internal override void Set(StateValue key, StateValue value) =>
            Items[(int)key.Bits] = value.IsNone ? element.Zero() : value;

        internal override void Put(int index, StateValue value, StateEvents? events)
        {
            if (index < Items.Count && Items[index].Equals(value)) return;
            Edit(index, events);
            while (Items.Count <= index) Items.Add(element.Zero());
            Items[index] = value;
        }

        internal override void ReportAllRemoved(StateEvents events)
        {
            for (int i = Items.Count - 1; i >= 0 && !removed.IsEmpty; i--)
            {
                if (!Items[i].IsNone) Report(events, StateEventKind.Removed, new StateValue(i), Items[i]);
            }
        }

        /// <summary>Drops the plain values from an index on.</summary>
        internal void Truncate(int count, StateEvents? events)
        {
            for (int i = count; i < Items.Count; i++) Edit(i, events);
            if (count < Items.Count) Items.RemoveRange(count, Items.Count - count);
        }

        internal void ReportEdits(StateEvents events)
        {
            ListDiff diff = events.Diff;
            List<int> indexes = diff.Removed;
            bool byIndex = IsArray || (added.IsEmpty && removed.IsEmpty);
            if (!byIndex)
            {
                diff.Before.Clear();
                for (int i = 0; i < formerCount; i++) diff.Before.Add(Former(i));
                diff.Compare(Items);
            }
            else
            {
                FindEdits(diff.Removed);
                diff.Added.Clear();
                foreach (int i in diff.Removed) diff.Added.Add(i);
                for (int i = Items.Count; i < formerCount; i++) diff.Removed.Add(i);
                for (int i = formerCount; i < Items.Count; i++) diff.Added.Add(i);
            }
            for (int n = indexes.Count - 1; n >= 0; n--)
            {
                Report(events, StateEventKind.Removed, new StateValue(indexes[n]), Former(indexes[n]));
            }
            foreach (int i in diff.Added) Report(events, StateEventKind.Added, new StateValue(i), Items[i]);
            FindEdits(indexes);
            foreach (int i in indexes)
            {
                events.Add(this, replaced, StateEventKind.Changed, new StateValue(i), Items[i], Former(i));
            }
            former!.Clear();
            formerCount = -1;
        }

        private StateValue Former(int index) => former!.TryGetValue(index, out StateValue old) ? old : Items[index];

        /// <summary>Lists the indexes that have another value than before, ascending.</summary>
        private void FindEdits(List<int> indexes)
        {
            indexes.Clear();
            foreach (var old in former!)
            {
                if (old.Key < Items.Count && !old.Value.Equals(Items[old.Key])) indexes.Add(old.Key);
            }
            indexes.Sort();
        }

        private void Edit(int index, StateEvents? events)
        {
            events?.Touch(this);
            if (events == null || (added.IsEmpty && removed.IsEmpty && replaced.IsEmpty)) return;
            if (formerCount < 0) events.Edited(this);
            if (formerCount < 0) (formerCount, former) = (Items.Count, former ?? new());
            if (index < Math.Min(formerCount, Items.Count)) former!.TryAdd(index, Items[index]);
        }
    }

    /// <summary>
    /// A slice or an array of the state, in the server's order. In one update, removals are reported from the last
    /// index down, and then additions. A foreach over it allocates nothing.
    /// </summary>
    public sealed class StateList<T> : StateList, IReadOnlyList<T>
    {
        private readonly StateType<T> type;

        internal StateList(StateType<T> type) : base(type) => this.type = type;

        /// <summary>
        /// An element has entered the list, at an index. A new handler is called at once for the elements that exist.
        /// </summary>
        public event Action<T, int>? ItemAdded
        {
            add
            {
                added = added.With(value);
                for (int i = 0; i < Count; i++)
                {
                    if (!Items[i].IsNone) value?.Invoke(this[i], i);
                }
            }
            remove => added = added.Without(value);
        }

        /// <summary>An element has left the list. It is passed with its last index.</summary>
        public event Action<T, int>? ItemRemoved
        {
            add => removed = removed.With(value);
            remove => removed = removed.Without(value);
        }

        /// <summary>An index has another plain value. It passes the new one, the old one and the index.</summary>
        public event Action<T, T, int>? ItemChanged
        {
            add => replaced = replaced.With(value);
            remove => replaced = replaced.Without(value);
        }

        /// <summary>An element. A step function can set those of an array of up to four plain values.</summary>
        /// <exception cref="InvalidOperationException">Any other element is set.</exception>
        public T this[int index]
        {
            get => type.Read(Items[index]);
            set
            {
                CheckWritable();
                Items[index] = type.Write(value);
            }
        }

        /// <summary>Supports foreach.</summary>
        public Enumerator GetEnumerator() => new(this);

        IEnumerator<T> IEnumerable<T>.GetEnumerator() => Items.Select(type.Read).GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => ((IEnumerable<T>)this).GetEnumerator();

        internal override void Raise(in StateEvent e)
        {
            if (e.Kind != StateEventKind.Changed) ((Action<T, int>)e.Handler)(type.Read(e.Value), (int)e.Key.Bits);
            else ((Action<T, T, int>)e.Handler)(type.Read(e.Value), type.Read(e.Old), (int)e.Key.Bits);
        }

        /// <summary>Enumerates a list without allocating.</summary>
        public struct Enumerator
        {
            private readonly StateList<T> list;
            private int index;

            internal Enumerator(StateList<T> list) => (this.list, index) = (list, -1);

            /// <summary>The current element.</summary>
            public readonly T Current => list[index];

            /// <summary>Moves to the next element.</summary>
            public bool MoveNext() => ++index < list.Count;
        }
    }

    /// <summary>A map of the state, in no particular order. A foreach over it allocates nothing.</summary>
    public sealed class StateMap<TKey, T> : StateCollection, IReadOnlyDictionary<TKey, T>
        where TKey : notnull
    {
        private readonly Dictionary<TKey, T> items = new();
        private readonly StateType<TKey> keyType;
        private readonly StateType<T> type;

        internal StateMap(StateType<TKey> keyType, StateType<T> type) => (this.keyType, this.type) = (keyType, type);

        /// <summary>
        /// An element has entered the map, at a key. A new handler is called at once for the elements that exist.
        /// </summary>
        public event Action<T, TKey>? ItemAdded
        {
            add
            {
                added = added.With(value);
                foreach (var item in items) value?.Invoke(item.Value, item.Key);
            }
            remove => added = added.Without(value);
        }

        /// <summary>An element has left the map. It is passed with its key.</summary>
        public event Action<T, TKey>? ItemRemoved
        {
            add => removed = removed.With(value);
            remove => removed = removed.Without(value);
        }

        /// <summary>A key has another plain value: the handler gets the new one, the old one and the key.</summary>
        public event Action<T, T, TKey>? ItemChanged
        {
            add => replaced = replaced.With(value);
            remove => replaced = replaced.Without(value);
        }

        /// <inheritdoc/>
        public int Count => items.Count;

        /// <inheritdoc/>
        public IEnumerable<TKey> Keys => items.Keys;

        /// <inheritdoc/>
        public IEnumerable<T> Values => items.Values;

        /// <inheritdoc/>
        public T this[TKey key] => items[key];

        /// <inheritdoc/>
        public bool ContainsKey(TKey key) => items.ContainsKey(key);

        /// <inheritdoc/>
        public bool TryGetValue(TKey key, out T value) => items.TryGetValue(key, out value!);

        /// <summary>Supports foreach.</summary>
        public Dictionary<TKey, T>.Enumerator GetEnumerator() => items.GetEnumerator();

        /// <summary>Returns the elements as JSON, for debugging.</summary>
        public override string ToString() => "{" + string.Join(",", items.Select(item =>
            Json.Quote(item.Key as string ?? keyType.Format(keyType.Write(item.Key))) + ":" +
            type.Format(type.Write(item.Value)))) + "}";

        IEnumerator<KeyValuePair<TKey, T>> IEnumerable<KeyValuePair<TKey, T>>.GetEnumerator() => GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

        internal override StateValue At(int index) => throw new NotSupportedException();

        internal override void Put(int index, StateValue value, StateEvents? events) =>
            throw new NotSupportedException();

        internal override void ReportAllRemoved(StateEvents events)
        {
            if (removed.IsEmpty) return;
            foreach (var (key, value) in items)
            {
                Report(events, StateEventKind.Removed, keyType.Write(key), type.Write(value));
            }
        }

        internal override void Set(StateValue key, StateValue value)
        {
            if (value.IsNone) items.Remove(keyType.Read(key));
            else items[keyType.Read(key)] = type.Read(value);
        }

        internal override void Raise(in StateEvent e)
        {
            TKey key = keyType.Read(e.Key);
            if (e.Kind != StateEventKind.Changed) ((Action<T, TKey>)e.Handler)(type.Read(e.Value), key);
            else ((Action<T, T, TKey>)e.Handler)(type.Read(e.Value), type.Read(e.Old), key);
        }
    }
}
