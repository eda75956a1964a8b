#nullable enable
using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;

namespace Overtime
{
    internal enum Container { Struct, Pointer, Slice, Array, Map }

    /// <summary>
    /// The root or a container of the state, as the names of the server's kinds and fields describe it;
    /// game/structs/layout.go defines the notation.
    /// </summary>
    internal sealed class Layout
    {
        private static readonly char[] Marks = { '[', '{', '?', '!' };

        private Layout(string name, string mark)
        {
            Name = name;
            Container = mark switch
            {
                "" or "!" => Container.Struct,
                "?" => Container.Pointer,
                "[]" => Container.Slice,
                "{}" => Container.Map,
                _ => Container.Array,
            };
            _ = ushort.TryParse(mark.Trim('[', ']'), NumberStyles.None, CultureInfo.InvariantCulture, out ushort n);
            Length = n; // a longer array has only plain values, or is beyond the limit of rows
        }

        public string Name { get; }

        public Container Container { get; }

        /// <summary>The length of an array.</summary>
        public int Length { get; }

        /// <summary>The kinds that an element has a row of. It exists while it has the first.</summary>
        public List<Kind> Parts { get; } = new();

        /// <summary>The parts that a player may lack although they have what is around them.</summary>
        public HashSet<int> Restricted { get; } = new();

        public Dictionary<string, (int Part, Column Column)> Columns { get; } = new();

        /// <summary>By their paths in an element.</summary>
        public Dictionary<string, Layout> Children { get; } = new();

        /// <summary>Whether it is of a replay that may lack the fields that the game has added since.</summary>
        public bool IsEarlier { get; private set; }

        /// <summary>Returns the root, or null if the game does not use package structs.</summary>
        public static Layout? Of(Welcome welcome, bool isEarlier = false)
        {
            HashSet<string> restricted = new(welcome.Description["restricted"].ToList(kind => kind.Text));
            var all = new Dictionary<string, Layout>();
            // Parents and first parts come first.
            foreach (Kind kind in welcome.Tables.Where(k => k.IsOfStructs).OrderBy(k => k.Name.Length))
            {
                string name = kind.Name.Split('~')[0];
                if (kind.Name == name) all[name] = Open(name, all);
                if (!all.TryGetValue(name, out Layout? layout)) continue;
                if (restricted.Contains(kind.Name)) layout.Restricted.Add(layout.Parts.Count);
                layout.Add(kind);
                layout.IsEarlier = isEarlier;
            }
            return all.GetValueOrDefault("state");
        }

        /// <summary>Returns the layout of elements that have only one kind.</summary>
        public static Layout Of(Kind kind)
        {
            var layout = new Layout(kind.Name, "");
            layout.Add(kind);
            return layout;
        }

        /// <summary>Returns the members of the struct whose paths have a prefix.</summary>
        public HashSet<string> Members(string prefix) => new(Columns.Keys.Concat(Children.Keys)
            .Where(path => path.StartsWith(prefix, StringComparison.Ordinal) && !path.StartsWith('$'))
            .Select(path => path[prefix.Length..].Split('.')[0]));

        private static Layout Open(string name, Dictionary<string, Layout> all)
        {
            int slash = name.LastIndexOf('/'), mark = name.IndexOfAny(Marks, slash + 1);
            var layout = new Layout(name, mark < 0 ? "" : name[mark..]);
            if (slash >= 0 && mark >= 0 && all.TryGetValue(name[..slash], out Layout? parent))
                parent.Children[name[(slash + 1)..mark]] = layout;
            return layout;
        }

        private void Add(Kind kind)
        {
            for (int f = 0; f < kind.Columns.Length; f++)
            {
                var column = new Column(kind.Columns[f].Name, f);
                if (f + column.Width <= kind.Columns.Length) Columns[column.Path] = (Parts.Count, column);
            }
            Parts.Add(kind);
        }
    }
}
