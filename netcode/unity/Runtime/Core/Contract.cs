#nullable enable
using System;
using System.Collections.Generic;
using System.Linq;

namespace Overtime
{
    /// <summary>
    /// Compares the types that a build was made from with those in a welcome, where the kinds do not show them: what is
    /// sent as JSON, and who sees a field. cluster/internal/tools/contract defines the paths, the types and the rules.
    /// </summary>
    internal static class Contract
    {
        private const string Optional = "optional ";

        /// <summary>Returns why the build would misread or miss something within the roots, or null.</summary>
        public static string? Misfit(
            (string Path, string Type)[] built, Dictionary<string, string>? served, params string[] roots)
        {
            if (served == null) return null; // the server does not say
            foreach ((string path, string was) in built)
            {
                if (!roots.Any(root => IsWithin(path, root))) continue;
                string? type = served.GetValueOrDefault(path);
                bool isCommand = IsWithin(path, "commands");
                if (IsWithin(path, "state"))
                {
                    if (Audience(type ?? "") > Audience(was)) return $"{path} has become hidden";
                }
                else if (type == null)
                {
                    if (!isCommand || !served.Any(p => Base(p.Value) == "any" && IsWithin(path, p.Key)))
                        return $"{path} is missing";
                }
                else if (!(isCommand ? Fits(Base(was), Base(type)) : Reads(was, type)))
                {
                    return $"{path} has another type";
                }
            }
            return null;
        }

        /// <summary>Leaves out what a replay lacks, unless it has something else there: that may be a rename.</summary>
        public static (string Path, string Type)[] WithoutAdded(
            (string Path, string Type)[] built, Dictionary<string, string>? served)
        {
            if (served == null) return built;
            var changed = new HashSet<string>(served.Keys.Except(built.Select(b => b.Path)).Select(Parent));
            return Array.FindAll(built, b => served.ContainsKey(b.Path) || changed.Contains(Parent(b.Path)));
        }

        private static string Parent(string path) => path[..(path.LastIndexOf('.') + 1)];

        private static bool IsWithin(string path, string root) => path.StartsWith(root, StringComparison.Ordinal) &&
            (path.Length == root.Length || path[root.Length] is '.' or '[');

        private static int Audience(string type) => type.EndsWith(" own", StringComparison.Ordinal) ? 2
            : type.EndsWith(" team", StringComparison.Ordinal) ? 1 : 0;

        private static bool IsOptional(string type) => type.StartsWith(Optional, StringComparison.Ordinal);

        private static string Base(string type) => IsOptional(type) ? type[Optional.Length..] : type;

        private static bool Reads(string built, string served) =>
            Base(built) == "any" || ((IsOptional(built) || !IsOptional(served)) && Fits(Base(served), Base(built)));

        /// <summary>Whether every value of one type is also a value of another.</summary>
        private static bool Fits(string from, string to) => from == to || to == "any" ||
            (Bits(from) > 0 && (to == "float" || (Bits(from) < Bits(to) && (from[0] == 'u' || to[0] != 'u'))));

        private static int Bits(string type) => type.TrimStart('u') switch
        {
            "int8" => 8,
            "int16" => 16,
            "int32" => 32,
            "int64" => 64,
            _ => 0,
        };
    }
}
