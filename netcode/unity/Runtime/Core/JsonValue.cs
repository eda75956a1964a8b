#nullable enable
using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;

namespace Overtime
{
    /// <summary>
    /// Any JSON value, as generated commands and messages use it. The default is null. Reading it as another type
    /// gives that type's empty value.
    /// </summary>
    public readonly struct JsonValue
    {
        private readonly object? value;

        internal JsonValue(object? value) => this.value = value;

        /// <summary>Whether the value is null or missing.</summary>
        public bool IsNull => value == null;

        /// <summary>Whether the value is true.</summary>
        public bool IsTrue => value is true;

        /// <summary>The value of a number. Integers are exact up to 2^53.</summary>
        public double Number => Json.ToDouble(value);

        /// <summary>The value of a signed integer, with all its digits.</summary>
        public long SignedInteger =>
            long.TryParse((value as RawJson)?.Text, NumberStyles.Integer, CultureInfo.InvariantCulture, out long n)
                ? n
                : (long)Number;

        /// <summary>The value of an unsigned integer, with all its digits.</summary>
        public ulong UnsignedInteger =>
            ulong.TryParse((value as RawJson)?.Text, NumberStyles.Integer, CultureInfo.InvariantCulture, out ulong n)
                ? n
                : (ulong)Number;

        /// <summary>The value of a string.</summary>
        public string Text => value as string ?? "";

        /// <summary>A member of an object.</summary>
        public JsonValue this[string name] => new((value as Dictionary<string, object?>)?.GetValueOrDefault(name));

        /// <summary>Parses JSON.</summary>
        /// <exception cref="FormatException">The text is not JSON.</exception>
        public static JsonValue Parse(string json) => new(Json.Parse(json));

        /// <summary>Returns true or false.</summary>
        public static JsonValue From(bool value) => new(value);

        /// <summary>Returns a string.</summary>
        public static JsonValue From(string? value) => new(value);

        /// <summary>Returns a number.</summary>
        public static JsonValue From(double value) => new(value);

        /// <summary>Returns a number for sending, with all its digits.</summary>
        public static JsonValue From(long value) => new(new RawJson(value.ToString(CultureInfo.InvariantCulture)));

        /// <summary>Returns a number for sending, with all its digits.</summary>
        public static JsonValue From(ulong value) => new(new RawJson(value.ToString(CultureInfo.InvariantCulture)));

        /// <summary>Returns an array.</summary>
        public static JsonValue From<T>(List<T> items, Func<T, JsonValue> write) =>
            new(items.Select(item => write(item).value).ToList());

        /// <summary>Returns an object.</summary>
        public static JsonValue From<T>(Dictionary<string, T> members, Func<T, JsonValue> write) =>
            new(members.ToDictionary(m => m.Key, m => write(m.Value).value));

        /// <summary>Returns an object.</summary>
        public static JsonValue FromMembers(params (string Name, JsonValue Value)[] members) =>
            new(members.ToDictionary(m => m.Name, m => m.Value.value));

        /// <summary>Returns null, or the converted item.</summary>
        public static JsonValue FromOptional<T>(T? item, Func<T, JsonValue> write) where T : class =>
            item == null ? default : write(item);

        /// <summary>Returns null, or the converted item.</summary>
        public static JsonValue FromOptional<T>(T? item, Func<T, JsonValue> write) where T : struct =>
            item == null ? default : write(item.Value);

        /// <summary>Converts the items of an array.</summary>
        public List<T> ToList<T>(Func<JsonValue, T> read) =>
            (value as List<object?> ?? new()).Select(item => read(new JsonValue(item))).ToList();

        /// <summary>Converts the members of an object.</summary>
        public Dictionary<string, T> ToDictionary<T>(Func<JsonValue, T> read) =>
            (value as Dictionary<string, object?> ?? new()).ToDictionary(m => m.Key, m => read(new JsonValue(m.Value)));

        /// <summary>Returns the value as JSON.</summary>
        public override string ToString() => Json.Format(value);

        /// <summary>Describes the first NaN or infinity, which JSON cannot express; null if there is none.</summary>
        internal string? FindNonFinite(string name) => value switch
        {
            double n when !double.IsFinite(n) => $"{name} is {n.ToString(CultureInfo.InvariantCulture)}",
            List<object?> items => items.Select(item => new JsonValue(item).FindNonFinite(name))
                .FirstOrDefault(found => found != null),
            Dictionary<string, object?> members => members.Select(m => new JsonValue(m.Value).FindNonFinite(m.Key))
                .FirstOrDefault(found => found != null),
            _ => null,
        };
    }
}
