#nullable enable
using System;
using System.Collections.Generic;
using System.Linq;

namespace Overtime
{
    /// <summary>The generated types cannot show what the server sends.</summary>
    internal sealed class MisfitException : Exception
    {
        public MisfitException(string message) : base(message) { }
    }

    /// <summary>
    /// Binds the type that a build has for the elements of a container to the server's layout, by name. The nodes of
    /// an element are numbered: it is 0, and the structs and short arrays that share its rows follow.
    /// </summary>
    internal sealed class Binding
    {
        private readonly bool isPartial; // what the layout lacks is left out
        private readonly List<(Cell Cell, StateType Type)> inner = new(); // the nodes from 1 on
        private readonly List<(int Part, Cell Cell, int Node)> optionals = new(); // structs that exist with a part
        private readonly List<(Cell Cell, StateType Type)> added = new(); // members that a replay lacks

        /// <exception cref="MisfitException">The layout lacks something, or has it with another type.</exception>
        public Binding(Layout layout, StateType type, bool isPartial = false, StateType? key = null)
        {
            (Layout, Type, this.isPartial) = (layout, type, isPartial);
            Values = layout.Parts.Select(_ => new List<BoundValue>()).ToArray();
            if (key != null) Key = Find("$key", key, default);
            if (layout.Columns.ContainsKey("$end"))
            {
                Packed = new List<BoundValue>();
                do Packed.Add(Find($"{Packed.Count}", type, default));
                while (layout.Columns.ContainsKey($"{Packed.Count}"));
            }
            else if (type.Create == null) Plain = Find("", type, default);
            else BindNode("", type, new Cell(-1, 0), null);
            if (type.Id != "") Id = Values.SelectMany(list => list).FirstOrDefault(v => v.Column.Path == type.Id);
        }

        public Layout Layout { get; }

        public StateType Type { get; }

        /// <summary>The values of the element's nodes, by part.</summary>
        public List<BoundValue>[] Values { get; }

        /// <summary>The containers in the element, and where each belongs.</summary>
        public List<(Cell Cell, Binding Binding)> Children { get; } = new();

        /// <summary>The element itself, if it is a plain value.</summary>
        public BoundValue? Plain { get; }

        /// <summary>The values in each row of a list of plain values; null for other containers.</summary>
        public List<BoundValue>? Packed { get; }

        public BoundValue? Key { get; }

        public BoundValue? Id { get; }

        /// <summary>Returns the nodes of an element.</summary>
        public StateNode[] Open(StateNode element, bool isLive)
        {
            var nodes = new StateNode[1 + inner.Count];
            (nodes[0], element.IsLive) = (element, isLive);
            for (int i = 1; i < nodes.Length; i++)
            {
                (Cell cell, StateType type) = inner[i - 1];
                StateNode node = nodes[i] = cell.Read(nodes).Node ?? type.Create!();
                (node.Parent, node.IsLive) = (nodes[cell.Node], isLive);
            }
            return nodes;
        }

        /// <summary>Sets the values of a part from the row that starts at a position.</summary>
        public void Load(StateNode[] nodes, int part, RowList rows, int row, StateEvents? events)
        {
            foreach (BoundValue v in Values[part]) nodes[v.Cell.Node].Put(v.Cell.Index, v.Read(rows, row), events);
            foreach (var (cell, type) in added) // the root may have their values from a later part of the replay
            {
                if (type.Create == null || type.IsOptional) nodes[cell.Node].Put(cell.Index, type.Zero(), events);
                else (cell.Read(nodes).Node as StateList)?.Truncate(0, events);
            }
            foreach (var (inPart, cell, node) in optionals)
            {
                if (inPart == part) nodes[cell.Node].Put(cell.Index, new StateValue(nodes[node]), events);
            }
        }

        /// <summary>Clears the values of a part that the player does not receive.</summary>
        public void Hide(StateNode[] nodes, int part, StateEvents? events)
        {
            foreach (BoundValue v in Values[part])
            {
                if (nodes[v.Cell.Node] is StateList list) list.Truncate(0, events);
                else if (v.Type.IsOptional) nodes[v.Cell.Node].Put(v.Cell.Index, StateValue.None, events);
            }
            foreach (var (inPart, cell, _) in optionals)
            {
                if (inPart == part) nodes[cell.Node].Put(cell.Index, StateValue.None, events);
            }
        }

        private static string Join(string path, string name) => path == "" ? name : path + "." + name;

        /// <summary>Names the columns of a plain value.</summary>
        private static string[] Paths(string path, StateType type) =>
            type.Shape == Shape.Vector ? type.Components.Select(c => Join(path, $"{c}")).ToArray() : new[] { path };

        /// <summary>scope collects the parts of the optional struct around the member, if there is one.</summary>
        private void BindMember(string path, StateType type, Cell cell, List<int>? scope)
        {
            if (Layout.Children.GetValueOrDefault(path) is { Container: Container.Struct or Container.Pointer } single)
            {
                bool mayLack = single.Container == Container.Pointer ||
                    (single.Restricted.Contains(0) && scope == null);
                if (mayLack && !type.IsOptional) throw Misfit(path, "has become optional");
                Children.Add((cell, new Binding(single, type)));
            }
            else if (type.Create != null) BindNode(path, type, cell, scope);
            else if (!isPartial || Layout.Columns.ContainsKey(Paths(path, type)[0]))
            {
                BoundValue value = Find(path, type, cell);
                Values[value.Part].Add(value);
                if (type.IsOptional) return;
                if (scope == null && Layout.Restricted.Contains(value.Part)) throw Misfit(path, "has become hidden");
                scope?.Add(value.Part);
            }
        }

        private void BindNode(string path, StateType type, Cell cell, List<int>? scope)
        {
            bool isElement = cell.Node < 0, isOptional = type.IsOptional && !isElement;
            if (Layout.Children.TryGetValue(path, out Layout? child))
            {
                if (child.Container is Container.Struct or Container.Pointer) throw Misfit(path, "has another type");
                bool isList = child.Container is Container.Slice or Container.Array;
                bool fits = type.Shape == Shape.List ? isList : type.Shape == Shape.Map && !isList;
                if (!fits || isOptional) throw Misfit(path, "has another type");
                Children.Add((cell, new Binding(child, type.Element!, key: type.Key)));
                return;
            }
            if (type.Shape != Shape.Struct && !Layout.Columns.ContainsKey(Join(path, "0")))
            {
                if (isPartial) return;
                throw Misfit(path, "is missing");
            }
            if (type.Shape == Shape.Map) throw Misfit(path, "has another type");
            if (!isElement) inner.Add((cell, type));
            int node = isElement ? 0 : inner.Count;
            if (isOptional) scope = new List<int>();
            BindMembers(path, type, node, scope);
            for (int i = 0; type.Shape == Shape.List && Layout.Columns.ContainsKey(Join(path, $"{i}")); i++)
            {
                BoundValue value = Find(Join(path, $"{i}"), type.Element!, new Cell(node, i));
                Values[value.Part].Add(value);
                scope?.Add(value.Part);
            }
            if (isOptional) optionals.Add((scope!.FirstOrDefault(), cell, node));
        }

        /// <summary>What a replay lacks stays empty, unless it has other members: that may be a rename.</summary>
        private void BindMembers(string path, StateType type, int node, List<int>? scope)
        {
            HashSet<string>? recorded = Layout.IsEarlier ? Layout.Members(Join(path, "")) : null;
            bool mayLack = recorded != null && !Layout.Columns.ContainsKey(path) &&
                recorded.IsSubsetOf(type.Members.Select(m => m.Name));
            for (int i = 0; i < type.Members.Length; i++)
            {
                (string name, StateType member) = type.Members[i];
                if (name == StateRoot.MeName) continue;
                if (mayLack && !recorded!.Contains(name) && (member.Shape != Shape.Struct || member.IsOptional))
                    added.Add((new Cell(node, i), member));
                else
                    BindMember(Join(path, name), member, new Cell(node, i), scope);
            }
        }

        private BoundValue Find(string path, StateType type, Cell cell)
        {
            var found = Array.ConvertAll(Paths(path, type),
                name => Layout.Columns.TryGetValue(name, out var c) ? c : throw Misfit(name, "is missing"));
            Shape shape = type.Shape == Shape.Vector ? Shape.Number : type.Shape;
            if (found.Any(c => !c.Column.IsKnown || c.Column.Shape != shape || c.Part != found[0].Part))
                throw Misfit(path, "has another type");
            return new BoundValue(found[0].Part, Array.ConvertAll(found, c => c.Column), type, cell);
        }

        private MisfitException Misfit(string path, string problem) =>
            new(path == "" ? $"an element of {Layout.Name} {problem}" : $"{path} in {Layout.Name} {problem}");
    }

    /// <summary>A member or an index in a node of an element. The node -1 stands for the element itself.</summary>
    internal readonly struct Cell
    {
        public readonly int Node, Index;

        public Cell(int node, int index) => (Node, Index) = (node, index);

        public StateValue Read(StateNode[] nodes) => Node < 0 ? new StateValue(nodes[0]) : nodes[Node].At(Index);
    }

    /// <summary>A plain value: its column, and its type and place in the build.</summary>
    internal sealed class BoundValue
    {
        public readonly int Part;
        public readonly Column Column; // the first
        public readonly Column[] Columns; // a vector has several
        public readonly StateType Type;
        public readonly Cell Cell;

        public BoundValue(int part, Column[] columns, StateType type, Cell cell) =>
            (Part, Column, Columns, Type, Cell) = (part, columns[0], columns, type, cell);

        /// <exception cref="MisfitException">The number is beyond the range of the build's type.</exception>
        public StateValue Read(RowList rows, int row)
        {
            if (Type.Shape == Shape.Text) return new StateValue(rows.Texts[row + Column.Index] ?? "");
            if (Type.Shape == Shape.Rotation) return Rotation.Read(rows.Values.AsSpan(row + Column.Index));
            double number = Column.Number(rows.Values, row);
            if (Type.Shape == Shape.Vector)
            {
                double z = Columns.Length > 2 ? Columns[2].Number(rows.Values, row) : 0;
                return new StateValue(number, Columns[1].Number(rows.Values, row), z, 0);
            }
            if (Type.Shape == Shape.Bool) return new StateValue(number != 0 ? 1 : 0);
            if (!Type.IsInteger) return StateValue.Of(number);
            return number >= Type.Min && number <= Type.Max
                ? new StateValue(Column.Integer(rows.Values, row))
                : throw new MisfitException($"{Column.Path} in {rows.Kind.Name} is out of range");
        }

        /// <summary>Stores a number or a bool that a step function may have changed.</summary>
        public void Write(RowList rows, int row, StateValue value)
        {
            if (value.IsNone || Type.Shape == Shape.Text || value.Equals(Read(rows, row))) return;
            if (Type.Shape == Shape.Rotation)
            {
                Rotation.Write(rows.Values.AsSpan(row + Column.Index), value);
                return;
            }
            bool isInteger = Type.IsInteger || Type.Shape == Shape.Bool;
            for (int i = 0; i < Columns.Length; i++)
            {
                Column c = Columns[i];
                double number = Type.Shape == Shape.Vector ? value[i] : value.Number;
                c.Store(rows.Values, row, isInteger ? c.Encode(value.Bits) : c.Encode(number));
            }
        }
    }
}
