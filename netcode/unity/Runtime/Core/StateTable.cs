#nullable enable
using System;
using System.Collections.Generic;
using System.Linq;

namespace Overtime
{
    /// <summary>The rows with one key, one for each part, and their place in the tree.</summary>
    internal sealed class RowSet
    {
        public readonly long Key; // with the rank that tells apart the rows of different channels
        public readonly int[] Slots; // by part; -1 without a row
        public bool IsTouched;
        public RowGroup? Group; // null without a row of the first part
        public long Order;
        public (StateValue Id, StateValue Key) Identity; // Key is a map's key or an array's index
        public Element? Element;

        public RowSet(long key, int parts) => (Key, Slots) = (key, Enumerable.Repeat(-1, parts).ToArray());
    }

    /// <summary>The row sets that have one parent.</summary>
    internal sealed class RowGroup
    {
        public readonly HashSet<RowSet> Members = new();
        public uint Parent;
        public Branch? Branch;
    }

    /// <summary>An element as the game sees it. It outlives its rows if others have the same identity.</summary>
    internal sealed class Element
    {
        public StateValue Value;
        public StateNode[] Nodes = Array.Empty<StateNode>();
        public Branch[] Branches = Array.Empty<Branch>();
        public long Order;
        public (StateValue Id, StateValue Key) Identity;
        public RowSet? Rows;
        public bool IsKept;
    }

    /// <summary>
    /// Keeps the elements of one container, in all its parents, equal to its rows. It visits only the rows that have
    /// changed. Parents are updated before their children.
    /// </summary>
    internal sealed class StateTable
    {
        public const uint RootKey = 1;

        private const int RankBits = 4, KeyBits = 31; // with the rank
        private const int ProvisionalBit = 26; // in a key; in an id, it is the highest

        private readonly Dictionary<long, RowSet> sets = new();
        private readonly Dictionary<uint, RowGroup> groups = new();
        private readonly List<RowSet> touched = new();
        private readonly List<Branch> unsettled = new();
        private readonly RowList[] lists;
        private readonly uint keyMask;
        private readonly (int Part, Column? Column) parent, position;
        private uint player;

        public StateTable(Binding binding, Match match, bool isLatest, StateEvents events)
        {
            (Binding, Events) = (binding, events);
            Layout layout = binding.Layout;
            Parts = layout.Parts.Select(kind => match.Watch(kind.Name, null)).ToArray();
            lists = Array.ConvertAll(Parts, rows => rows.Follow(isLatest));
            keyMask = layout.Parts[0].KeyMask;
            parent = layout.Columns.GetValueOrDefault("$in");
            position = layout.Columns.GetValueOrDefault(binding.Packed != null ? "$end" : "$at");
            Children = binding.Children.Select(c => new StateTable(c.Binding, match, isLatest, events)).ToArray();
        }

        public Binding Binding { get; }

        public StateEvents Events { get; }

        public Rows[] Parts { get; }

        public StateTable[] Children { get; }

        /// <summary>The player's own element, if this table has those.</summary>
        public Element? Mine { get; private set; }

        public bool HasRows => lists[0].Count > 0;

        /// <summary>A buffer for <see cref="Branch"/>: the elements that new rows may continue.</summary>
        public Dictionary<(StateValue, StateValue), Element> Candidates { get; } = new();

        /// <summary>Until the next update: the predicted elements that new rows continue, by their key.</summary>
        public Dictionary<long, Element> Confirmed { get; } = new();

        public IEnumerable<StateTable> All => Children.SelectMany(child => child.All).Prepend(this);

        public static int End(RowSet set) => (int)(set.Order >> KeyBits);

        public void Update(uint ownNumber)
        {
            for (int part = 0; part < lists.Length; part++) TakeTouched(part);
            foreach (RowSet set in touched) Place(set);
            touched.Clear();
            if (player != ownNumber && Binding.Type.IsMine)
            {
                (player, Mine) = (ownNumber, null);
                foreach (RowSet set in sets.Values) Consider(set.Element);
            }
            foreach (Branch branch in unsettled) branch.Settle();
            unsettled.Clear();
            Confirmed.Clear();
            foreach (StateTable child in Children) child.Update(ownNumber);
            if (Binding.Type.IsOwnedBy != null && !IsOwned(Mine)) Mine = FindOwned(); // the children have its variant
        }

        /// <summary>Has a new row of the server continue the element of one that prediction has created.</summary>
        public void Confirm(RowStore store, uint provisional, uint id)
        {
            foreach (StateTable child in Children) child.Confirm(store, provisional, id);
            if (Parts[0].Store == store && sets.GetValueOrDefault(KeyOf(provisional) << RankBits)?.Element is { } kept)
                Confirmed[KeyOf(id) << RankBits] = kept;
        }

        /// <summary>Has a branch show the rows that have a parent.</summary>
        public void Attach(Branch branch, uint parentKey)
        {
            RowGroup group = GroupOf(parentKey);
            group.Branch ??= branch; // two channels can use one key; the first element then has the children
            branch.Group = group.Branch == branch ? group : null;
            branch.IsNew = true;
            Unsettle(branch);
        }

        /// <summary>Cuts the links between an element, with all in it, and its rows.</summary>
        public static void Release(Element element)
        {
            if (element.Rows == null) return;
            (element.Rows.Element, element.Rows) = (null, null);
            foreach (Branch branch in element.Branches) branch.Table.Detach(branch);
        }

        public void Detach(Branch branch)
        {
            if (branch.Group is RowGroup group)
            {
                (group.Branch, branch.Group) = (null, null);
                Prune(group);
            }
            foreach (Element element in branch.Elements) Release(element);
        }

        /// <summary>Links an element with its rows, and gives it their values.</summary>
        public void Fill(Element element, RowSet set)
        {
            (element.Rows, set.Element, element.Order, element.Identity) = (set, element, set.Order, set.Identity);
            LoadNodes(element, set);
            uint key = (uint)(set.Key >> RankBits);
            foreach (Branch branch in element.Branches) branch.Table.Attach(branch, key);
            Consider(element);
        }

        /// <summary>Reports that an element has left the state, with all in it.</summary>
        public void Drop(Element element)
        {
            if (Mine == element) Mine = null;
            foreach (Branch branch in element.Branches)
            {
                foreach (Element inner in branch.Elements) branch.Table.Drop(inner);
                if (branch.Collection != null) Events.Remove(branch.Collection);
            }
            foreach (StateNode node in element.Nodes) Events.Remove(node);
        }

        public StateValue Read(BoundValue value, RowSet set) => set.Slots[value.Part] is >= 0 and int slot
            ? value.Read(lists[value.Part], slot * lists[value.Part].Width)
            : default;

        private uint KeyOf(uint id) => (id & keyMask) | (id >> 31 << ProvisionalBit);

        private bool IsOwned(Element? element) =>
            element?.Value.Node is StateNode node && Binding.Type.IsOwnedBy!(node, player);

        private Element? FindOwned()
        {
            foreach (RowSet set in sets.Values)
                if (IsOwned(set.Element)) return set.Element;
            return null;
        }

        private void Consider(Element? element)
        {
            if (element == null || !Binding.Type.IsMine || Binding.Type.IsOwnedBy != null) return;
            StateValue number = Binding.Type.IsMineByKey ? element.Identity.Key : element.Identity.Id;
            if (number.Bits == player) Mine = element;
        }

        private void TakeTouched(int part)
        {
            RowList list = lists[part];
            foreach (int slot in list.Touched!)
            {
                long rank = list.Keys[slot] & ((1 << RankBits) - 1);
                long key = (KeyOf(RowStore.IdOf(list.Keys[slot])) << RankBits) + rank;
                if (!sets.TryGetValue(key, out RowSet? set))
                {
                    if (!list.Has(slot)) continue;
                    set = sets[key] = new RowSet(key, lists.Length);
                }
                if (list.Has(slot)) set.Slots[part] = slot;
                else if (set.Slots[part] == slot) set.Slots[part] = -1;
                if (!set.IsTouched) touched.Add(set);
                set.IsTouched = true;
            }
            list.ClearTouched();
        }

        private uint Number((int Part, Column? Column) meta, RowSet set, uint fallback) =>
            meta.Column != null && set.Slots[meta.Part] is >= 0 and int slot
                ? (uint)lists[meta.Part].Values[(slot * lists[meta.Part].Width) + meta.Column.Index]
                : fallback;

        private void Place(RowSet set)
        {
            set.IsTouched = false;
            if (set.Slots[0] < 0)
            {
                Leave(set);
                if (Array.TrueForAll(set.Slots, slot => slot < 0)) sets.Remove(set.Key);
                return;
            }
            uint parentKey = KeyOf(Number(parent, set, RootKey)), at = Number(position, set, 0);
            long order = ((long)at << KeyBits) | set.Key;
            Container container = Binding.Layout.Container;
            StateValue key = Binding.Key != null ? Read(Binding.Key, set) : new(container == Container.Array ? at : 0);
            StateValue id = Binding.Id != null ? Read(Binding.Id, set)
                : new(container == Container.Slice ? set.Key : 0);
            if (set.Group?.Parent == parentKey && set.Order == order && set.Identity.Equals((id, key)))
            {
                if (set.Element != null) LoadNodes(set.Element, set);
                set.Group.Branch?.Refresh(set);
                return;
            }
            Leave(set);
            (set.Group, set.Order, set.Identity) = (GroupOf(parentKey), order, (id, key));
            set.Group.Members.Add(set);
            set.Group.Branch?.Came.Add(set);
            Unsettle(set.Group.Branch);
        }

        private void Leave(RowSet set)
        {
            if (set.Group is not RowGroup group) return;
            group.Members.Remove(set);
            set.Group = null;
            if (set.Element is Element element)
            {
                group.Branch!.Gone.Add(element);
                Release(element);
            }
            Unsettle(group.Branch);
            Prune(group);
        }

        private void LoadNodes(Element element, RowSet set)
        {
            for (int part = 0; element.Nodes.Length > 0 && part < lists.Length; part++)
            {
                int slot = set.Slots[part];
                if (slot >= 0) Binding.Load(element.Nodes, part, lists[part], slot * lists[part].Width, Events);
                else Binding.Hide(element.Nodes, part, Events);
            }
        }

        private void Unsettle(Branch? branch)
        {
            if (branch == null || branch.IsUnsettled) return;
            branch.IsUnsettled = true;
            unsettled.Add(branch);
        }

        private RowGroup GroupOf(uint key) =>
            groups.TryGetValue(key, out RowGroup? group) ? group : groups[key] = new RowGroup { Parent = key };

        private void Prune(RowGroup group)
        {
            if (group.Branch == null && group.Members.Count == 0) groups.Remove(group.Parent);
        }
    }
}
