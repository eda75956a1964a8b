#nullable enable
using System;
using System.Linq;

namespace Overtime
{
    /// <summary>Runs a step function for an element on a row that joins all parts of that element.</summary>
    internal sealed class ElementStep
    {
        private readonly Binding binding;
        private readonly Action<StateObject, StateObject, Controls> step;
        private readonly StateNode[] current, before;

        public ElementStep(Binding binding, Action<StateObject, StateObject, Controls> step)
        {
            (this.binding, this.step) = (binding, step);
            current = binding.Open(binding.Type.Create!(), isLive: false);
            before = binding.Open(binding.Type.Create!(), isLive: false);
            var parts = binding.Layout.Parts;
            Offsets = parts.Select((_, i) => parts.Take(i).Sum(kind => kind.Columns.Length)).ToArray();
            HasPart = parts.Select(_ => true).ToArray();
            Kind = new Kind(binding.Layout.Name, parts.SelectMany(kind => kind.Columns).ToArray());
        }

        /// <summary>The fields of the joined row.</summary>
        public Kind Kind { get; }

        /// <summary>Where each part starts in it.</summary>
        public int[] Offsets { get; }

        public bool[] HasPart { get; }

        /// <summary>Lets the step function read the containers of an element.</summary>
        public void Borrow(Element element)
        {
            foreach (var (cell, _) in binding.Children)
            {
                current[cell.Node].Put(cell.Index, cell.Read(element.Nodes), null);
                before[cell.Node].Put(cell.Index, cell.Read(element.Nodes), null);
            }
        }

        public void Run(Row row, Row earlier, Controls controls)
        {
            Load(current, row);
            Load(before, earlier);
            step((StateObject)current[0], (StateObject)before[0], controls);
            for (int part = 0; part < Offsets.Length; part++)
            {
                if (!HasPart[part]) continue;
                foreach (BoundValue v in binding.Values[part])
                {
                    v.Write(row.List, row.Start + Offsets[part], v.Cell.Read(current));
                }
            }
        }

        private void Load(StateNode[] nodes, Row row)
        {
            for (int part = 0; part < Offsets.Length; part++)
            {
                if (HasPart[part]) binding.Load(nodes, part, row.List, row.Start + Offsets[part], null);
                else binding.Hide(nodes, part, null);
            }
        }
    }

    /// <summary>Predicts the player's own element: replaces its rows on screen before the tree reads them.</summary>
    internal sealed class ElementPredictor
    {
        private readonly Match match;
        private readonly StateTable table;
        private readonly ElementStep step;
        private readonly Predictor predictor;
        private Element? element;
        private long scene;

        public ElementPredictor(Match match, StateTable table, Action<StateObject, StateObject, Controls> function)
        {
            (this.match, this.table, step) = (match, table, new ElementStep(table.Binding, function));
            predictor = new Predictor(match, step.Kind, null, step.Run);
        }

        public StateTable Table => table;

        public void Show()
        {
            int[]? slots = table.Mine?.Rows?.Slots;
            if (slots == null || !IsCurrent(0, slots[0]))
            {
                element = null;
                return;
            }
            if (element != table.Mine || scene != match.History!.Newest.Number)
            {
                predictor.Correct(isSameRow: element == table.Mine);
                (element, scene) = (table.Mine, match.History!.Newest.Number);
                for (int part = 0; part < slots.Length; part++)
                {
                    Rows rows = table.Parts[part];
                    step.HasPart[part] = IsCurrent(part, slots[part]);
                    if (step.HasPart[part]) predictor.Take(rows.Store!, rows.Latest, slots[part], step.Offsets[part]);
                }
            }
            step.Borrow(element!);
            if (predictor.Predict() is not Row predicted) return;
            for (int part = 0; part < slots.Length; part++)
            {
                if (step.HasPart[part] && IsCurrent(part, slots[part])) Overwrite(part, slots[part], predicted);
            }
        }

        private bool IsCurrent(int part, int slot) =>
            table.Parts[part].Latest.Has(slot) && table.Parts[part].OnScreen.Has(slot);

        /// <summary>Copies the numbers, but not the element's place: that must fit the other rows on screen.</summary>
        private void Overwrite(int part, int slot, Row predicted)
        {
            RowList shown = table.Parts[part].Overwrite(slot);
            foreach (BoundValue v in table.Binding.Values[part])
            {
                if (v == table.Binding.Id || v.Type.Shape == Shape.Text) continue;
                foreach (Column c in v.Columns)
                {
                    int from = predicted.Start + step.Offsets[part] + c.Index;
                    Array.Copy(predicted.List.Values, from, shown.Values, (slot * shown.Width) + c.Index, c.Width);
                }
            }
        }
    }
}
