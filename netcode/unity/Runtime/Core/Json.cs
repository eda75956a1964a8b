#nullable enable
using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text;

namespace Overtime
{
    /// <summary>
    /// The little JSON that the client needs. .NET Standard has no parser, and mappers rely on reflection, which
    /// IL2CPP's code stripping breaks.
    /// </summary>
    internal sealed class Json
    {
        private const int MaxDepth = 32;

        private readonly string text;
        private int at;

        private Json(string text) => this.text = text;

        /// <summary>
        /// Parses an object. Values are dictionaries, lists, strings, doubles, bools and null. A number from 2^53 on is
        /// a <see cref="RawJson"/>, which keeps its digits.
        /// </summary>
        /// <exception cref="FormatException">The text is not a JSON object.</exception>
        public static Dictionary<string, object?> ParseObject(string text) =>
            Parse(text) as Dictionary<string, object?> ?? throw Invalid();

        public static object? Parse(string text) => new Json(text.TrimStart('\ufeff')).Value(0);

        public static string Quote(string s)
        {
            var quoted = new StringBuilder("\"");
            foreach (char c in s)
            {
                if (c is < ' ' or '"' or '\\') quoted.Append("\\u").Append(((int)c).ToString("x4", Invariant));
                else quoted.Append(c);
            }
            return quoted.Append('"').ToString();
        }

        /// <summary>Formats a value of a type that the parser returns.</summary>
        public static string Format(object? value) => value switch
        {
            string s => Quote(s),
            bool b => b ? "true" : "false",
            double n when double.IsInfinity(n) => n > 0 ? "2e308" : "-2e308",
            double n => n.ToString("R", Invariant),
            RawJson raw => raw.Text,
            List<object?> list => "[" + string.Join(",", list.Select(Format)) + "]",
            Dictionary<string, object?> members =>
                "{" + string.Join(",", members.Select(m => Quote(m.Key) + ":" + Format(m.Value))) + "}",
            _ => "null",
        };

        /// <summary>Returns a parsed number, or 0 for any other value.</summary>
        public static double ToDouble(object? value) =>
            value is RawJson raw && double.TryParse(raw.Text, NumberStyles.Float, Invariant, out double n)
                ? n
                : value as double? ?? 0;

        private static CultureInfo Invariant => CultureInfo.InvariantCulture;

        private static FormatException Invalid() => new("invalid JSON");

        private object? Value(int depth)
        {
            if (depth > MaxDepth) throw Invalid();
            if (Take('"')) return RestOfString();
            if (Take('['))
            {
                var list = new List<object?>();
                while (!Take(']')) list.Add(list.Count == 0 || Take(',') ? Value(depth + 1) : throw Invalid());
                return list;
            }
            if (Take('{'))
            {
                var members = new Dictionary<string, object?>();
                while (!Take('}'))
                {
                    string name = (members.Count == 0 || Take(',')) && Take('"') ? RestOfString() : throw Invalid();
                    members[name] = Take(':') ? Value(depth + 1) : throw Invalid();
                }
                return members;
            }
            int start = at;
            while (at < text.Length && (char.IsLetterOrDigit(text[at]) || text[at] is '-' or '+' or '.')) at++;
            return text[start..at] switch
            {
                "null" => null,
                "true" => true,
                "false" => false,
                string word => ParseNumber(word),
            };
        }

        private static object ParseNumber(string word)
        {
            // The server's infinities, which Mono does not parse.
            if (word == "2e308") return double.PositiveInfinity;
            if (word == "-2e308") return double.NegativeInfinity;
            if (!double.TryParse(word, NumberStyles.Float, Invariant, out double n)) throw Invalid();
            return Math.Abs(n) >= 1L << 53 ? new RawJson(word) : (object)n;
        }

        private string RestOfString()
        {
            var s = new StringBuilder();
            for (char c; (c = Next()) != '"';)
            {
                s.Append(c != '\\' ? c : Next() switch
                {
                    'b' => '\b',
                    'f' => '\f',
                    'n' => '\n',
                    'r' => '\r',
                    't' => '\t',
                    'u' => (char)int.Parse($"{Next()}{Next()}{Next()}{Next()}", NumberStyles.HexNumber, Invariant),
                    char other => other,
                });
            }
            return s.ToString();
        }

        private char Next() => at < text.Length ? text[at++] : throw Invalid();

        private bool Take(char c)
        {
            while (at < text.Length && char.IsWhiteSpace(text[at])) at++;
            if (at == text.Length || text[at] != c) return false;
            at++;
            return true;
        }
    }

    /// <summary>Text that is JSON already.</summary>
    internal sealed class RawJson
    {
        public RawJson(string text) => Text = text;

        public string Text { get; }

        /// <summary>Returns null for no text and for an object without members, which requests leave out.</summary>
        public static RawJson? UnlessEmpty(string? text) =>
            string.Concat((text ?? "").Where(c => !char.IsWhiteSpace(c))) is "" or "{}" ? null : new RawJson(text!);
    }

    /// <summary>Reads a parsed object. A member that is missing, or has another type, reads as empty.</summary>
    internal sealed class JsonObject
    {
        private readonly Dictionary<string, object?> members;

        public JsonObject(object? value) => (Value, members) = (value, value as Dictionary<string, object?> ?? new());

        public object? Value { get; } // as it was parsed; a route of the game's own need not answer with an object

        public bool Has(string name) => members.GetValueOrDefault(name) != null;

        public string Text(string name) => members.GetValueOrDefault(name) as string ?? "";

        public double Number(string name) => Json.ToDouble(members.GetValueOrDefault(name));

        public bool Flag(string name) => members.GetValueOrDefault(name) is true;

        public string Raw(string name) => Has(name) ? Json.Format(members[name]) : "";

        public JsonObject Child(string name) => new(members.GetValueOrDefault(name));

        public string[] Texts(string name) => Items(name).OfType<string>().ToArray();

        public T[] List<T>(string name, Func<JsonObject, T> read) =>
            Items(name).Select(item => read(new JsonObject(item))).ToArray();

        public Dictionary<string, T> Map<T>(string name, Func<JsonObject, string, T> read)
        {
            JsonObject map = Child(name);
            return map.members.Keys.ToDictionary(key => key, key => read(map, key));
        }

        private List<object?> Items(string name) => members.GetValueOrDefault(name) as List<object?> ?? new();
    }
}
