#nullable enable
using System;
using System.Collections.Generic;
using System.Globalization;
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

        /// <summary>Parses an object. Values are dictionaries, lists, strings, doubles, bools and null.</summary>
        /// <exception cref="FormatException">The text is not a JSON object.</exception>
        public static Dictionary<string, object?> ParseObject(string text) =>
            new Json(text.TrimStart('\ufeff')).Value(0) as Dictionary<string, object?> ?? throw Invalid();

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
                string word => double.TryParse(word, NumberStyles.Float, Invariant, out double n) ? n : throw Invalid(),
            };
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
}
