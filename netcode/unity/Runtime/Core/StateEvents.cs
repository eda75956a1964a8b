#nullable enable
using System;
using System.Collections.Generic;

namespace Overtime
{
    internal enum StateEventKind { Added, Removed, Changed }

    internal readonly struct StateEvent
    {
        public readonly StateNode Node;
        public readonly Delegate Handler;
        public readonly StateEventKind Kind;
        public readonly StateValue Key, Value, Old;

        public StateEvent(
            StateNode node, Delegate handler, StateEventKind kind, StateValue key, StateValue value, StateValue old) =>
            (Node, Handler, Kind, Key, Value, Old) = (node, handler, kind, key, value, old);
    }

    /// <summary>
    /// The events of one update of a tree. They wait until the tree is complete, and go to the handlers that existed
    /// before: a later one has been given the new state by its replay.
    /// </summary>
    internal sealed class StateEvents
    {
        private readonly List<StateEvent> queue = new();
        private readonly List<Action> last = new(); // handlers without arguments
        private readonly List<StateList> edited = new();
        private long stamp = 1;

        public ListDiff Diff { get; } = new();

        public void Add(
            StateNode node, Handlers handlers, StateEventKind kind, StateValue key, StateValue value, StateValue old)
        {
            foreach (Delegate handler in handlers.Each) queue.Add(new StateEvent(node, handler, kind, key, value, old));
        }

        /// <summary>Notes a change in a node, and so in all around it.</summary>
        public void Touch(StateNode? node)
        {
            for (; node != null && node.Stamp != stamp; node = node.Parent)
            {
                node.Stamp = stamp;
                foreach (Delegate handler in node.OnChanged.Each) last.Add((Action)handler);
            }
        }

        public void Remove(StateNode node)
        {
            if (node.IsRemoved) return;
            (node as StateCollection)?.ReportAllRemoved(this);
            foreach (Delegate handler in node.OnRemoved.Each) last.Add((Action)handler);
            node.IsRemoved = true;
        }

        /// <summary>Has a list of plain values compared with its former content at the end of the update.</summary>
        public void Edited(StateList list) => edited.Add(list);

        public void EndUpdate()
        {
            foreach (StateList list in edited) list.ReportEdits(this);
            edited.Clear();
            stamp++;
        }

        public void Raise(Callbacks callbacks)
        {
            for (int i = 0; i < queue.Count; i++) callbacks.Call(e => e.Node.Raise(e), queue[i]);
            queue.Clear();
            for (int i = 0; i < last.Count; i++) callbacks.Call(handler => handler(), last[i]);
            last.Clear();
        }
    }

    /// <summary>Compares two versions of a list of plain values. It reuses its buffers.</summary>
    internal sealed class ListDiff
    {
        private const int MaxEdits = 512; // time and memory grow with the square

        private readonly List<int> reach = new(); // how far into Before one gets with d edits of which r are removals

        /// <summary>The older version, which the caller fills.</summary>
        public List<StateValue> Before { get; } = new();

        /// <summary>The indexes of the values that have left Before, ascending.</summary>
        public List<int> Removed { get; } = new();

        /// <summary>The indexes of the values that have entered the newer version, ascending.</summary>
        public List<int> Added { get; } = new();

        /// <summary>
        /// Finds the fewest edits, or some edits if that takes very many. Of equally few it prefers those that only
        /// append, so that a log with repeated lines reports its newest ones.
        /// </summary>
        public void Compare(List<StateValue> after)
        {
            Removed.Clear();
            Added.Clear();
            int kept = 0;
            for (int i = 0; i < Before.Count; i++)
            {
                if (kept < after.Count && Before[i].Equals(after[kept])) kept++;
                else Removed.Add(i);
            }
            for (int i = kept; i < after.Count; i++) Added.Add(i);
            Shorten(after, Math.Min(Removed.Count + Added.Count - 1, MaxEdits));
        }

        private int Reach(int d, int r) => reach[(d * (d + 1) / 2) + r];

        private bool EndsWithAddition(int d, int r) => r == 0 || (r < d && Reach(d - 1, r - 1) < Reach(d - 1, r));

        /// <summary>Myers' algorithm, up to a number of edits.</summary>
        private void Shorten(List<StateValue> after, int limit)
        {
            reach.Clear();
            for (int d = 0; d <= limit; d++)
            {
                for (int r = 0; r <= d; r++)
                {
                    int x = d == 0 ? 0 : EndsWithAddition(d, r) ? Reach(d - 1, r) : Reach(d - 1, r - 1) + 1;
                    int y = x + d - (2 * r);
                    for (; x < Before.Count && y < after.Count && Before[x].Equals(after[y]); y++) x++;
                    reach.Add(x);
                    if (x < Before.Count || y < after.Count) continue;
                    Trace(d, r);
                    return;
                }
            }
        }

        private void Trace(int d, int r)
        {
            Removed.Clear();
            Added.Clear();
            for (; d > 0; d--)
            {
                if (EndsWithAddition(d, r)) Added.Add(Reach(d - 1, r) + d - 1 - (2 * r));
                else Removed.Add(Reach(d - 1, --r));
            }
            Removed.Reverse();
            Added.Reverse();
        }
    }
}
