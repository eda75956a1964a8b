#nullable enable
using System;
using System.Linq;

namespace Overtime
{
    internal enum Shape { Bool, Number, Text, Vector, Rotation, Struct, List, Map }

    /// <summary>A value in a tree: the bits of a bool or numbers, a string, or a node. Its type says which.</summary>
    internal readonly struct StateValue : IEquatable<StateValue>
    {
        public static readonly StateValue None = new(new object());

        public readonly long Bits;
        public readonly object? Reference;

        private readonly long high; // the third and fourth component

        public StateValue(long bits) => (Bits, high, Reference) = (bits, 0, null);

        public StateValue(object reference) => (Bits, high, Reference) = (0, 0, reference);

        /// <summary>A vector or a quaternion, with the precision of floats.</summary>
        public StateValue(double x, double y, double z, double w) =>
            (Bits, high, Reference) = (Pair(x, y), Pair(z, w), null);

        public float this[int component] =>
            BitConverter.Int32BitsToSingle(unchecked((int)((component < 2 ? Bits : high) >> (component % 2 * 32))));

        public bool IsNone => Reference == None.Reference;

        public double Number => BitConverter.Int64BitsToDouble(Bits);

        public StateNode? Node => Reference as StateNode;

        public static StateValue Of(double number) => new(BitConverter.DoubleToInt64Bits(number));

        public bool Equals(StateValue other) =>
            Bits == other.Bits && high == other.high && Equals(Reference, other.Reference);

        public override bool Equals(object? other) => other is StateValue value && Equals(value);

        public override int GetHashCode() => Bits.GetHashCode() ^ (Reference?.GetHashCode() ?? 0);

        private static long Pair(double low, double high) =>
            unchecked((uint)BitConverter.SingleToInt32Bits((float)low)) |
            ((long)BitConverter.SingleToInt32Bits((float)high) << 32);
    }

    /// <summary>Describes a value of the state as a build expects it. It is for generated code.</summary>
    public abstract class StateType
    {
        /// <summary>A bool.</summary>
        public static readonly StateType<bool> Bool = new(Shape.Bool, v => v.Bits != 0, b => new(b ? 1 : 0));

        /// <summary>A string.</summary>
        public static readonly StateType<string> Text = new(Shape.Text, v => (string)v.Reference!, s => new(s));

        /// <summary>A float.</summary>
        public static readonly StateType<float> F32 = new(Shape.Number, v => (float)v.Number, n => StateValue.Of(n));

        /// <summary>A double.</summary>
        public static readonly StateType<double> F64 = new(Shape.Number, v => v.Number, StateValue.Of);

        /// <summary>An int.</summary>
        public static readonly StateType<int> I32 = Integer(v => (int)v.Bits, n => new(n), int.MinValue, int.MaxValue);

        /// <summary>A uint.</summary>
        public static readonly StateType<uint> U32 = Integer(v => (uint)v.Bits, n => new(n), 0, uint.MaxValue);

        /// <summary>A long.</summary>
        public static readonly StateType<long> I64 = Integer(v => v.Bits, n => new(n), long.MinValue, long.MaxValue);

        /// <summary>A ulong.</summary>
        public static readonly StateType<ulong> U64 =
            Integer(v => unchecked((ulong)v.Bits), n => new(unchecked((long)n)), 0, ulong.MaxValue);

        internal Shape Shape;
        internal bool IsOptional, IsInteger, IsMine, IsMineByKey;
        internal int MineRank;
        internal Func<StateNode, uint, bool>? IsOwnedBy; // of elements that are not known by their id or key
        internal string Components = ""; // the names of those of a vector or a rotation
        internal double Min, Max; // of an integer
        internal StateType? Key, Element;
        internal (string Name, StateType Type)[] Members = Array.Empty<(string, StateType)>();
        internal string Id = ""; // the member that identifies an element
        internal Func<StateNode>? Create;

        private protected StateType() { }

        /// <summary>An object whose member with the name id, if any, identifies it.</summary>
        public static StateType<T> Struct<T>(Func<T> create, string id, params (string Name, StateType Type)[] members)
            where T : StateObject
        {
            StateType<T> type = Node(Shape.Struct, create);
            (type.Id, type.Members) = (id, members);
            return type;
        }

        /// <summary>A slice or an array.</summary>
        public static StateType<StateList<T>> List<T>(StateType<T> element)
        {
            var type = Node(Shape.List, () => new StateList<T>(element));
            type.Element = element;
            return type;
        }

        /// <summary>A map.</summary>
        public static StateType<StateMap<TKey, T>> Map<TKey, T>(StateType<TKey> key, StateType<T> element)
            where TKey : notnull
        {
            var type = Node(Shape.Map, () => new StateMap<TKey, T>(key, element));
            (type.Key, type.Element) = (key, element);
            return type;
        }

        /// <summary>A vector of an engine. at returns a component.</summary>
        public static StateType<T> Vector2<T>(Func<double, double, T> create, Func<T, int, double> at) =>
            new(Shape.Vector, v => create(v[0], v[1]), v => new(at(v, 0), at(v, 1), 0, 0)) { Components = "xy" };

        /// <inheritdoc cref="Vector2"/>
        public static StateType<T> Vector3<T>(Func<double, double, double, T> create, Func<T, int, double> at) =>
            new(Shape.Vector, v => create(v[0], v[1], v[2]), v => new(at(v, 0), at(v, 1), at(v, 2), 0))
            { Components = "xyz" };

        /// <summary>A quaternion of an engine. at returns a component.</summary>
        public static StateType<T> Quaternion<T>(
            Func<double, double, double, double, T> create, Func<T, int, double> at) =>
            new(Shape.Rotation, v => create(v[0], v[1], v[2], v[3]), v => new(at(v, 0), at(v, 1), at(v, 2), at(v, 3)))
            { Components = "xyzw" };

        /// <summary>An enum.</summary>
        public static StateType<T> Named<TPlain, T>(
            StateType<TPlain> plain, Func<TPlain, T> to, Func<T, TPlain> from) =>
            plain.Like<T>(v => to(plain.Read(v)), value => plain.Write(from(value)), optional: false);

        /// <summary>An object or a string that may be absent.</summary>
        public static StateType<T?> OrNull<T>(StateType<T> type)
            where T : class =>
            type.Like<T?>(v => v.IsNone ? null : type.Read(v), x => x == null ? StateValue.None : type.Write(x), true);

        /// <summary>A number or a bool that may be absent.</summary>
        public static StateType<T?> Nullable<T>(StateType<T> type)
            where T : struct =>
            type.Like<T?>(v => v.IsNone ? null : type.Read(v), x => x is T y ? type.Write(y) : StateValue.None, true);

        /// <summary>
        /// Elements among which the player may have their own, by its id or by its key in a map. Those with a higher
        /// rank are searched first, and only those with the highest are predicted.
        /// </summary>
        public static StateType<T> Mine<T>(StateType<T> type, bool byKey, int rank = 0)
        {
            StateType<T> mine = type.Like(type.Read, type.Write, optional: false);
            (mine.IsMine, mine.IsMineByKey, mine.MineRank) = (true, byKey, rank);
            return mine;
        }

        /// <summary>Like Mine, for the element that the player owns, and that has one of some variants.</summary>
        public static StateType<T> Owned<T>(StateType<T> type, int rank, string owner, params string[] variants)
        {
            int IndexOf(string name) => Array.FindIndex(type.Members, m => m.Name == name);
            int number = IndexOf(owner);
            int[] own = Array.ConvertAll(variants, IndexOf);
            StateType<T> mine = Mine(type, byKey: false, rank);
            mine.IsOwnedBy = (element, player) =>
            {
                if (player == 0 || element.At(number).Bits != player) return false;
                foreach (int variant in own)
                    if (!element.At(variant).IsNone) return true;
                return false;
            };
            return mine;
        }

        /// <summary>The value before the server has sent one.</summary>
        internal StateValue Zero() => IsOptional ? StateValue.None : Create != null ? new(Create()) : Shape switch
        {
            Shape.Text => new(""),
            Shape.Rotation => new(0, 0, 0, 1),
            _ => default,
        };

        /// <summary>Calls a handler of the type Action&lt;T, T&gt;.</summary>
        internal abstract void Call(Delegate handler, StateValue value, StateValue old);

        /// <summary>Returns a value as JSON.</summary>
        internal string Format(StateValue value) => value.IsNone ? "null" : Shape switch
        {
            Shape.Bool => value.Bits != 0 ? "true" : "false",
            Shape.Text => Json.Quote((string)value.Reference!),
            Shape.Number when !IsInteger => FormattableString.Invariant($"{value.Number:R}"),
            Shape.Number when Min == 0 => FormattableString.Invariant($"{unchecked((ulong)value.Bits)}"),
            Shape.Number => FormattableString.Invariant($"{value.Bits}"),
            Shape.Vector or Shape.Rotation => "{" + string.Join(",",
                Components.Select((name, i) => FormattableString.Invariant($"\"{name}\":{value[i]:R}"))) + "}",
            _ => value.Reference!.ToString()!,
        };

        private static StateType<T> Integer<T>(
            Func<StateValue, T> read, Func<T, StateValue> write, double min, double max) =>
            new(Shape.Number, read, write) { IsInteger = true, Min = min, Max = max };

        private static StateType<T> Node<T>(Shape shape, Func<T> create)
            where T : StateNode => new(shape, v => (T)v.Reference!, node => new(node)) { Create = create };

        private StateType<T> Like<T>(Func<StateValue, T> read, Func<T, StateValue> write, bool optional) =>
            new(Shape, read, write)
            {
                IsOptional = optional, IsInteger = IsInteger, IsMine = IsMine, IsMineByKey = IsMineByKey, Min = Min,
                Max = Max, Key = Key, Element = Element, Members = Members, Id = Id, Create = Create,
                MineRank = MineRank, IsOwnedBy = IsOwnedBy, Components = Components,
            };
    }

    /// <summary>A <see cref="StateType"/> whose values the game sees as T.</summary>
    public sealed class StateType<T> : StateType
    {
        internal readonly Func<StateValue, T> Read;
        internal readonly Func<T, StateValue> Write;

        internal StateType(Shape shape, Func<StateValue, T> read, Func<T, StateValue> write) =>
            (Shape, Read, Write) = (shape, read, write);

        internal override void Call(Delegate handler, StateValue value, StateValue old) =>
            ((Action<T, T>)handler)(Read(value), Read(old));
    }
}
