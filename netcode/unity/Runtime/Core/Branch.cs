#nullable enable
using System;
using System.Collections.Generic;

namespace Overtime
{
    /// <summary>A container in one element: it turns the changes of a group of rows into those of a node.</summary>
    internal sealed class Branch
    {
        public readonly StateTable Table;
        public readonly StateCollection? Collection; // null for a pointer or a struct
        public readonly List<Element> Elements = new(), Gone = new(); // the first is sorted by order
        public readonly List<RowSet> Came = new();
        public RowGroup? Group;
        public bool IsUnsettled;
        public bool IsNew; // all rows of the group count as new

        private readonly StateNode? owner; // null for the root
        private readonly int index;
        private readonly StateNode? permanent; // a struct that always exists

        public Branch(StateTable table, StateNode[] nodes, Cell cell)
        {
            (Table, owner, index) = (table, cell.Node < 0 ? null : nodes[cell.Node], cell.Index);
            if (Container is Container.Struct or Container.Pointer)
            {
                permanent = table.Binding.Type.IsOptional ? null : cell.Read(nodes).Node;
                return;
            }
            Collection = (StateCollection)cell.Read(nodes).Node!;
            (Collection.Parent, Collection.IsLive) = (owner ?? Collection.Parent, true);
            if (Collection is StateList list) list.IsArray = Container == Container.Array;
        }

        private Container Container => Table.Binding.Layout.Container;

        private StateEvents Events => Table.Events;

        /// <summary>Takes the plain values of rows that have changed in their place.</summary>
        public void Refresh(RowSet set)
        {
            if (Table.Binding.Plain != null && set.Element != null) Replace(set.Element, set);
            if (Table.Binding.Packed == null || IsNew) return;
            if (StateTable.End(set) <= ((StateList)Collection!).Count) Unpack(set);
        }

        /// <summary>Removes all elements, because another layout takes over.</summary>
        public void Clear()
        {
            Table.Detach(this);
            IsNew = true;
            Settle();
            if (Container == Container.Array && Table.Binding.Packed == null) ((StateList)Collection!).Items.Clear();
        }

        /// <summary>Applies the rows that have come and gone, and keeps the elements that are in both.</summary>
        public void Settle()
        {
            bool isPacked = Table.Binding.Packed != null;
            if (IsNew || isPacked)
            {
                if (isPacked && !IsNew) Came.ForEach(set => set.IsTouched = true);
                Gone.Clear();
                Gone.AddRange(Elements);
                Came.Clear();
                if (Group != null) Came.AddRange(Group.Members);
            }
            Came.Sort((a, b) => a.Order.CompareTo(b.Order));
            if (isPacked) SettlePacked();
            else SettleElements();
            Gone.Clear();
            Came.Clear();
            IsNew = IsUnsettled = false;
        }

        private void SettlePacked()
        {
            var list = (StateList)Collection!;
            int length = 0, known = IsNew ? 0 : list.Count;
            foreach (RowSet set in Came)
            {
                bool isFresh = set.IsTouched || StateTable.End(set) > known;
                set.IsTouched = false;
                if (Start(set) != length) continue; // the list ends at a gap: a slow connection has left out a row
                length = StateTable.End(set);
                if (isFresh) Unpack(set);
            }
            list.Truncate(length, Events);
        }

        private int Start(RowSet set) =>
            Math.Max(0, StateTable.End(set) - 1) / Table.Binding.Packed!.Count * Table.Binding.Packed.Count;

        private void Unpack(RowSet set)
        {
            for (int start = Start(set), i = start; i < StateTable.End(set); i++)
            {
                Collection!.Put(i, Table.Read(Table.Binding.Packed![i - start], set), Events);
            }
        }

        private void SettleElements()
        {
            if (Container == Container.Array)
            {
                List<StateValue> slots = ((StateList)Collection!).Items;
                while (slots.Count < Table.Binding.Layout.Length) slots.Add(Table.Binding.Type.Zero());
                Came.RemoveAll(set => set.Identity.Key.Bits >= Table.Binding.Layout.Length);
            }
            if (Collection == null && Came.Count > 1) Came.RemoveRange(1, Came.Count - 1);
            if (Gone.Count + Came.Count == 0) return;
            if (Collection != null) Events.Touch(Collection);
            FindKept();
            Gone.Sort((a, b) => b.Order.CompareTo(a.Order));
            foreach (Element element in Gone) Remove(element);
            foreach (RowSet set in Came) Insert(set);
            if (Collection == null && permanent == null)
                owner!.Put(index, Elements.Count > 0 ? Elements[0].Value : StateValue.None, Events);
        }

        private void FindKept()
        {
            if (Gone.Count == 0) return;
            var candidates = Table.Candidates;
            foreach (Element element in Gone)
            {
                candidates.TryAdd(permanent != null ? default : element.Identity, element);
            }
            foreach (RowSet set in Came)
            {
                var identity = set.Identity;
                if (Table.Confirmed.TryGetValue(set.Key, out Element? predicted) && !candidates.ContainsKey(identity))
                    identity.Id = predicted.Identity.Id;
                if (!candidates.Remove(permanent != null ? default : identity, out Element? element)) continue;
                (set.Element, element.IsKept) = (element, true);
            }
            candidates.Clear();
        }

        private void Remove(Element element)
        {
            int at = Position(element.Order);
            Elements.RemoveAt(at);
            if (Container == Container.Slice) ((StateList)Collection!).Items.RemoveAt(at);
            if (element.IsKept) return;
            if (permanent != null)
            {
                foreach (Branch branch in element.Branches) branch.Clear();
                return;
            }
            if (Container != Container.Slice) Collection?.Set(element.Identity.Key, StateValue.None);
            Table.Drop(element);
            Collection?.Report(Events, StateEventKind.Removed, KeyOf(element, at), element.Value);
        }

        private void Insert(RowSet set)
        {
            Element element = set.Element ?? Create(set);
            Table.Fill(element, set);
            int at = Position(element.Order);
            Elements.Insert(at, element);
            if (Container == Container.Slice) ((StateList)Collection!).Items.Insert(at, element.Value);
            if (element.IsKept)
            {
                element.IsKept = false;
                if (Table.Binding.Plain != null) Replace(element, set);
                return;
            }
            if (Container != Container.Slice) Collection?.Set(element.Identity.Key, element.Value);
            Collection?.Report(Events, StateEventKind.Added, KeyOf(element, at), element.Value);
        }

        private Element Create(RowSet set)
        {
            Binding binding = Table.Binding;
            if (binding.Plain != null) return new Element { Value = Table.Read(binding.Plain, set) };
            StateNode node = permanent ?? binding.Type.Create!();
            node.Parent = Collection ?? owner;
            var element = new Element { Value = new StateValue(node), Nodes = binding.Open(node, isLive: true) };
            if (Table.Children.Length > 0) element.Branches = new Branch[Table.Children.Length];
            for (int i = 0; i < element.Branches.Length; i++)
            {
                element.Branches[i] = new Branch(Table.Children[i], element.Nodes, binding.Children[i].Cell);
            }
            return element;
        }

        private void Replace(Element element, RowSet set)
        {
            (StateValue old, StateValue value) = (element.Value, Table.Read(Table.Binding.Plain!, set));
            if (old.Equals(value)) return;
            element.Value = value;
            if (Collection == null)
            {
                owner!.Put(index, value, Events);
                return;
            }
            StateValue key = KeyOf(element, Position(element.Order));
            Collection.Set(key, value);
            Collection.ReportReplaced(Events, key, value, old);
            Events.Touch(Collection);
        }

        private StateValue KeyOf(Element element, int at) =>
            Container == Container.Slice ? new StateValue(at) : element.Identity.Key;

        /// <summary>Returns the first position whose element does not come before an order.</summary>
        private int Position(long order)
        {
            int low = 0;
            for (int high = Elements.Count; low < high;)
            {
                int middle = (low + high) / 2;
                if (Elements[middle].Order < order) low = middle + 1;
                else high = middle;
            }
            return low;
        }
    }
}
